#!/usr/bin/env bash
# make-packages.sh [OPTION…]: packs the built programs, with a signing key that is deleted afterwards.
# Only the long tests use xz, like a release. The others use gzip, which is faster.
set -euo pipefail
[ -n "${STRONGROOM_SOAK:-}" ] || export DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1
GNUPGHOME=$(mktemp -d -t sr-gpg-XXXXXX)
export GNUPGHOME
trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
gpg --batch --quiet --passphrase '' --quick-generate-key "Strongroom test key <test@example.com>" ed25519 sign never
"$(dirname "${BASH_SOURCE[0]}")/../../../packaging/build" --repository test@example.com "$@"
