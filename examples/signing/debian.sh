. "$here/openpgp.sh"
say "Debian: sign a repository, and download from it with apt"
mkdir -p -m 755 package package/DEBIAN repository apt apt/lists apt/lists/partial
printf 'Package: greeting\nVersion: 1.0\nArchitecture: all\nMaintainer: Example <signer@example.test>\nDescription: an example\n' >package/DEBIAN/control
quietly dpkg-deb --root-owner-group --build package repository/greeting.deb
(cd repository && apt-ftparchive packages . >Packages)
apt-ftparchive release repository >Release
gpg --batch --clearsign --output repository/InRelease Release

echo "deb [signed-by=$work/signer.gpg] copy:$work/repository ./" >apt/sources.list
# With these settings, apt does not use this machine's sources and lists.
echo "Dir::Etc \"$work/apt\"; Dir::State \"$work/apt\"; Dir::State::status \"/dev/null\"; Dir::Cache \"$work/apt\";" >apt.conf
own_apt() { APT_CONFIG=$work/apt.conf apt-get -o APT::Sandbox::User=root "$@"; }
quietly own_apt update
shows "greeting 1.0" own_apt download greeting
sed -i 's/^Date: /Label: changed\n&/' repository/InRelease
refused BADSIG own_apt update --error-on=any
