# Chooses the cases that a suite runs when the hour is too short for all of them. Sourced by ./test.

# A run of named suites and a soak have time for all cases. Only the lab takes so long that it needs the soak.
runs_samples() { [[ ${#words[@]} -eq 0 && -z ${STRONGROOM_SOAK:-} ]]; }

# Each commit that changes src gets other cases. A merge, or a correction of a test, keeps the cases, so that a failure can be repeated.
seed() { echo "${STRONGROOM_SEED:-$({ git -C "$root" rev-parse --verify --quiet HEAD:src 2>/dev/null || echo unknown; } | cut -c -8)}"; }

# Prints the lines of its input in an order that depends only on the seed.
shuffled() {
    local line salt
    salt=$(seed)
    while read -r line; do echo "$(sha256sum <<<"$salt $line" | cut -c -16) $line"; done | LC_ALL=C sort | cut -d ' ' -f 2-
}

# The time that `./test system` may take on a slow machine. CI allows 90 minutes, and also runs the quick tests.
max_sample_seconds=4200

# Call this when the programs are built, because their time shows the machine's speed. Leaves out the suites for which the time won't suffice.
fit_sample_into_time() {
    local name room optional=()
    runs_samples && [ "$tiers" = system ] || return 0

    # The time that is left, in seconds of a usual machine.
    room=$(((max_sample_seconds - SECONDS) * (${seconds_of[csharp]} + ${seconds_of[programs]}) / (SECONDS + 1)))
    for name in "${chosen[@]}"; do
        [ -z "${state_of[$name]:-}" ] || continue
        if [[ ${tier_of[$name]} == build || " ${needs_of[$name]} " == *" always "* ]]; then
            room=$((room - $(share_of_time "$name")))
        else
            optional+=("$name")
        fi
    done
    for name in $(printf '%s\n' "${optional[@]}" | grep . | shuffled); do
        if [ "$(share_of_time "$name")" -le "$room" ]; then
            room=$((room - $(share_of_time "$name")))
        else
            state_of[$name]=ok && report_no_time "$name"
        fi
    done
}

# Prints by how many seconds a suite prolongs the run.
share_of_time() { # NAME
    local sharing=$max_running
    if needs_a_core "$1"; then sharing=$cores; fi
    if runs_alone "$1"; then sharing=1; fi
    echo $((seconds_of[$1] / sharing))
}
