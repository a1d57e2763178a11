# Sourced by run.sh and boot.sh: installs another release of Debian, by debootstrap, into artifacts/RELEASE.
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
. "$root/tools/build.sh"
PATH=$PATH:/usr/sbin:/sbin

# Exit code 77 tells ./test that a suite can't run here. The last line says why.
skip() { echo "skipped: $*"; exit 77; }

# All mounts and processes in these namespaces are gone when their first process ends, however it ends.
own=(unshare --mount --propagation private --pid --fork --kill-child)

require_namespaces() {
    [ "$(id -u)" -eq 0 ] || skip "only root can install and enter another Debian system"
    command -v debootstrap >/dev/null || skip "debootstrap is not installed"
    "${own[@]}" mount -t tmpfs tmpfs /mnt || skip "this machine does not let root make namespaces and mount file systems"
}

# apt_in ROOT ARGUMENT…: runs apt-get with new lists in an installed system
apt_in() {
    local dated
    cp -L /etc/resolv.conf "$1/etc/resolv.conf"
    # The mirror may be a copy of an earlier day. Then this machine's apt is configured to accept that.
    eval "$(apt-config shell dated Acquire::Check-Valid-Until)"
    "${own[@]}" "--mount-proc=$1/proc" chroot "$1" env -u TMPDIR sh -c 'apt-get -o Acquire::Retries=5 -o "Acquire::Check-Valid-Until=$0" update && apt-get -o Acquire::Retries=5 --yes --no-install-recommends "$@"' "${dated:-true}" "${@:2}" 9>&-
}

# A copy of bookworm in which pkcs11-tool, openssl and their libraries are those for arm64. Its other programs need no emulation.
add_arm64() {
    local system=$root/artifacts/bookworm-arm64 packages=(opensc:arm64 opensc-pkcs11:arm64 openssl:arm64)
    [ "$(dpkg --print-architecture)" = amd64 ] || skip "the other suites test this machine's own architecture"
    install_system bookworm
    exec 9>"$system.lock"
    flock 9
    [ "$(cat "$system/packages" 2>/dev/null)" != "${packages[*]}" ] || return 0
    rm -rf "$system" && mkdir -p "$system"
    cp -a "$root/artifacts/bookworm/root" "$system/root"
    install "$(command -v qemu-aarch64-static)" "$system/root/usr/bin"
    chroot "$system/root" dpkg --add-architecture arm64
    apt_in "$system/root" install "${packages[@]}"
    rm -rf "$system"/root/var/{cache/apt,lib/apt/lists}/*
    echo "${packages[*]}" >"$system/packages"
}

# A copy of trixie with Wine. Setting up drive C: takes long, so that is done here, without the offers to download Mono and Gecko.
add_wine() {
    local system=$root/artifacts/trixie-wine packages=(wine wine64)
    [ "$(dpkg --print-architecture)" = amd64 ] || skip "Wine needs amd64"
    mkdir -p "$root/artifacts"
    exec 8>"$system.lock"
    flock 8
    [ "$(cat "$system/packages" 2>/dev/null)" != "${packages[*]}" ] || return 0
    install_system trixie
    rm -rf "$system" && mkdir -p "$system"
    cp -a "$root/artifacts/trixie/root" "$system/root"
    apt_in "$system/root" install "${packages[@]}"
    "${own[@]}" --net "--mount-proc=$system/root/proc" chroot "$system/root" env -i PATH=/usr/bin HOME=/root WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml= \
        sh -c 'wineboot --init && winecfg -v win11 && wineserver --wait'
    rm -rf "$system"/root/var/{cache/apt,lib/apt/lists}/*
    echo "${packages[*]}" >"$system/packages"
}

# extend_system NAME RELEASE COMMAND…: once, copies a release and calls the command. The copy's root is in $copy
extend_system() {
    local system=$root/artifacts/$1 copy=$root/artifacts/$1/root
    install_system "$2"
    exec 9>"$system.lock"
    flock 9
    [ "$(cat "$system/packages" 2>/dev/null)" != "$(cat "$root/artifacts/$2/packages") ${*:3}" ] || return 0
    rm -rf "$system" && mkdir -p "$system"
    cp -a "$root/artifacts/$2/root" "$copy"
    "${@:3}"
    rm -rf "$copy"/var/{cache/apt,lib/apt/lists}/*
    echo "$(cat "$root/artifacts/$2/packages") ${*:3}" >"$system/packages"
}

add_packages() { apt_in "$copy" install "$@"; } # PACKAGE…

# Also adds the GCC and the Clang with the highest numbers in sid or experimental.
add_newest_compilers() { # PACKAGE…
    local name compilers=()
    sed -n 's/ sid / experimental /p' "$copy/etc/apt/sources.list" >"$copy/etc/apt/sources.list.d/experimental.list"
    add_packages "$@"
    for name in gcc clang; do
        compilers+=("$(chroot "$copy" apt-cache pkgnames "$name-" | grep -xE "$name-[0-9]+" | sort -V | tail -n 1)")
    done
    add_packages "${compilers[@]}"
}

packages_of_quick_tests() {
    package_entries "$(awk '$2 == "quick" { printf "%s,", $4 }' "$root/tests/suites.txt" | tr , ' ')" | cut -d = -f 1 | sort -u
}

# install_system RELEASE: once; the system is in artifacts/RELEASE/root
install_system() (
    [ "$1" != bookworm-arm64 ] || { add_arm64; return; }
    [ "$1" != trixie-wine ] || { add_wine; return; }
    # The .NET SDK needs ICU, and the README's example needs the AWS CLI. The user has no sudo, so ./test can't install its packages.
    [ "$1" != trixie-clone ] || {
        mapfile -t for_tests < <(packages_of_quick_tests)
        extend_system "$1" trixie add_packages libicu76 ca-certificates git awscli iproute2 "${for_tests[@]}"
        return
    }
    [ "$1" != sid-compilers ] || {
        extend_system "$1" sid add_newest_compilers make libc6-dev libssl-dev zlib1g-dev libzstd-dev default-jdk-headless gcc-mingw-w64-x86-64-posix
        return
    }
    system=$root/artifacts/$1 programs=()
    case $1 in
        # trixie gets the same packages as for ./strongroom quickstart, and one for fips.sh.
        trixie) included=$(package_entries compilers compression quickstart | cut -d = -f 1 | sort -u | paste -sd,),openssl-provider-fips ;;
        bookworm) included=systemd,systemd-sysv,dbus,systemd-container,procps,iproute2,openssl,opensc ;; # boots in boot.sh
        sid) included=openssl ;;
        # Sid, with OpenSSL from experimental. The programs are for provider.sh. The name of sign-file's package changes with each kernel, so apt must find
        # it, and only this system fetches apt's lists anyway.
        experimental) included=openssl programs=(curl python3-minimal '?name(^linux-kbuild-)?archive(unstable)') ;;
        *) included=opensc,openssl ;; # what users of an old system have
    esac
    mkdir -p "$root/artifacts"
    exec 9>"$system.lock"
    flock 9
    contents=$(echo "$included" "${programs[@]}")
    [ "$(cat "$system/packages" 2>/dev/null)" != "$contents" ] || return 0
    mirror=$(apt-get indextargets --format '$(LABEL) $(REPO_URI)' 'Identifier: Packages' | sed -n 's/^Debian //p' | head -n 1)
    [ -n "$mirror" ] || skip "apt is configured with no mirror of Debian"
    rm -rf "$system" && mkdir -p "$system"
    if [ "$1" != experimental ]; then
        # By default, wget waits 15 minutes for a stalled download before it tries again.
        echo 'timeout = 60' >"$system/wgetrc"
        "${own[@]}" --mount-proc env -u TMPDIR WGETRC="$system/wgetrc" debootstrap --variant=minbase --include="$included" "$1" "$system/root" "$mirror" 9>&-
    else
        install_system sid
        cp -a "$root/artifacts/sid/root" "$system/root"
        echo "deb $mirror experimental main" >"$system/root/etc/apt/sources.list.d/experimental.list"
        apt_in "$system/root" install --target-release experimental openssl
        apt_in "$system/root" install "${programs[@]}"
    fi
    rm -rf "$system"/root/var/{cache/apt,lib/apt/lists}/*
    echo "$contents" >"$system/packages"
)
