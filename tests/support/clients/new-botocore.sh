#!/usr/bin/env bash
# new-botocore.sh FOLDER: unpacks boto3 and botocore of Debian unstable into FOLDER, once. Those of Debian 12 can't use CBOR.
# Both are pure Python, so they run with this system's Python. Nothing is installed, and root is not needed.
set -euo pipefail
folder=$1
[ ! -d "$folder" ] || exit 0
mirror=$(apt-get indextargets --format '$(LABEL) $(REPO_URI)' 'Identifier: Packages' | sed -n 's/^Debian //p' | head -n 1)
[ -n "$mirror" ] || { echo "apt knows no mirror of Debian. Run: apt-get update" >&2; exit 1; }

work=$(mktemp -d "$folder.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial parts
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror sid main" >sources.list
cat >apt.conf <<END
Dir::Cache "$work";
Dir::State::Lists "$work/lists";
Dir::State::status "/dev/null";
Dir::Etc::SourceList "$work/sources.list";
Dir::Etc::SourceParts "$work/parts";
APT::Sandbox::User "$(id -un)";
Acquire::Retries "5";
Acquire::Languages "none";
#clear Acquire::IndexTargets::deb::DEP-11;
#clear APT::Update::Post-Invoke-Success;
END
apt-get -q -c apt.conf update --error-on=any
apt-get -q -c apt.conf download python3-boto3 python3-botocore python3-s3transfer
for package in *.deb; do dpkg-deb --extract "$package" root; done
mv root/usr/lib/python3/dist-packages "$folder"
