. "$here/openpgp.sh"
say "RPM: sign a package, and check with rpmkeys"
printf 'Name: greeting\nVersion: 1.0\nRelease: 1\nSummary: an example\nLicense: none\nBuildArch: noarch\n%%description\n%%files\n' >greeting.spec
quietly rpmbuild -bb --define "_topdir $work/rpm" --dbpath "$work/rpm/keys" greeting.spec
package=rpm/RPMS/noarch/greeting-1.0-1.noarch.rpm
quietly rpmsign --addsign --dbpath "$work/rpm/keys" --define "_gpg_name signer@example.test" --define "__gpg $(command -v gpg)" $package
refused "SIGNATURES NOT OK" rpmkeys --dbpath "$work/rpm/keys" --checksig $package
rpmkeys --dbpath "$work/rpm/keys" --import signer.asc
shows "digests signatures OK" rpmkeys --dbpath "$work/rpm/keys" --checksig $package
