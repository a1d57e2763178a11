# Chooses the cases that a suite runs when the hour is too short for all of them. Sourced by ./test.

# A run of named suites and a soak have time for all cases. Only the lab takes so long that it needs the soak.
runs_samples() { [[ ${#words[@]} -eq 0 && -z ${STRONGROOM_SOAK:-} ]]; }

# Each commit gets other cases.
seed() { echo "${STRONGROOM_SEED:-$(source_commit | cut -c -8)}"; }

# Prints the lines of its input in an order that depends only on the seed.
shuffled() {
    local line salt
    salt=$(seed)
    while read -r line; do echo "$(sha256sum <<<"$salt $line" | cut -c -16) $line"; done | LC_ALL=C sort | cut -d ' ' -f 2-
}
