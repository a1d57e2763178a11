# Shared by ./strongroom and ./test: finds the SDK, installs packages, builds when sources are newer than the last build.
# Sourced with $root set to the repository's directory. Everything built lands in artifacts/strongroom.

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 MSBUILDDISABLENODEREUSE=1
programs=$root/artifacts/strongroom
build_log=$root/artifacts/build.log

# Runs dotnet with settings for short-lived programs. The runtime then collects no profiles, and compiles only very hot methods again. The
# compilers need about a third less time.
sdk() { DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x1000 DOTNET_gcConcurrent=0 dotnet "$@"; }

say() { printf '%s\n' "strongroom: $*" >&2; }
fail() { say "$@"; exit 1; }

require_sdk() {
    if ! command -v dotnet >/dev/null; then
        say "the .NET 10 SDK is not installed, or not on PATH."
        say "Get it from Microsoft's .NET download page (\".NET 10.0 SDK\"), or install your distribution's package dotnet-sdk-10.0."
        exit 1
    fi
    # Reading global.json makes `dotnet --version` fail when only other versions are there.
    if ! (cd "$root" && dotnet --version) >/dev/null 2>&1; then
        say "the .NET 10 SDK is needed; found: $(cd / && dotnet --list-sdks 2>/dev/null | tr '\n' ' ')"
        say "Get it from Microsoft's .NET download page (\".NET 10.0 SDK\"), or install your distribution's package dotnet-sdk-10.0."
        exit 1
    fi
}

# missing_packages PROBE=PACKAGE…: prints the Debian packages whose probe (a command, or a file pattern with a slash) is not there.
missing_packages() {
    local pair probe
    for pair in "$@"; do
        probe=${pair%%=*}
        case $probe in
            */*) compgen -G "$probe" >/dev/null || printf '%s\n' "${pair#*=}" ;;
            *) command -v "$probe" >/dev/null || PATH=$PATH:/usr/sbin:/sbin command -v "$probe" >/dev/null || printf '%s\n' "${pair#*=}" ;;
        esac
    done | sort -u
}

to_build=(gcc=gcc make=make '/usr/lib*/*/libcrypto.a=libssl-dev' '/usr/include/openssl/ssl.h=libssl-dev' '/usr/include/*/sys/socket.h=libc6-dev')
# Debian 13's libcrypto.a, which compresses, is linked with these.
to_link=('/usr/lib*/*/libz.a=zlib1g-dev' '/usr/lib*/*/libzstd.a=libzstd-dev')
to_show=(pkcs11-tool=opensc openssl=openssl)
to_package=(dpkg-deb=dpkg rpmbuild=rpm readelf=binutils python3=python3 javac=openjdk-17-jdk-headless)
to_sign=(apt-ftparchive=apt-utils gpg=gpg gpg-agent=gpg-agent)
# To cross-compile the packages for arm64.
to_cross=(aarch64-linux-gnu-gcc=gcc-aarch64-linux-gnu '/usr/aarch64-linux-gnu/include/stdio.h=libc6-dev-arm64-cross')
to_test=(nginx=nginx-light '/usr/sbin/apache2=apache2-bin' ab=apache2-utils h2load=nghttp2-client '/usr/lib/*/engines-3/pkcs11.so=libengine-pkcs11-openssl' clang=clang '/usr/lib/llvm-*/lib/clang/*/lib/linux/libclang_rt.fuzzer*=libclang-rt-14-dev' llvm-cov=llvm
    valgrind=valgrind setsid=util-linux ip=iproute2 nft=nftables cryptsetup=cryptsetup-bin script=bsdutils zsh=zsh fish=fish curl=curl jarsigner=openjdk-17-jdk-headless ssh-keygen=openssh-client '/usr/sbin/sshd=openssh-server' p11tool=gnutls-bin modutil=libnss3-tools
    chromium-headless-shell=chromium-headless-shell '/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf=fonts-dejavu-core'
    etcd=etcd-server etcdctl=etcd-client promtool=prometheus '/usr/sbin/rsyslogd=rsyslog' '/usr/lib/*/rsyslog/lmnsd_ossl.so=rsyslog-openssl'
    swtpm=swtpm tpm2_getcap=tpm2-tools '/usr/lib/*/libgfshare.so.2=libgfshare2' age=age
    qemu-aarch64-static=qemu-user-static mandoc=mandoc debootstrap=debootstrap systemd-analyze=systemd dpkg-deb=dpkg osslsigncode=osslsigncode keymgr=knot ods-hsmutil=libhsm-bin pki=strongswan-pki
    p11-kit=p11-kit '/usr/lib/*/pkcs11/p11-kit-client.so=p11-kit-modules' haproxy=haproxy softhsm2-util=softhsm2 '/usr/lib/python3/dist-packages/PyKCS11=python3-pykcs11' psql=postgresql-client '/usr/lib/postgresql/*/bin/initdb=postgresql'
    jq=jq git=git gpg=gnupg gnupg-pkcs11-scd=gnupg-pkcs11-scd apt-ftparchive=apt-utils rpmsign=rpm xmlsec1=xmlsec1 pdfsig=poppler-utils '/usr/share/java/pdfbox2.jar=libpdfbox2-java' '/usr/share/java/bcpkix.jar=libbcpkix-java'
    protoc=protobuf-compiler '/usr/lib/python3/dist-packages/grpc=python3-grpcio' '/usr/lib/python3/dist-packages/google/protobuf=python3-protobuf' '/usr/lib/python3/dist-packages/jwt=python3-jwt'
    '/usr/lib/python3/dist-packages/ansible_collections/amazon=ansible' ffmpeg=ffmpeg '/usr/sbin/mariadbd=mariadb-server' '/usr/lib/mysql/plugin/hashicorp_key_management.so=mariadb-plugin-hashicorp-key-management'
    '/usr/bin/aws=awscli' node=nodejs npm=npm '/usr/lib/*/libmongocrypt.so.0=libmongocrypt0' '/usr/lib/python3/dist-packages/boto3=python3-boto3' '/usr/lib/python3/dist-packages/psycopg2=python3-psycopg2' '/usr/lib/python3/dist-packages/cryptography=python3-cryptography'
    '/usr/lib/ipsec/plugins/libstrongswan-pkcs11.so=libstrongswan-extra-plugins' '/usr/lib/ipsec/plugins/libstrongswan-openssl.so=libstrongswan-standard-plugins')

to_soak=(linux.uml=user-mode-linux insmod=kmod ceph-mon=ceph-mon ceph-osd=ceph-osd ceph=ceph-common radosgw=radosgw)

install_packages() {
    local packages elevate=()
    mapfile -t packages < <(missing_packages "$@")
    [ ${#packages[@]} -eq 0 ] && return
    command -v apt-get >/dev/null || fail "these programs are missing and there is no apt-get to install them: ${packages[*]} (Debian's package names)"
    if [ "$(id -u)" -ne 0 ]; then
        command -v sudo >/dev/null || fail "missing packages; as root run: apt-get install -y ${packages[*]}"
        elevate=(sudo)
    fi
    say "installing ${packages[*]}"
    mkdir -p "$root/artifacts"
    # A fresh machine may be installing its updates.
    local install=("${elevate[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -o DPkg::Lock::Timeout=300 -o Acquire::Retries=5 -y --no-install-recommends "${packages[@]}")
    if ! "${install[@]}" >"$root/artifacts/apt.log" 2>&1; then
        # It has no package lists yet.
        { "${elevate[@]}" apt-get -o Acquire::Retries=5 update && "${install[@]}"; } \
            >"$root/artifacts/apt.log" 2>&1 || { tail -n 15 "$root/artifacts/apt.log" >&2; fail "apt-get could not install: ${packages[*]}"; }
    fi
}

# Programs that are compiled ahead of time start faster, but take minutes longer to build. Who needs them (./test, ./package and the bench) sets Ahead=true.
compiled=$([ "${Ahead:-false}" = true ] && echo ahead || echo just-in-time)

# Directories count too: a removed file changes its directory's time. Programs that were compiled ahead serve everybody.
is_built() {
    [ -e "$programs/.built" ] && { [ "$compiled" = just-in-time ] || grep -qsx ahead "$programs/.built"; } && [ -z "$(find "$root/src" "$root/pkcs11/src" "$root/pkcs11/keys" "$root/pkcs11/engine" "$root/pkcs11/provider" "$root/pkcs11/include" "$root/pkcs11/glibc" "$root/pkcs11/Makefile" "$root/tools/build.sh" "$root/tools/Programs.proj" \
        "$root/Directory.Build.props" "$root/Directory.Build.targets" "$root/Directory.Packages.props" "$root/global.json" -newer "$programs/.built" -print -quit 2>/dev/null)" ]
}

step() { # step TITLE COMMAND…: one progress line; the output goes to the log, and on failure its errors to the screen.
    local title=$1 began=$SECONDS
    shift
    if ! "$@" >"$build_log" 2>&1; then
        { grep -E '(error|Error|\*\*\*)' "$build_log" | sort -u | head -n 20; } >&2 || true
        fail "$title: failed; the whole output is in $build_log"
    fi
    say "$title ($((SECONDS - began)) s)"
}

msbuild_programs() {
    sdk msbuild "$root/tools/Programs.proj" "-p:WithSolution=${with_solution:-false}" -nodeReuse:false -nologo -verbosity:quiet "$@"
}

# Each program gets its own MSBuild. A shared MSBuild would compile them one after another, because one program's compiler blocks projects
# that the others need.
publish_ahead() {
    local name compiler compilers=() code=0
    msbuild_programs -p:Ahead=true -restore -m -t:Build || return
    for name in Server Node Cli; do
        msbuild_programs -p:Ahead=true "-p:Only=$name" -p:BuildProjectReferences=false &
        compilers+=($!)
    done
    for compiler in "${compilers[@]}"; do wait "$compiler" || code=$?; done
    return "$code"
}

# The compiler that compiles ahead of time is an optional download.
publish() {
    if [ "$compiled" = ahead ]; then
        publish_ahead && return
        grep -qE 'error (NU1|NETSDK1094)' "$build_log" || return 1
    fi
    msbuild_programs -p:Ahead=false -restore "-m:$(nproc)"
}

build_programs() {
    local missing next=$root/artifacts/next published=$root/artifacts/programs/publish
    require_sdk
    grep -qs '^Libs.private:.*-lz' /usr/lib*/*/pkgconfig/libcrypto.pc && to_build+=("${to_link[@]}")
    missing=$(missing_packages "${to_build[@]}" | tr '\n' ' ')
    [ -z "$missing" ] || fail "to build, these packages are missing: ${missing}(./strongroom quickstart installs them)"
    # A build that was killed leaves half a file, which the next one would take for a whole one.
    [ ! -e "$root/artifacts/unfinished" ] || rm -rf "$root/artifacts/programs"
    touch "$root/artifacts/unfinished"
    rm -rf "$next" "$published" && mkdir -p "$next" && echo "$compiled" >"$next/.built"
    say "building; the first time this takes $([ "$compiled" = ahead ] && echo "a few minutes" || echo "about a minute")"
    # The two builds run at the same time, because MSBuild leaves a core idle while it restores the packages.
    build_log=$root/artifacts/build-c.log step "built the PKCS#11 library, the OpenSSL engine and provider" make -j2 -C "$root/pkcs11" &
    local library=$!
    (step "built the programs" publish) || { wait "$library"; exit 1; }
    wait "$library" || exit 1
    rm "$root/artifacts/unfinished"
    cp -r "$published"/*/*/. "$next"
    cp "$root/pkcs11/build/libstrongroom_pkcs11.so" "$next/"
    mkdir "$next/engines" "$next/providers" && cp "$root/pkcs11/build/cloudhsm.so" "$next/engines/" && cp "$root/pkcs11/build/provider/cloudhsm.so" "$next/providers/"
    # A running process keeps the files of the build it started from: directories are exchanged, files never overwritten.
    rm -rf "$root/artifacts/previous"
    [ ! -e "$programs" ] || mv "$programs" "$root/artifacts/previous"
    mv "$next" "$programs"
    rm -rf "$root/artifacts/previous"
}

build_if_needed() {
    is_built && return
    mkdir -p "$root/artifacts"
    # Compilers may leave a server running, which must not keep the lock: so no program gets its descriptor.
    ( flock 9; is_built || build_programs 9>&- ) 9>"$root/artifacts/build.lock"
}
