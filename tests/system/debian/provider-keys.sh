#!/usr/bin/env bash
# provider-keys.sh DIR: makes keys in the cluster whose environment is loaded, and writes their reference files into DIR, for provider.sh.
set -euo pipefail
mkdir -p "$1" && cd "$1"
pair() { # pair NAME ENCODING USES ARGUMENT…
    local name=$1 encoding=$2 uses=$3
    shift 3
    cloudhsm-cli key generate-asymmetric-pair "$@" --public-label "$name" --private-label "$name" --private-attributes $uses "id=0x$(printf %s "$name" | od -An -tx1 | tr -d ' \n')" >/dev/null
    cloudhsm-cli key generate-file --encoding "$encoding" --path "$name.key" --filter "attr.label=$name" attr.class=private-key >/dev/null
}
pair provider-ec reference-pem "sign=true derive=true" ec --curve secp256r1
# The RSA key is imported, so that provider.sh can compare the HSM's results with OpenSSL's.
openssl genpkey -quiet -algorithm RSA -out software-rsa.key
cloudhsm-cli key import pkcs8 --path software-rsa.key --label provider-rsa --attributes sign=true decrypt=true id=0x70726f76696465722d727361 >/dev/null
cloudhsm-cli key generate-file --encoding reference-pem --path provider-rsa.key --filter attr.label=provider-rsa attr.class=private-key >/dev/null
pair provider-p384 cloudhsm-reference-pem "sign=true" ec --curve secp384r1
pair provider-ed25519 cloudhsm-reference-pem "sign=true" ec --curve ed25519
pair provider-ml-dsa cloudhsm-reference-pem "sign=true" ml-dsa --mldsa-algorithm ML-DSA-65
pair provider-p521 reference-pem "sign=true" ec --curve secp521r1
cloudhsm-cli key generate-file --encoding legacy-reference-pem --path legacy.key --filter attr.label=provider-ec attr.class=private-key >/dev/null
