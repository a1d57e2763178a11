# Runs `strongroom migrate` and checks its report.
. "$(dirname "${BASH_SOURCE[0]}")/../../../../examples/frame.sh"

# migrate STATUS ARGUMENT…: the command must end with this exit status. Its report goes to report.json.
migrate() {
    local status=0
    strongroom migrate "${@:2}" --json >report.json 2>report.err || status=$?
    [ "$status" -eq "$1" ] || fail "Exit status $status of: migrate ${*:2}"$'\n'"$(jq -c '.[] | select(.result == "failed")' report.json; cat report.err)"
}

# incomplete TEXT COMMAND…: the command must print the text, and end with the status that says that the old keys are still needed.
incomplete() {
    local output status=0
    output=$("${@:2}" 2>&1) || status=$?
    [ "$status" -eq 2 ] && grep -F -- "$1" <<<"$output" || fail "Expected the status 2 and \"$1\" from: ${*:2}"$'\n'"$output"
}

# shows_progress ARGUMENT…: on a terminal, a dry run must show a progress bar, although its report goes to a file.
shows_progress() {
    TERM=xterm script --quiet --command "strongroom migrate ${*@Q} --dry-run --json >progress.json" /dev/null </dev/null >terminal || true
    grep -q 'Checking \[-*\] 0/[1-9]' terminal && jq -e length progress.json >/dev/null || fail "No progress bar: $(cat -v terminal)"
}

# counts TEXT: the numbers of results in the last report, such as "moved=3 stays=1"
counts() {
    local found
    found=$(jq -r 'group_by(.result) | map("\(.[0].result)=\(length)") | join(" ")' report.json)
    [ "$found" = "$1" ] || fail "Expected $1, found $found"$'\n'"$(jq -c '.[]' report.json | grep -v '"verified by' | head -n 30)"
}

# reports OBJECT NAME RESULT [DETAIL]: the last report has a line that contains these texts. RESULT is a regular expression.
reports() {
    jq -e --arg object "$1" --arg name "$2" --arg result "$3" --arg detail "${4:-}" \
        'any(.[]; (.object | contains($object)) and (.name | contains($name)) and (.result | test("^(\($result))$")) and (.detail | contains($detail)))' report.json >/dev/null ||
        fail "The report has no line: $*"$'\n'"$(jq -c --arg name "$2" '.[] | select(.name | contains($name))' report.json)"
}

# A user of its own sees no private or secret keys of other tests.
use_new_user() {
    new_user "$1"
    export STRONGROOM_PIN=$(cat "$1.pin")
    export CLOUDHSM_PIN=$STRONGROOM_PIN
}
hsm() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin env:STRONGROOM_PIN "$@"; }
