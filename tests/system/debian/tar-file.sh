#!/usr/bin/env bash
# Unpacks the tar file that ./package made, runs its programs, and checks the syntax of its manual pages.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
tar --extract --file "$(dirname "${BASH_SOURCE[0]}")"/../../../artifacts/packages/strongroom-*-linux-*.tar.gz --directory "$folder" --strip-components 1
version=$(<"$(dirname "${BASH_SOURCE[0]}")/../../../VERSION")
cd "$folder"
[[ $(./strongroom version) == "$version"* ]] || { echo "FAIL strongroom of the tar file does not print the version $version"; exit 1; }
for name in configure-{cli,pkcs11,dyn,openssl-provider,jce}; do
    [[ $("./$name" --help) == *"$name"* ]] || { echo "FAIL $name of the tar file does not print its own help"; exit 1; }
done
sha256sum --check strongroom-hsm.sha256
[ ! strongroom-hsm.sha256 -ot strongroom-hsm ] || { echo "FAIL the hash file is older than strongroom-hsm"; exit 1; }
ls completions/{bash,zsh,fish}/{strongroom,cloudhsm-cli} SECURITY.md docs/{README,start/installing}.md
gunzip man/man1/*.gz
mandoc -T lint -W error man/man1/*.1
