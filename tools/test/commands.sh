# The functions that the rows of tests/suites.txt call. Sourced by ./test. Each runs in a subshell, with $suite and $tier set to its row's name and tier.

# The analyzers, and the checks of null values and of comments, only find warnings. They double the compiler's time, so the quick tier leaves them out.
build_projects() {
    local project files='' options=()
    [ "$tiers" != quick ] || options=(-p:RunAnalyzers=false -p:Features=run-nullable-analysis=never -p:GenerateDocumentationFile=false)
    # The compiler then collects its garbage on one thread, and only after each 256 MiB.
    export DOTNET_gcServer=0 DOTNET_GCgen0size=10000000
    # Some CI images turn the compiler's server off, so each project starts a new compiler. Our server ends with the run.
    export UseSharedCompilation=true
    for project in $(printf '%s\n' "${projects[@]}" | sort -u); do files+="$root/$project/${project##*/}.csproj;"; done
    Projects=$files sdk msbuild tools/Projects.proj -restore -maxCpuCount -nodeReuse:false -nologo -verbosity:quiet "${options[@]}"
}

# The system tests start hundreds of programs, and the packages contain them. So they are compiled ahead of time.
build_installed_programs() {
    compiled=ahead with_solution=true build_if_needed
}

# Makes the packages for other systems only if a chosen suite tests them.
build_packages() {
    local suites=" ${chosen[*]} " options=()
    [[ $suites == *" packages-rpm "* ]] || options+=(--no-rpm)
    [[ " ${groups[*]} " != *" cross "* ]] || options+=(--arm64-libraries)
    [[ $suites != *" packages-arm64-programs "* ]] || options+=(--arm64)
    tests/system/debian/make-packages.sh "${options[@]}" || return
    [[ " ${groups[*]} " != *" image "* ]] || SOURCE_DATE_EPOCH=$(date +%s) packaging/container artifacts/packages "$(<VERSION)" "$(dpkg --print-architecture)"
}

# tests/system/windows/installer.sh makes these packages again, and compares them. Most suites wait for the Linux programs, so those get the cores first.
build_for_windows() {
    renice -n 5 -p "$BASHPID" >/dev/null
    SOURCE_DATE_EPOCH=1700000000 packaging/windows artifacts/windows/packages && make -s -j2 -C native -f windows.mk tests
}

# Without this, another suite's new namespace could copy the mount of a volume, and keep the volume in use.
with_own_mounts() { ${STRONGROOM_IN_LAYER:+unshare --mount} "$@"; } # PROGRAM [ARGUMENT…]

# Runs the quick tests of a project, or its system tests. With filters, no trait Needs is added, because xunit combines -trait options with OR.
xunit() { # PROJECT [--third] [FILTER…]
    local name=Strongroom.$1.Tests options=(-noColor -longRunning 300) is_sample=false class
    local program=artifacts/bin/$name/release/$name
    shift
    if [ "${1:-}" = --third ]; then
        shift
        if runs_samples; then is_sample=true; fi
    fi
    if [ "$tier" = quick ]; then
        options+=(-trait- 'Needs=*')
    elif [ $# -eq 0 ]; then
        options+=(-trait 'Needs=*')
    fi
    [ -z "${STRONGROOM_SOAK:-}" ] || options+=(-explicit on)
    if $is_sample; then
        for class in $("$program" "${options[@]}" -list classes "$@" | grep '^Strongroom\.' | shuffled | sed '1~3d'); do
            echo "left out in this run: $class"
            options+=(-class- "$class")
        done
    fi
    short_lived with_own_mounts "$program" "${options[@]}" -result-xml "$logs/$suite.xml" "$@" && return
    echo "FAIL To repeat it, run: ./test ${tier/quick/} $suite" | tr -s ' '
    return 1
}

# Runs the tests of the KMS's API with three servers. They include the sessions of roles. Each request goes to the next server.
kms_api_behind_a_balancer() {
    local name classes=()
    for name in AccessTable Access Algorithm BadInput DryRun Encryption ErrorCode Import KeyGrants KeyState ManagedKey Names Namesake ObservedErrors Paging \
        Partition Permission RefusedGrant ReplacedPolicy; do
        classes+=(-class "*.${name}Tests")
    done
    STRONGROOM_TEST_SERVERS=3 xunit Kms "${classes[@]}"
}

# The build of the system tier checks names and all other rules of style.
check_format() { sdk tool restore && sdk csharpier check --use-cache "$@"; } # FILE-OR-FOLDER…

# The files of the upstream branch have passed the check. Without such a branch, and after a change of the rules, all files are checked.
check_format_of_changes() { # FOLDER…
    local base files
    base=$(git merge-base HEAD '@{upstream}' 2>/dev/null) && git diff --quiet "$base" -- .editorconfig .csharpierignore .config || {
        check_format "$@"
        return
    }
    mapfile -d '' files < <(
        git diff -z --name-only --diff-filter=d "$base" -- "${@/%//*.cs}"
        git ls-files -z --others --exclude-standard -- "${@/%//*.cs}"
    )
    [ ${#files[@]} -eq 0 ] || check_format "${files[@]}"
}

lint_scripts() {
    shellcheck --severity warning --external-sources tests/system/helm/{start-*,load-image,*.sh} && pyflakes3 tests/system/helm || return
    shellcheck --severity warning --external-sources --check-sourced test strongroom .ci/run tools/test/{layer,coverage}.sh tests/system/{daemons,deployment,development,openssl-4,runner}.sh tests/system/runbooks/{run,stories/*.sh} tests/system/custody/persons.sh tests/system/fips/cluster.sh tests/system/Strongroom.Simulation/run \
        package packaging/{preinst,postrm,libraries,outdated,container,container-index,container-start,helm/strongroom/{ceremony,files/start}} tests/system/containers/{engine,image.sh,start-docker,docker.sh} \
        bench/machine-gaps docs/site tests/system/lab/build-{image,release} tests/system/debian/{release,clone,compilers}.sh tests/unit/libcrypto-needs.sh packaging/windows* tests/system/windows/{wine,*.sh}
}

# Debian has no type information for boto3 and PyKCS11.
check_lab_types() {
    local folder
    for folder in tests/system/{lab,options,released}; do
        pyflakes3 "$folder" || return
        MYPYPATH=tests/system/lab:tests/system/options /usr/bin/python3 -m mypy --strict --ignore-missing-imports --cache-dir artifacts/mypy "$folder" || return
    done
}

# The other suites build their own jar at the same time, so the lab has another folder.
build_lab_clients() {
    local built=$root/artifacts/lab
    make -s -C java OUT="$built" LIBRARY="$programs/libstrongroom_pkcs11.so" &&
        javac -Xlint:all -Werror -cp "$built/*" -d "$built" tests/system/lab/clients/Signer.java &&
        gcc -std=c11 -Wall -Wextra -Werror -shared -fPIC -o "$built/steps.so" tests/system/lab/checks/steps.c
}

# All suites of a run share the snapshots. The lab makes its own network.
lab() { # FILE… [OPTION-OF-PYTEST…]
    cd tests/system/lab || return
    STRONGROOM_SUITE=$suite STRONGROOM_LAB=${STRONGROOM_LAB:-$TMPDIR/lab} STRONGROOM_SEED=$(seed) \
        PATH=$PATH:/usr/sbin:/sbin /usr/bin/python3 -B -m pytest -p no:cacheprovider "$@"
}

# The test programs of the C library mostly wait, so they run beside each other.
library_tests() { # [VARIABLE=VALUE…]
    make -s -j2 -C native "$@" tests && make -s -j6 --keep-going --output-sync -C native "$@" test
}

# A sample has only one of the two builds.
library_tests_with_sanitizers() {
    local sanitizer sanitizers=("address,undefined" thread)
    if runs_samples; then sanitizers=("$(printf '%s\n' "${sanitizers[@]}" | shuffled | sed -n 1p)"); fi
    for sanitizer in "${sanitizers[@]}"; do
        echo "with the sanitizers $sanitizer"
        library_tests "SAN=$sanitizer" || { echo "FAIL To repeat it, run: ./test system $suite" && return 1; }
    done
}

simulate() { tests/system/Strongroom.Simulation/run "$@"; }

odd_seeds() { # STORIES ACTS
    for _ in $(seq "$1"); do echo "$((2 * RANDOM + 1)):$2"; done
}

# Runs a program in a network that has only loopback, so that third-party tools can't reach their services.
# The new environment and home folder hide the user's own settings and credentials from them.
offline() { # PROGRAM [ARGUMENT…]
    local home code
    home=$(mktemp -d) || return
    unshare --net env -i PATH="$PATH:/usr/sbin:/sbin" HOME="$home" TMPDIR="${TMPDIR:-/tmp}" \
        AWS_EC2_METADATA_DISABLED=true CHECKPOINT_DISABLE=1 SOPS_DISABLE_VERSION_CHECK=1 sh -c 'ip link set lo up && exec "$@"' offline "$@"
    code=$?
    rm -rf "$home"
    return $code
}

# Starts a deployment, and passes its folder to the command.
with_cluster() { # COMMAND…
    local dir code
    dir=$(mktemp -d) || return
    ./strongroom quickstart --dir "$dir" && "$@" "$dir"
    code=$?
    ./strongroom stop --dir "$dir" >/dev/null && rm -rf "$dir"
    return $code
}

# OpenSSL 3.0, 3.5, 3.6 and 4.0 use the cluster through the provider, each in its own release of Debian.
provider_in_each_release() { # DIR
    local release
    # shellcheck source=/dev/null
    (. "$1/env" && tests/system/debian/provider-keys.sh "$1/keys") || return
    for release in bookworm trixie sid experimental; do tests/system/debian/run.sh "$release" provider.sh "$1" || return; done
}

# clone.sh has no network. So this function first fetches the NuGet packages, into a cache that contains nothing else.
in_a_fresh_clone() {
    local copy cache=$root/artifacts/clone-packages
    copy=$(mktemp -d) && mkdir "$copy/sources" || return
    git ls-files -z --cached --others --exclude-standard | tar --create --ignore-failed-read --null --files-from - --file "$copy/sources.tar" &&
        tar --extract --file "$copy/sources.tar" --directory "$copy/sources" || return
    (
        cd "$copy/sources" && export NUGET_PACKAGES=$cache DOTNET_CLI_HOME=$copy &&
            sdk tool restore && sdk restore --verbosity quiet && root=$PWD msbuild_programs -p:Ahead=false -t:Restore
    ) && tests/system/debian/run.sh trixie-clone clone.sh "$copy" "$cache"
}

check_packages() {
    local unit
    for unit in packaging/systemd/*.service; do systemd-analyze security --offline=true --threshold=25 "$unit" | tail -n 1 || return; done
    tests/system/debian/tar-file.sh && tests/system/debian/run.sh trixie packages.sh
}

# Copies a folder of tests/support to artifacts/, and installs the packages of its package.json there, in the versions of its lock file if it has one.
install_from_npm() { # FOLDER
    local npm_command=(install --no-package-lock)
    [ ! -f "tests/support/$1/package-lock.json" ] || npm_command=(ci)
    cp -r "tests/support/$1" artifacts/ &&
        (cd "artifacts/$1" && npm "${npm_command[@]}" --engine-strict --no-audit --no-fund --ignore-scripts --fetch-retries=5)
}
