# Sourced by the jobs: `check WHAT COMMAND…` runs one test, `finish` prints the sum.
passed=0
failed=0

check() {
    local what=$1
    shift
    echo "== $what"
    if "$@"; then passed=$((passed + 1)) && return; fi
    failed=$((failed + 1))
    echo "FAIL $what"
    # Later checks often fail only as a result. Waiting for each of them as long as usual could take an hour.
    export STORY_PATIENCE=20
}

# commands PAGE HEADING N: the Nth block of commands below a heading of the manual
commands() {
    awk -v heading="$2" -v wanted="$3" '
        /^#+ / && !code { found = index($0, heading) > 0 }
        found && /^```sh$/ { code = ++block == wanted; next }
        /^```$/ { code = 0 }
        found && code' "$(dirname "${BASH_SOURCE[0]}")/../../../docs/$1.md" | grep . || { echo "docs/$1.md has no block $3 of commands below \"$2\"" >&2; return 1; }
}

# none_runs PATTERN [PREFIX…]: no process runs a program whose path matches. PREFIX is a command that enters another system.
none_runs() {
    local programs
    # readlink fails whenever a process ends meanwhile. So the list counts if it contains the shell that made it.
    programs=$("${@:2}" bash -c 'readlink /proc/[0-9]*/exe; true') && grep -q '/bash$' <<<"$programs" && ! grep -- "$1" <<<"$programs"
}

finish() {
    echo "$passed passed, $failed failed"
    [ "$failed" -eq 0 ]
}
