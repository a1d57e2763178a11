# Shared by ./strongroom and ./test: finds the SDK, and builds the programs when their sources are newer than the last build.
# Sourced with $root set to the repository's directory. Everything built lands in artifacts/strongroom.

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 MSBUILDDISABLENODEREUSE=1
programs=$root/artifacts/strongroom
build_log=$root/artifacts/build.log
# shellcheck source=tools/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/packages.sh"

# Runs a command with settings for short-lived .NET programs. The runtime then collects no profiles, and compiles only very hot methods again. The
# compilers need about a third less time.
short_lived() { DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x1000 "$@"; }
sdk() { DOTNET_EnableWriteXorExecute=0 DOTNET_gcConcurrent=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 short_lived dotnet "$@"; }

say() { printf '%s\n' "strongroom: $*" >&2; }
fail() { say "$@"; exit 1; }

# The commit's hash ends with -dirty if files were changed since.
source_commit() { git -C "$root" describe --always --dirty --abbrev=40 --exclude '*' 2>/dev/null || echo unknown; }

require_sdk() {
    if ! command -v dotnet >/dev/null; then
        say "the .NET 11 SDK is not installed, or not on PATH."
        say "Get it from Microsoft's .NET download page (\".NET 11.0 SDK\"), or install your distribution's package dotnet-sdk-11.0."
        exit 1
    fi
    # Reading global.json makes `dotnet --version` fail when only other versions are there.
    if ! (cd "$root" && dotnet --version) >/dev/null 2>&1; then
        say "the .NET 11 SDK is needed; found: $(cd / && dotnet --list-sdks 2>/dev/null | tr '\n' ' ')"
        say "Get it from Microsoft's .NET download page (\".NET 11.0 SDK\"), or install your distribution's package dotnet-sdk-11.0."
        exit 1
    fi
}

# Programs that are compiled ahead of time start faster, but take minutes longer to build. The system tests, ./package and
# the benchmarks set Ahead=true to get them.
compiled=$([ "${Ahead:-false}" = true ] && echo ahead || echo just-in-time)

sources=(VERSION src native/{pkcs11,system,openssl-{keys,engine,provider},include,glibc,Makefile,version.mk,warnings.mk} tools/{build.sh,Programs.proj} Directory.{Build.props,Build.targets,Packages.props} global.json)

is_built() {
    [ -e "$programs/.built" ] || return 1
    # A build that was compiled ahead of time also satisfies a request for the other kind.
    [ "$compiled" = just-in-time ] || grep -qsx ahead "$programs/.built" || return 1
    # Directories count too, because removing a file changes its directory's time.
    [ -z "$(cd "$root" && find "${sources[@]}" -newer "$programs/.built" -print -quit 2>/dev/null)" ]
}

step() { # step TITLE COMMAND…: one progress line; the output goes to the log, and on failure its errors to the screen.
    local title=$1 began=$SECONDS
    shift
    if ! "$@" >"$build_log" 2>&1; then
        { grep -E '(error|Error|\*\*\*)' "$build_log" | sort -u | head -n 20; } >&2 || true
        fail "$title: failed; the whole output is in $build_log"
    fi
    say "$title ($((SECONDS - began)) s)"
}

msbuild_programs() {
    sdk msbuild "$root/tools/Programs.proj" "-p:WithSolution=${with_solution:-false}" -nodeReuse:false -nologo -verbosity:quiet "$@"
}

# Each program gets its own MSBuild. A shared MSBuild would compile them one after another, because one program's compiler blocks projects
# that the others need. The compilers share the cores, so the threads of the server garbage collector would mostly wait for each other.
publish_ahead() {
    local name compiler compilers=() code=0
    msbuild_programs -p:Ahead=true -restore -m -t:Build || return
    for name in AdminCli HsmHost CloudHsmCli; do
        DOTNET_GCgen0size=10000000 msbuild_programs -p:Ahead=true -p:IlcUseServerGc=false "-p:Only=$name" -p:BuildProjectReferences=false &
        compilers+=($!)
    done
    for compiler in "${compilers[@]}"; do wait "$compiler" || code=$?; done
    return "$code"
}

publish() {
    if [ "$compiled" = ahead ]; then publish_ahead; else msbuild_programs -p:Ahead=false -restore "-m:$(nproc)"; fi
}

# Copies the programs and the C libraries into one folder, as they are installed.
collect_programs() { # FOLDER FOLDER-OF-A-PROGRAM…
    local folder=$1 libraries=$root/native/build program
    mkdir -p "$folder/providers" || return
    for program in "${@:2}"; do cp -r "$program/." "$folder" || return; done
    cp "$libraries/libstrongroom_pkcs11.so" "$folder" && cp "$libraries/provider/cloudhsm.so" "$folder/providers" || return
    # OpenSSL 4 has no engines.
    [ ! -e "$libraries/cloudhsm.so" ] || install -D -t "$folder/engines" "$libraries/cloudhsm.so"
}

# A running process keeps the files of the build it started from. So directories are exchanged, and files are never overwritten.
replace_programs() { # FOLDER
    rm -rf "$root/artifacts/previous"
    [ ! -e "$programs" ] || mv "$programs" "$root/artifacts/previous"
    mv "$1" "$programs"
    rm -rf "$root/artifacts/previous"
}

build_programs() {
    local missing library next=$root/artifacts/next published=$root/artifacts/programs/publish
    require_sdk
    missing=$(missing_packages compilers | tr '\n' ' ')
    [ -z "$missing" ] || fail "to build, these packages are missing: ${missing}(./strongroom quickstart installs them)"

    # A build that was killed leaves half a file, which the next one would take for a whole one.
    [ ! -e "$root/artifacts/unfinished" ] || rm -rf "$root/artifacts/programs"
    touch "$root/artifacts/unfinished"
    rm -rf "$next" "$published" && mkdir -p "$next" && echo "$compiled" >"$next/.built"
    say "building; the first time this takes $([ "$compiled" = ahead ] && echo "a few minutes" || echo "about a minute")"

    # The two builds run at the same time, because MSBuild leaves a core idle while it restores the packages.
    build_log=$root/artifacts/build-c.log step "built the PKCS#11 library and the modules for OpenSSL" make -j2 -C "$root/native" &
    library=$!
    (step "built the programs" publish) || { wait "$library"; exit 1; }
    wait "$library" || exit 1
    rm "$root/artifacts/unfinished"

    collect_programs "$next" "$published"/*/* || fail "the programs could not be copied to $next"
    replace_programs "$next"
}

build_if_needed() {
    is_built && return
    mkdir -p "$root/artifacts"
    # Compilers may leave a server running, which must not keep the lock: so no program gets its descriptor.
    ( flock 9; is_built || build_programs 9>&- ) 9>"$root/artifacts/build.lock"
}
