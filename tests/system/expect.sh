# shellcheck shell=bash
# How all scripts wait for a result, and expect a refusal. Both functions leave the command's output in a file.
# STORY_OUTPUT names that file, if `attempt` and `refusal` in the working directory don't fit.
eventually() {
    local end=$((SECONDS + ${STORY_PATIENCE:-180})) output=${STORY_OUTPUT:-attempt}
    until "$@" >"$output" 2>&1; do
        [ "$SECONDS" -lt "$end" ] || { cat "$output" && return 1; }
        sleep 0.5
    done
}

refused() { # CAUSE COMMAND…
    local status=0 output=${STORY_OUTPUT:-refusal}
    "${@:2}" >"$output" 2>&1 || status=$?
    cat "$output"
    [ $status -ne 0 ] && grep -qiE -- "$1" "$output"
}
