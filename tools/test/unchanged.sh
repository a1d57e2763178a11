# After a change, leaves out the long quick suites that it can't affect. Sourced by ./test.
#
# A suite's inputs are the compiled projects that it needs, all files of the clone except C# sources, and the installed packages.
# A run without a change, a run of named suites and a run in CI leave nothing out.

max_seconds_always_run=5
may_leave_out=false
common_inputs= # a checksum from before the builds; empty outside a Git clone
declare -A inputs_of

checksum_of() { # PATHSPEC
    {
        git ls-files -z --cached --others --exclude-standard -- "$1" | sort -z | xargs -0 sh -c 'sha256sum -- "$@"; stat -c %a -- "$@"' sh
        dotnet --list-runtimes
        cat /var/lib/dpkg/status
    } 2>/dev/null | sha256sum
}

look_for_changes() { # ARGUMENT-OF-TEST…
    local all
    git ls-files --error-unmatch test >/dev/null 2>&1 || return 0
    common_inputs=$(checksum_of ':!*.cs')
    [[ $# -eq 0 && -z ${CI:-} ]] || return 0
    all=$(checksum_of .)
    [ "$all" = "$(cat "$logs/last-run" 2>/dev/null)" ] || may_leave_out=true
    mkdir -p "$logs" && echo "$all" >"$logs/last-run"
}

# Call this after the suite's builds. If the suite has to run, its last pass is forgotten.
is_unchanged() { # NAME
    local need inputs=$common_inputs
    [[ -n $inputs && ${tier_of[$1]} == quick && ${seconds_of[$1]} -gt $max_seconds_always_run ]] || return 1
    [[ $1 != format && $1 != Architecture ]] || return 1 # these read the C# sources
    for need in ${needs_of[$1]}; do
        [[ $need != */* ]] || inputs+=$(cat "artifacts/bin/${need##*/}"/release/*.dll | sha256sum) || return 1
    done
    $may_leave_out && [ "$inputs" = "$(cat "$logs/$1.passed" 2>/dev/null)" ] && return
    inputs_of[$1]=$inputs
    rm -f "$logs/$1.passed"
    return 1
}

# If a file has changed during the run, nobody knows which version has passed.
remember_pass() { # NAME
    [[ -z ${inputs_of[$1]:-} || $common_inputs != "$(checksum_of ':!*.cs')" ]] || echo "${inputs_of[$1]}" >"$logs/$1.passed"
}
