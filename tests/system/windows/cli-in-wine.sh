#!/usr/bin/env bash
# The part of cli.sh that runs where Wine is installed. Wine stores an ACL as a Unix mode, so the checks of ACLs read and set modes.
set -uo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/cli-checks.sh"
unset STRONGROOM_CLI_CONFIG STRONGROOM_PKCS11_CONFIG
drive=$HOME/.wine/drive_c
folder=$drive/ProgramData/Amazon/CloudHSM
run() { wine "$here/../../../artifacts/windows/bin/$1.exe" "${@:2}"; }
cli() { run cloudhsm-cli "$@"; }

wine winecfg -v win10
check "Windows 10 is refused" "Use Windows Server 2022" refused run configure-cli -a "${address:?}" --hsm-ca-cert ca.crt
wine winecfg -v win11
check "the help names the tool" "configure-ksp [" run configure-ksp --help

# Wine 10 ignores the TLS versions that .NET asks for, and offers at most 1.2. With this variable, it uses the defaults of GnuTLS.
export GNUTLS_SYSTEM_PRIORITY_FILE=$PWD/gnutls.conf
touch gnutls.conf

cp ca.crt "$folder/customerCA.crt"
chmod 777 "$folder/data"
for tool in cli pkcs11 ksp; do
    check "configure-$tool writes its file" "C:\\ProgramData\\Amazon\\CloudHSM\\data\\cloudhsm-$tool.cfg: cluster-" run "configure-$tool" -a "$address"
done
check "other users can only read the data folder" "r-x." stat -c %A. "$folder/data"
check "another CA is refused" "not valid under the customer CA" refused run configure-cli --hsm-ca-cert client.crt
check "another CA with the same name is refused" "not valid under the customer CA" refused run configure-cli --hsm-ca-cert same-name.crt
check "key reference files are refused" "sdk3-compatibility-mode is not supported" refused run configure-ksp --enable-sdk3-compatibility-mode

cp message "$drive"
cli interactive >session 2>&1 <<END
login --username ${CLOUDHSM_PIN%%:*} --role crypto-user --password ${CLOUDHSM_PIN#*:}
key generate-asymmetric-pair rsa --public-label public --private-label 鍵 \\
    --modulus-size-bits 2048 --public-exponent 65537 --private-attributes sign=true
crypto sign rsa-pkcs --key-filter attr.label=鍵 --hash-function sha256 --data-path C:\\message
key generate-file --encoding pem --path public.pem --filter attr.label=public
key generate-symmetric aes --label wrapping --key-length-bytes 32 --attributes wrap=true
key generate-symmetric aes --label payload --key-length-bytes 32
key wrap aes-no-pad --payload-filter attr.label=payload --wrapping-filter attr.label=wrapping --path wrapped
END
all_succeeded() { cat session && [ "$(grep -c '"error_code": 0' session)" -eq 7 ]; }
check "log in, generate, sign and wrap" "" all_succeeded
check "list keys in UTF-8" '"label": "鍵"' cli key list
CLOUDHSM_PIN=$'umlaut:gru\xcc\x88n-password' check "a decomposed password works" total_key_count cli key list
check "list audit events" umlaut as_admin cli audit list --max-items 100
# Wine can't import EC keys, so this fails at the verification, after it has written the files. cli.sh verifies them.
as_admin cli audit export --path export &>/dev/null
check "the export is private" "---." stat -c %A. export
check "the log is private" "---." stat -c %A. "$folder/cloudhsm-cli.log"
check "the log keeps earlier lines" " login" head -n 1 "$folder/cloudhsm-cli.log"

# Wine can't attach a CNG key to a certificate.
check "an unusable client certificate is reported" "client.crt with the key client.key can't be read" \
    refused run configure-cli -a "$address" --client-cert-hsm-tls-file client.crt --client-key-hsm-tls-file client.key
check "register a CA for clients" "" as_admin cli cluster mtls register-trust-anchor --path client.crt

wine winecfg -v win10
check "cloudhsm-cli refuses Windows 10" "Use Windows Server 2022" refused cli key list
chmod 666 "$folder/data/cloudhsm-cli.cfg"
check "a configuration that others can change is refused" "is not trusted" refused cli key list
