# After a change, leaves out the long quick suites that it can't affect. Sourced by ./test.
#
# A suite's inputs are the compiled projects that it needs, and all files of the clone except C# sources. A run without a change, a run of
# named suites and a run in CI leave nothing out.

max_seconds_always_run=15 # the suites that read C# sources must be among these
may_leave_out=false
other_files=              # a checksum; empty outside a Git clone
declare -A inputs_of

checksum_of_files() { # PATHSPEC
    git ls-files -z --cached --others --exclude-standard -- "$1" | sort -z | xargs -0 sha256sum -- 2>/dev/null | sha256sum
}

look_for_changes() { # ARGUMENT-OF-TEST…
    local all
    git ls-files --error-unmatch test >/dev/null 2>&1 || return 0
    other_files=$(checksum_of_files ':!*.cs') all=$(checksum_of_files .)
    [[ $# -gt 0 || -n ${CI:-} || $all == "$(cat "$logs/last-run" 2>/dev/null)" ]] || may_leave_out=true
    mkdir -p "$logs" && echo "$all" >"$logs/last-run"
}

# Call this after the suite's builds. If the suite has to run, its last pass is forgotten.
is_unchanged() { # NAME
    local need
    [[ -n $other_files && ${tier_of[$1]} == quick && ${seconds_of[$1]} -gt $max_seconds_always_run ]] || return 1
    inputs_of[$1]=$other_files$(for need in ${needs_of[$1]}; do cat "artifacts/bin/${need##*/}"/release/*.dll 2>/dev/null; done | sha256sum)
    $may_leave_out && [ "${inputs_of[$1]}" = "$(cat "$logs/$1.passed" 2>/dev/null)" ] && return
    rm -f "$logs/$1.passed"
    return 1
}

remember_pass() { # NAME
    [ -z "${inputs_of[$1]:-}" ] || echo "${inputs_of[$1]}" >"$logs/$1.passed"
}
