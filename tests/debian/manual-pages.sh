#!/usr/bin/env bash
# Checks the syntax of the manual pages that ./package made.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
tar --extract --file "$(dirname "${BASH_SOURCE[0]}")"/../../artifacts/packages/strongroom-*-linux-*.tar.gz --directory "$folder" --wildcards '*/man/man1/*'
gunzip "$folder"/*/man/man1/*.gz
mandoc -T lint -W error "$folder"/*/man/man1/*.1
