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
