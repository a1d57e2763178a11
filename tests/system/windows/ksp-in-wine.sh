#!/usr/bin/env bash
# The part of ksp.sh that tests the tools and the provider's table. It runs in the folder with the programs.
set -uo pipefail
. "$(dirname "$0")/../debian/check.sh"
name="CloudHSM Key Storage Provider"

ends() { # CODE PATTERN PROGRAM…
    local output
    output=$(wine "${@:3}" 2>&1 </dev/null)
    # shellcheck disable=SC2053
    [[ $? == "$1" && $output == *$2* ]] || { echo "$output" && false; }
}

check "registration needs the DLL in System32" ends 1 "Copy it to" register-ksp.exe
cp cloudhsm_ksp.dll ~/.wine/drive_c/windows/system32/
check "the provider is registered" ends 0 "is registered" register-ksp.exe
STATUS=0 check "the provider is removed" ends 0 "is removed" register_test.exe --remove
check "register-ksp refuses unknown options" ends 2 Usage register-ksp.exe --delete
STATUS=c0000035 check "registration can be repeated" ends 0 "register $name 1 cloudhsm_ksp.dll*add 1 0 10001 KEY_STORAGE $name ffffffff" register_test.exe
STATUS=c0000225 check "removal can be repeated" ends 0 "remove 1 0 10001 KEY_STORAGE $name*unregister $name" register_test.exe --remove
STATUS=c0000022 check "registration reports missing rights" ends 1 administrator register_test.exe
check "an empty password is refused" ends 2 "and a password" set_cloudhsm_credentials.exe --username windows

# An exit code is the last byte of the status.
CLOUDHSM_PIN='' check "without a PIN: NTE_INCORRECT_PASSWORD" ends $((0x33)) "" table_test.exe open
STRONGROOM_PKCS11_CONFIG=missing check "without a configuration: NTE_PROVIDER_DLL_FAIL" ends $((0x1d)) "" table_test.exe open
STRONGROOM_PKCS11_CONFIG=anonymous.json check "without a client certificate: NTE_DEVICE_NOT_READY" ends $((0x30)) "" table_test.exe open

install -D "$STRONGROOM_PKCS11_CONFIG" ~/.wine/drive_c/ProgramData/Amazon/CloudHSM/data/cloudhsm-ksp.cfg
install -D "$STRONGROOM_PKCS11_CONFIG" ~/.wine/drive_c/ProgramData/Amazon/CloudHSM/data/cloudhsm-pkcs11.cfg

# From here on, both DLLs read their default files.
unset STRONGROOM_PKCS11_CONFIG
wine table_test.exe | tr -d '\r' || check "the provider's table" false
finish
