# Sourced by ./package: makes a package of the folder $tree for $architecture, and puts it into $folder.
declare -A processors=([amd64]=x86_64 [arm64]=aarch64)

# Prints the oldest glibc that can load the programs and libraries in $tree.
needed_glibc() {
    find "$tree$lib" -type f \( -name '*.so' -o -perm -u+x \) ! -name prepare-service -exec readelf --version-info {} + | grep -oP 'GLIBC_\K[0-9.]+' | sort -V | tail -n 1
}

# deb NAME SUMMARY [DEPENDS [FIELD…]]
deb() {
    local glibc
    glibc=$(needed_glibc)
    mkdir -p "$tree/DEBIAN"
    printf '%s\n' \
        "Package: $1" \
        "Version: $version" \
        "Architecture: $architecture" \
        "Maintainer: The Strongroom project <strongroom@localhost>" \
        "Section: admin" \
        "Priority: optional" \
        "Installed-Size: $(du -sk --apparent-size "$tree" | cut -f1)" \
        "Depends: libc6 (>= $glibc)${3:+, $3}" \
        "${@:4}" \
        "Description: $2" >"$tree/DEBIAN/control"
    find "$tree" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
    dpkg-deb --root-owner-group "-Z${DPKG_DEB_COMPRESSOR_TYPE:-xz}" -z2 --threads-max=1 --build "$tree" "$folder/$1_${version}_$architecture.deb" >/dev/null
}

# rpm_package NAME SUMMARY [REQUIRES]
# Automatic requirements are off. They would demand OpenSSL 3 for the engine, although the PKCS#11 library beside it works without.
rpm_package() {
    local glibc
    [ -n "$rpm" ] || return 0
    glibc=$(needed_glibc)
    cat >"$work/spec" <<END
Name: $1
Version: $version
Release: 1
Summary: $2
License: See /usr/share/doc/$1/copyright
AutoReqProv: no
Requires: glibc >= $glibc${3:+, $3}
%description
$2
%files
%defattr(-,root,root,-)
$(find "$tree" -type d -path "$tree*/strongroom*" -printf '%%dir /%P\n' -o -name copyright -printf '%%license /%P\n' -o ! -type d -printf '/%P\n' | LC_ALL=C sort)
END
    find "$tree" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
    rpmbuild -bb --quiet --target "${processors[$architecture]}-linux" --buildroot "$tree" --dbpath "$work/rpm/db" \
        --define "_topdir $work/rpm" --define "_rpmdir $folder" --define '_rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm' \
        --define '_binary_payload w4.gzdio' --define '_build_id_links none' --define '_buildhost strongroom' \
        --define 'use_source_date_epoch_as_buildtime 1' "$work/spec" >"$work/rpm.log" 2>&1 ||
        { cat "$work/rpm.log" >&2; fail "the RPM package $1 was not made"; }
}
