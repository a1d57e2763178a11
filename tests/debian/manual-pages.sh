#!/usr/bin/env bash
# Checks the syntax of the manual pages that ./package made.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
tar --extract --file "$(dirname "${BASH_SOURCE[0]}")"/../../artifacts/packages/strongroom-*-linux-*.tar.gz --directory "$folder" --wildcards '*/man/man1/*'
# The date is that of the commit, which may be later than this machine's clock.
mandoc -T lint -W warning "$folder"/*/man/man1/*.gz >"$folder/found" || [ -s "$folder/found" ]
! grep -v "date in the future" "$folder/found"
