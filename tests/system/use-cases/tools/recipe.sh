# Sourced by the tests that run commands from the manual.
. "$(dirname "${BASH_SOURCE[0]}")/../../../../examples/frame.sh"

# recipe PAGE HEADING: runs the sh blocks under a heading, in this shell.
recipe() {
    local lines
    lines=$(awk -v heading="$2" '
        /^```/ { inside = $0 == "```sh"; next }
        !inside && sub(/^#+ /, "") { wanted = $0 == heading }
        inside && wanted' "$repository/docs/$1")
    [ -n "$lines" ] || fail "docs/$1 has no commands under \"$2\"."
    eval "$lines"
}
