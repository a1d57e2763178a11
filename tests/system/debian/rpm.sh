#!/usr/bin/env bash
# rpm.sh DIR: installs the RPM packages into an empty root, uses the cluster of DIR with their files, and removes them.
set -uo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/system.sh"
. "$root/tests/system/debian/check.sh"
[ "$(id -u)" -eq 0 ] || skip "only root can install RPM packages into another root"
made=$root/artifacts/packages
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
. "$1/env"
cd "$work" || exit 1

in_root() { rpm --root "$work/root" --dbpath /var/lib/rpm "$@"; }

# system GLIBC LIBSSL: an empty root whose database says that it has these versions
system() {
    printf '%s\n' "Name: system" "Version: 1" "Release: 1" "Summary: -" "License: -" "BuildArch: noarch" "Provides: glibc = $1, libssl.so.$2()(64bit), libunistring" %description %files >spec
    rm -rf root && mkdir root && rpmbuild -bb --quiet --dbpath "$work/db" --define "_topdir $work" spec && in_root --install RPMS/noarch/system-1-1.noarch.rpm
}

refuses_client() { ! in_root --install "$made"/strongroom-client-*.rpm 2>refusal && grep "glibc >= " refusal && grep "libssl.so.3" refusal; }

signs() {
    local token=(pkcs11-tool --module "$work/root/usr/lib/strongroom/libstrongroom_pkcs11.so" --login --pin "$STRONGROOM_PIN" --id 52)
    "${token[@]}" --keypairgen --key-type EC:prime256v1 --label rpm &&
        "${token[@]}" --sign --mechanism ECDSA-SHA256 --signature-format openssl --input-file spec --output-file signature &&
        root/usr/lib/strongroom/cloudhsm-cli key generate-file --encoding pem --path key.pem --filter attr.label=rpm attr.class=public-key &&
        openssl dgst -sha256 -verify key.pem -signature signature spec
}

connects() {
    strongroom bundle create --out cluster.bundle && root/usr/lib/strongroom/strongroom connect cluster.bundle --dir connected &&
        (. connected/env && cloudhsm-cli user list)
}

removed() { in_root --erase strongroom-client strongroom-pkcs11 && ! find root/usr ! -type d -o -name '*strongroom*' | grep .; }

check "RHEL 8 (glibc 2.28, OpenSSL 1.1.1) takes the library" eval 'system 2.28 1.1 && in_root --install "$made"/strongroom-pkcs11-*.rpm'
check "RHEL 8 refuses the client, which could not start there" refuses_client
[ ! -d "$made/arm64" ] || check "RHEL 8 on arm64 takes the library" eval 'system 2.28 1.1 && in_root --install --ignorearch "$made"/arm64/strongroom-pkcs11-*.aarch64.rpm'
check "a system with only OpenSSL 4 takes both" eval 'system 2.43 4 && in_root --install "$made"/*.rpm'
check "RHEL 9 and Amazon Linux 2023 (glibc 2.34, OpenSSL 3) take both" eval 'system 2.34 3 && in_root --install "$made"/*.rpm && in_root --verify --nouser --nogroup strongroom-pkcs11 strongroom-client'
check "the modules are where OpenSSL looks on these systems" test -L root/usr/lib64/ossl-modules/cloudhsm.so -a -L root/usr/lib64/engines-3/cloudhsm.so
check "the library signs, and cloudhsm-cli finds the key" signs
check "connect works without the server's package" connects
check "removal leaves nothing" removed
finish
