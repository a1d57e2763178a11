# shellcheck shell=bash
# Shared by cli.sh and cli-in-wine.sh.

# check TITLE TEXT COMMAND…: the command must succeed and print the text. Adds a line to the file `results`.
check() {
    local output
    if output=$("${@:3}" 2>&1) && [[ $output == *"$2"* ]]; then echo "ok      $1"; else echo "FAILED  $1: $output"; fi >>results
}

refused() { "$@"; [ $? -eq 1 ]; }
as_admin() { CLOUDHSM_ROLE=admin CLOUDHSM_PIN=${admin:?} "$@"; }
