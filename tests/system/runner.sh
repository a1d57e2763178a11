#!/usr/bin/env bash
# Tests ./test itself, in a copy of its scripts that has other suites. Needs root.
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../..")
. "$root/tests/system/debian/check.sh"

# Linux allows only two overlays on each other, and a container's root is already one. So this script leaves the layer that it runs in.
if [ -n "${STRONGROOM_IN_LAYER:-}" ]; then
    exec env -u STRONGROOM_IN_LAYER unshare --mount sh -ec 'umount --lazy /var /etc /usr; exec "$0"' "$root/tests/system/runner.sh"
fi
unset CI STRONGROOM_SOAK
clone=$(mktemp -d) && cd "$clone" || exit 1
trap 'rm -rf "$clone"' EXIT
mkdir tests tools && cp "$root"/{test,global.json,Strongroom.slnx} . && cp -r "$root"/tools/{test,*.sh,*.txt} tools || exit 1

suites() { printf '%s\n' "$@" >tests/suites.txt; }

ends_with() { # EXIT-CODE TEXT [ARGUMENT…]: the last line of ./test contains the text
    local code
    bash test "${@:3}" >output 2>&1
    code=$?
    [ "$code" -eq "$1" ] && tail -n 1 output | grep -qF -- "$2" || { echo "exit code $code" && sed 's/^/  | /' output && false; }
}

while IFS='|' read -r what code totals command; do
    suites "one quick 1 - $command"
    check "$what" ends_with "$code" "$totals"
done <<'END'
a command without totals is one test|0|1 passed, 0 failed|true
a command that fails is one test|1|0 passed, 1 failed|false
totals are added|0|5 passed, 0 failed|echo 2 passed, 0 failed; echo 3 passed, 0 failed
failed tests count despite exit code 0|1|2 passed, 1 failed|echo 2 passed, 1 failed
a crash after the totals counts|1|2 passed, 1 failed|echo 2 passed, 0 failed; exit 139
xunit's summary is read|1|4 passed, 3 failed|echo X Total: 9, Errors: 1, Failed: 2, Skipped: 0, Not Run: 3, Time: 1s
a filter that finds no test fails|1|0 passed, 1 failed|echo X Total: 0
END

for skipping in "echo skipped: no reason; exit 77" "echo X Total: 1, Errors: 0, Failed: 0, Skipped: 1, Not Run: 0, Time: 1s"; do
    suites "one quick 1 - true" "two quick 1 - $skipping"
    check "a skipped test does not fail" ends_with 0 "1 passed, 0 failed"
    check "a skipped test fails in CI" eval 'CI=true ends_with 1 "1 passed, 1 failed"'
done

suites "good build 1 - touch built" "bad build 1 - false" "next build 1 bad true" "one quick 1 good test -e built" "two quick 1 next touch ran"
check "a name builds only what its suite needs" ends_with 0 "2 passed, 0 failed" one
check "a suite does not run when its build has failed" eval 'ends_with 1 "2 passed, 1 failed" && [ ! -e ran ]'
check "an unknown name is refused" ends_with 1 'no suite has "three" in its name' one three
check "an unknown option is refused" ends_with 1 "unknown option --fast" --fast
suites "one quick 1 nothing true"
check "an unknown need is refused" ends_with 1 'one needs "nothing"'
suites "one fast 1 - true"
check "an unknown tier is refused" ends_with 1 "the row one is invalid"

suites "one quick 1 - true" "two system 1 - echo 2 passed, 0 failed" "tool build 1 - echo 4 passed, 0 failed" \
    "three platforms 1 tool echo 8 passed, 0 failed" "four soak 1 - echo 16 passed, 0 failed"
check "system neither runs the suites for other platforms nor builds for them" ends_with 0 "2 passed, 0 failed" system
check "platforms runs only its own suites" ends_with 0 "12 passed, 0 failed" platforms
check "two tiers can be named" ends_with 0 "14 passed, 0 failed" system platforms
check "a name finds a suite for another platform" ends_with 0 "12 passed, 0 failed" three
check "--soak runs all tiers" ends_with 0 "31 passed, 0 failed" platforms --soak system

suites "one quick 3 - flock --nonblock cores sleep 1" "two quick 2 core flock --shared --nonblock cores sleep 1" "three quick 1 - sleep 2; test ! -e started" \
    "four quick 1 core touch started"
check "a suite that needs a core does not run beside ordinary ones" ends_with 0 "4 passed, 0 failed"
rm started
suites "one quick 2 core flock --nonblock cores sleep 1" "two quick 1 core flock --nonblock cores true"
check "no more of them run than there are cores" eval 'OMP_NUM_THREADS=1 ends_with 0 "2 passed, 0 failed"'

suites "one quick 3 alone flock --nonblock cores sleep 1" "two quick 2 - flock --nonblock cores sleep 1" "three quick 1 alone flock --nonblock cores sleep 1"
check "nothing runs beside a suite that must be alone" ends_with 0 "3 passed, 0 failed"

mkdir -p artifacts/bin/Strongroom.Some.Tests/release
cat >artifacts/bin/Strongroom.Some.Tests/release/Strongroom.Some.Tests <<'END'
#!/bin/sh
case $* in *-list*) seq -f Strongroom.Class%g 9 && exit ;; esac
echo "$((9 - $(printf '%s\n' "$@" | grep -cx -- -class-))) passed, 0 failed"
END
chmod +x artifacts/bin/Strongroom.Some.Tests/release/*
suites "one quick 1 - true; xunit Some --third"
left_out() { STRONGROOM_SEED=$1 ends_with 0 "3 passed, 0 failed" && grep 'left out' artifacts/test/one.log; } # SEED
check "the seed chooses the third of a suite that runs" eval '[ "$(left_out 1)" = "$(left_out 1)" ] && [ "$(left_out 1)" != "$(left_out 2)" ]'
check "a named suite runs all its cases" ends_with 0 "9 passed, 0 failed" one
check "a soak does too" ends_with 0 "9 passed, 0 failed" --soak

suites "csharp build 1 - true" "programs build 1 csharp true" "short system 4 programs echo 10 passed, 0 failed" \
    "long system 999999999 programs echo 100 passed, 0 failed"
sed -i 's/^max_sample_seconds=.*/max_sample_seconds=999999/' tools/test/samples.sh
check "a suite for which no time is left is named, and not run" eval 'ends_with 0 "12 passed" system && grep -q "To run them: ./test system long$" output'
check "a named suite runs whatever the time" ends_with 0 "102 passed" system long
check "a soak has time for all suites" ends_with 0 "112 passed" --soak
sed -i '/^long/s/programs/always,programs/' tests/suites.txt
check "a suite that always runs takes the others' time" ends_with 0 "102 passed" system
cp "$root/tools/test/samples.sh" tools/test

suites "one quick 0 - sleep 600"
sed -i 's/^extra_seconds=600/extra_seconds=3/' tools/test/time.sh
check "a suite ends at its time limit" eval 'ends_with 1 "0 passed, 1 failed" && grep -q "time limit of 3 s" output'
cp "$root/tools/test/time.sh" tools/test

suites "tool build 1 - PATH=$clone/few install_from_conda_forge tool=1 tool" "one quick 1 tool true"
mkdir few && ln -s "$(command -v mkdir)" few
check "a program from conda-forge names the missing micromamba" eval 'ends_with 1 "0 passed, 1 failed" && grep -q "micromamba is not on PATH" output'
rm -r few

git init --quiet && printf '%s\n' artifacts output >.gitignore && git add test
mkdir -p src/A artifacts/bin/A/release && touch src/A/A.csproj artifacts/bin/A/release/A.dll
suites "csharp build 1 - true" "short quick 1 - true" "long quick 99 src/A test ! -e artifacts/fail"
while IFS='|' read -r what code totals change; do
    check "$what" eval "($change ends_with $code '$totals')"
done <<'END'
the first run leaves nothing out|0|3 passed|
a long suite is left out after a change of other code|0|2 passed|echo >>other.cs;
a run without a change leaves nothing out|0|3 passed|
CI leaves nothing out|0|3 passed|echo >>other.cs; CI=true
a suite runs after its program has changed|0|3 passed|echo >>other.cs; echo >>artifacts/bin/A/release/A.dll;
a suite runs after a change of data|0|3 passed|echo >>data.txt;
a suite runs after a change of a mode|0|3 passed|echo >>other.cs; chmod +x data.txt;
a suite can fail after it has passed|1|1 failed|touch artifacts/fail;
a suite that has failed is not left out|1|1 failed|echo >>other.cs;
END

formats() { # PATHS: the format check gets exactly these
    suites "one quick 1 - check_format() { echo \"\$*\" >artifacts/checked; }; check_format_of_changes src tools"
    : >artifacts/checked && ends_with 0 "1 passed" && [ "$(<artifacts/checked)" = "$1" ]
}
commit() { git add --all && git -c user.name=test -c user.email=test@example.com commit --quiet --message test; }
touch src/A/{Old,Gone}.cs .editorconfig && commit
check "the format check reads all files without an upstream branch" formats "src tools"
git branch --quiet upstream && git branch --quiet --set-upstream-to upstream
check "the format check skips the files of the upstream branch" formats ""
echo >>src/A/Old.cs && rm src/A/Gone.cs && commit && touch src/New.cs
check "the format check reads changed and new files" formats "src/A/Old.cs src/New.cs"
echo >>.editorconfig
check "the format check reads all files after a change of the rules" formats "src tools"

suites "one system 1 root touch /usr/probe-$$ /etc/probe-$$ /var/probe-$$ /run/probe-$$ && ! /usr/sbin/policy-rc.d sshd start"
check "system tests change only their layer, and can't start services" eval 'ends_with 0 "1 passed, 0 failed" system && ! compgen -G "/*/probe-$$"'

sed -i 's/ system / platforms /' tests/suites.txt
check "the tests for other platforms use the layer too" eval 'ends_with 0 "1 passed, 0 failed" platforms && ! compgen -G "/*/probe-$$"'

suites "one system 1 root mkdir -p artifacts/bin artifacts/trixie/root"
chown nobody .
check "root returns its build output to the clone's owner, but not the Debian systems" \
    eval 'ends_with 0 "1 passed" system && [ "$(stat -c %U artifacts/{bin,trixie/root,system} | xargs)" = "nobody root root" ]'

# The suite starts a child, a daemon, and a daemon without an environment like an HSM. Each of them holds the lock "alive".
signal_ends_everything() { # SIGNAL TIER [ARGUMENT]
    local run reader code
    rm -f started
    cp "$(command -v tail)" artifacts
    suites "one $2 1 - exec 7>alive; flock 7; env -i sleep 600 & setsid sleep 600 & touch \$TMPDIR/f; setsid env -i $clone/artifacts/tail -f \$TMPDIR/f & echo \$TMPDIR >started; wait"
    env --default-signal=INT bash test "${@:3}" >output 2>&1 & # background jobs inherit an ignored SIGINT
    run=$!
    until [ -s started ]; do kill -0 "$run" && sleep 0.1 || return; done
    tail -f "$(<started)/f" & # a person who reads a log
    reader=$!
    until grep -qs tail "/proc/$reader/comm"; do kill -0 "$reader" && sleep 0.1 || return; done
    kill "-$1" "$run"
    ! wait "$run" && flock --wait 60 alive true && [ ! -e "$(<started)" ]
    code=$?
    kill "$reader"
    wait "$reader"
    [ $? -eq 143 ] && return $code
}
check "Ctrl-C ends everything that the quick tests started, and nothing else" signal_ends_everything INT quick
check "SIGTERM does too" signal_ends_everything TERM quick
check "Ctrl-C ends everything that the system tests started" signal_ends_everything INT system system
finish
