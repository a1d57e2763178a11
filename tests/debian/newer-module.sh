#!/usr/bin/env bash
# An HSM on this system uses Debian 13's FIPS module. On Debian 12, that module is newer than libcrypto.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/system.sh"
require_namespaces
install_system trixie
other=$root/artifacts/trixie/root libraries=$root/artifacts/trixie/root/usr/lib/$(uname -m)-linux-gnu
export STRONGROOM_DIR PATH=$root/artifacts/strongroom:$PATH
cd "$(mktemp -d)"
STRONGROOM_DIR=$PWD/d
trap 'strongroom stop; rm -rf "$PWD"' EXIT

cp "$libraries/ossl-modules/fips.so" .
"$libraries"/ld-linux-*.so.? --library-path "$libraries" "$other/usr/bin/openssl" fipsinstall -quiet -pedantic -module "$PWD/fips.so" -out fips.cnf
strongroom ceremony create --out roots --no-passphrase

# The HSM's self-tests sign with ML-DSA and decapsulate with ML-KEM.
strongroom cluster create --mode FIPS --root-of-trust file --ceremony roots --fips-module "$PWD/fips.so" --fips-config "$PWD/fips.cnf" >/dev/null
grep -q '"fips"' d/hsms/*/hsm.json
