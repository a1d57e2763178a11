# shellcheck shell=bash
# How stories wait for a result, and expect a refusal. Both leave the command's output in a file.
eventually() {
    local end=$((SECONDS + ${STORY_PATIENCE:-180}))
    until "$@" >attempt 2>&1; do
        [ "$SECONDS" -lt "$end" ] || { cat attempt && return 1; }
        sleep 0.5
    done
}

refused() { # CAUSE COMMAND…
    local status=0
    "${@:2}" >refusal 2>&1 || status=$?
    cat refusal
    [ $status -ne 0 ] && grep -qiE -- "$1" refusal
}
