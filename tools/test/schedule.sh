# Runs the chosen suites in parallel. Each starts after its builds have finished. Sourced by ./test.

logs=$root/artifacts/test
declare -A state_of=()      # running, ok or failed. A suite that has not started has no entry
declare -A suite_of_job=()  # by process id
declare -A began_at

# Tests often wait, so more suites run than there are cores.
cores=$(nproc)
max_running=$((cores + 2))

start_suite() { # NAME
    mkdir -p "$logs"
    state_of[$1]=running began_at[$1]=$SECONDS
    # With job control, the suite gets a process group of its own. It must not inherit the run's lock.
    set -m
    (
        suite=$1 tier=${tier_of[$1]}
        count_processor_time "$1"
        [ "$tier" = quick ] || export STRONGROOM_SYSTEM_TESTS=1 Ahead=true PATH=$conda_programs:$PATH
        # Other suites can start before the programs exist. They use those beside their tests, also on a machine that has built them earlier.
        [[ " ${waits_for[$1]} " != *" "@(programs|signed-packages)" "* ]] || export STRONGROOM_PROGRAMS=$programs
        # .NET then compiles faster and only once, and collects garbage less often.
        [ "$tier" != quick ] || export DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCounting=0 DOTNET_GCgen0size=4000000
        eval "${command_of[$1]}"
    ) >"$logs/$1.log" 2>&1 </dev/null 9>&- &
    set +m
    suite_of_job[$!]=$1
    limit_time "$1" $!
}

needs_a_core() { [[ " ${needs_of[$1]} " == *" core "* ]]; } # NAME
runs_alone() { [[ " ${needs_of[$1]} " == *" alone "* ]]; } # NAME

# Most suites wait for the programs, whose last compiler uses only one core. Until then, one suite at a time uses the other core.
has_room_for() { # NAME
    local name
    [ ${#suite_of_job[@]} -lt "$max_running" ] || return
    if needs_a_core "$1" && [ ${#suite_of_job[@]} -ge "$cores" ]; then return 1; fi
    for name in "${suite_of_job[@]}"; do
        if runs_alone "$name" || runs_alone "$1"; then return 1; fi
        if needs_a_core "$name"; then needs_a_core "$1"; else ! needs_a_core "$1"; fi || return
    done
    [[ ${tier_of[$1]} != build && " ${chosen[*]} " == *" programs "* && ${state_of[programs]:-running} == running ]] || return 0
    for name in "${suite_of_job[@]}"; do
        [ "${tier_of[$name]}" = build ] || return
    done
}

start_if_ready() { # NAME
    local build
    for build in ${waits_for[$1]}; do
        case ${state_of[$build]:-} in
            ok) ;;
            failed) state_of[$1]=failed && report_not_run "$1" "$build" && return ;;
            *) return ;;
        esac
    done
    has_room_for "$1" || return
    if is_unchanged "$1"; then state_of[$1]=ok && report_unchanged "$1"; else start_suite "$1"; fi
}

find_ended_job() {
    for job in "${!suite_of_job[@]}"; do
        kill -0 "$job" 2>/dev/null || return 0
    done
    job=
    return 1
}

finish_next_suite() {
    local job='' code name
    # `wait -n` overlooks a job once bash has reported that a signal ended it.
    until [ -n "${job:-}" ]; do
        if find_ended_job; then wait "$job"; else wait -n -p job "${!suite_of_job[@]}"; fi
        code=$?
    done
    name=${suite_of_job[$job]}
    unset "suite_of_job[$job]"
    end_time_limit "$name"
    state_of[$name]=failed
    if report "$name" "$code" $((SECONDS - began_at[$name])); then state_of[$name]=ok; fi
    [ "$name" != programs ] || fit_sample_into_time
}

# The builds come first, each after those that it needs. Then the longest suites, so that no core is idle at the end.
in_starting_order() {
    local name
    for name in "${chosen[@]}"; do
        if [ "${tier_of[$name]}" = build ]; then echo "999999 $name"; else echo "${seconds_of[$name]} $name"; fi
    done | sort --stable --numeric-sort --reverse --key 1,1 | cut -d ' ' -f 2
}

run_suites() {
    local order name
    order=$(in_starting_order)
    while true; do
        for name in $order; do
            [ -n "${state_of[$name]:-}" ] || start_if_ready "$name"
        done
        [ ${#suite_of_job[@]} -gt 0 ] || break
        finish_next_suite
    done
}
