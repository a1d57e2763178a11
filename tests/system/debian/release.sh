#!/usr/bin/env bash
# Makes a release with all options of ./package, in a clone of the last commit. Then checks its files, and runs the image of each architecture.
set -euo pipefail
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
clone=$root/artifacts/release-clone
GNUPGHOME=$(mktemp -d -t sr-gpg-XXXXXX)
export GNUPGHOME
trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
gpg --batch --quiet --passphrase '' --quick-generate-key "Strongroom test key <test@example.com>" ed25519 sign never
rm -rf --one-file-system "$clone"
git clone --quiet --depth 1 "file://$root" "$clone"
cd "$clone"
version=$(<VERSION)

# A file that Git doesn't know must not reach the build.
echo '#error not in Git' >src/shared/Strongroom.Platform/Stray.cs
./package --arm64 --windows --container --repository test@example.com
cd artifacts/packages
sha256sum --check SHA256SUMS
ls {.,arm64}/*.{deb,rpm,tar.gz} ./*.{msi,zip,nupkg}
for list in {.,arm64}/*.cdx.json; do grep -F "$(git rev-parse HEAD)\"" "$list"; done

for architecture in amd64 arm64; do
    image=$clone/artifacts/$architecture
    skopeo --override-arch $architecture copy --quiet "oci-archive:strongroom-$version.multi-arch.tar" "dir:$image"
    tar --extract --directory "$image" --file "$image/$(jq -r '.layers[0].digest | ltrimstr("sha256:")' "$image/manifest.json")"
    [ "$(chroot "$image" dpkg --print-architecture)" = $architecture ]
    unshare --pid --fork "--root=$image" --mount-proc strongroom version | grep -F "$version"
done
