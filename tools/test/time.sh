# Limits the time of each suite, and measures its processor time. Sourced by ./test.

# A suite may take three times its usual time, and these seconds. The long forms have no usual time.
extra_seconds=600 extra_seconds_in_soak=14400
declare -A timer_of

limit_time() { # NAME PROCESS-GROUP
    local limit=$((3 * seconds_of[$1] + extra_seconds))
    [ -z "${STRONGROOM_SOAK:-}" ] || limit=$((limit + extra_seconds_in_soak))
    set -m
    (sleep "$limit" && echo "FAIL: $1 was ended after its time limit of $limit s" && kill -KILL -- "-$2") >>"$logs/$1.log" 2>&1 </dev/null 9>&- &
    set +m
    timer_of[$1]=$!
    disown $!
}

end_time_limit() { kill -- "-${timer_of[$1]}" 2>/dev/null; } # NAME

# Only a control group counts the servers that a suite leaves in the background. Without the right to create one, no time is printed.
own_control_group=$(awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts)$(sed -n 's/^0:://p' /proc/self/cgroup)

control_group_of() { echo "$own_control_group/test-${TMPDIR##*/}/$1"; } # NAME

count_processor_time() { # NAME
    [ -w "$own_control_group/cgroup.procs" ] && mkdir -p "$(control_group_of "$1")" && echo 0 >"$(control_group_of "$1")/cgroup.procs"
} 2>/dev/null

print_processor_time() { # NAME
    awk '$1 == "usage_usec" { printf ", processor %d s", $2 / 1000000 }' "$(control_group_of "$1")/cpu.stat" 2>/dev/null
}
