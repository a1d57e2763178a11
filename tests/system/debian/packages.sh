#!/usr/bin/env bash
# packages.sh REPOSITORY: installs what ./package made on a clean system, uses it, upgrades it and removes it.
set -uo pipefail
. "$1/tests/system/debian/check.sh"
made=$1/artifacts/packages
dir=/var/lib/strongroom

files() { find / -xdev \( -path /tmp -o -path /var/lib/dpkg -o -path /var/lib/apt -o -path /var/log -o -path /var/cache -o -path /var/lib/strongroom -o -path "$made" -o -path /proc -o -path /dev \) -prune -o -print | sort; }
as_owner() { runuser -u strongroom -- "$@"; }
token() { as_owner bash -c '. /var/lib/strongroom/env && cd /tmp && pkcs11-tool --module /usr/lib/strongroom/libstrongroom_pkcs11.so --login --pin "$STRONGROOM_PIN" "$@"' bash "$@"; }
sign() { token --sign --mechanism ECDSA-SHA256 --id 42 --input-file /etc/hostname --output-file /tmp/signature; }

hsm_process() { grep -lsx strongroom-hsm /proc/[0-9]*/comm; }

is_outdated() { grep 'these processes still run code.*supervisor' <<<"$(as_owner strongroom status --dir "$dir" 2>&1)"; }

upgrade() { # a later version of each package, with the same files
    local package tree=/tmp/later
    for package in strongroom-pkcs11 strongroom-client strongroom; do
        rm -rf "$tree" && dpkg-deb -R "$made/$package"_*.deb "$tree" && sed -i -E 's/^Version: .*/&.1/; s/\(= ([^)]+)\)/(= \1.1)/g' "$tree/DEBIAN/control" &&
            dpkg-deb --root-owner-group -Znone --build "$tree" "/tmp/$package.deb" >/dev/null || return 1
    done
    local hsm
    hsm=$(hsm_process)
    # `up` replaces the code of the supervisor and the servers; the HSM goes on until it is restarted.
    dpkg -i /tmp/strongroom*.deb && sign && is_outdated && as_owner strongroom up --dir "$dir" && [ -n "$hsm" ] && [ "$hsm" = "$(hsm_process)" ] && ! is_outdated && sign && as_owner strongroom stop --dir "$dir" && as_owner strongroom up --dir "$dir" && sign
}

moved_program() { # before 0.10.0, `strongroom` was in the server's package
    local package old=/tmp/old program=usr/lib/strongroom/strongroom
    mkdir -p "$old"
    for package in strongroom-pkcs11 strongroom-client strongroom; do
        dpkg-deb -R "$made/$package"_*.deb "$old/$package" &&
            sed -i -E 's/^Version: .*/Version: 0.9.0/; s/\(= [^)]+\)/(= 0.9.0)/g; /^Replaces:/d' "$old/$package/DEBIAN/control" || return 1
    done
    mv "$old/strongroom-client/$program" "$old/strongroom/$program" || return 1
    for package in strongroom-pkcs11 strongroom-client strongroom; do
        dpkg-deb --root-owner-group -Znone --build "$old/$package" >/dev/null || return 1
    done
    dpkg -i "$old"/*.deb && apt-get install "$made"/strongroom*.deb && dpkg -S "/$program" | grep '^strongroom-client:' && strongroom --version
}

removed() {
    dpkg --purge strongroom strongroom-client strongroom-pkcs11 && [ -f "$dir/strongroom.json" ] || return 1
    files >/tmp/after
    diff /tmp/before <(grep -vE '^/etc/(passwd|group|shadow|gshadow|subuid|subgid)-?$' /tmp/after | cat) | grep -vE '^[0-9,acd]+$|^< /etc/(passwd|group|shadow|gshadow|subuid|subgid)-?$|^> /etc/.*-$' >/tmp/left
    [ ! -s /tmp/left ] || { cat /tmp/left; return 1; }
}

ended() { none_runs /usr/lib/strongroom/; }

from_repository() { (cd "$1" && bash -euxc "$(commands reference/packages "Install from an apt repository" 1)"); }

changed_repository() { # somebody without the key has changed the list of packages
    cp -r "$made/repository" /tmp/repository && sed -i 's/^Origin: .*/Origin: Other/' /tmp/repository/dists/stable/{In,}Release || return
    ! from_repository /tmp >/tmp/refusal 2>&1 && grep "is not signed" /tmp/refusal && [ ! -e /usr/bin/strongroom ]
}

old_processor() { # glibc then acts as if the processor lacked SSE4.2
    ! GLIBC_TUNABLES=glibc.cpu.hwcaps=-SSE4_2 dpkg --unpack "$made"/strongroom{-client,}_*.deb >/tmp/refusal 2>&1 &&
        [ "$(grep -c "needs a processor with x86-64-v2" /tmp/refusal)" = 2 ] && [ ! -e /usr/lib/strongroom ]
}

installed() { from_repository "$made" && rm /etc/apt/sources.list.d/strongroom.list /usr/share/keyrings/strongroom.gpg; }

texts() {
    ls /usr/share/doc/strongroom{,-client,-pkcs11}/{copyright,README.md} /usr/share/doc/strongroom/{docs/{README.md,start/installing.md,images/overview.png},monitoring/strongroom.rules.yml} \
        /usr/share/{zsh/vendor-completions/_,bash-completion/completions/}{strongroom,cloudhsm-cli} /usr/share/fish/vendor_completions.d/{strongroom,cloudhsm-cli}.fish &&
        grep "^OpenSSL: Apache-2.0" /usr/share/doc/strongroom-pkcs11/copyright && grep "^Spectre.Console .*: MIT" /usr/share/doc/strongroom/copyright &&
        zgrep -F 'strongroom iam access\-key disable' /usr/share/man/man1/strongroom.1.gz && zgrep -F 'hsm\-ca\-cert' /usr/share/man/man1/configure-pkcs11.1.gz
}

completes() (
    . /usr/share/bash-completion/completions/strongroom
    COMP_LINE="strongroom quicks" COMP_WORDS=(strongroom quicks) COMP_CWORD=1 COMP_POINT=17
    _strongroom && [ "${COMPREPLY[*]}" = quickstart ]
)

# apt uses only the repository under test, and asks nothing.
: >/etc/apt/sources.list
echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
files >/tmp/before
echo test >/etc/hostname
check "apt refuses a repository that was changed" changed_repository
check "the programs are not installed on a processor that is too old for them" old_processor
check "installing.md: the packages are installed from the signed repository" installed
check "they have manual pages, completions, monitoring files, copyright and README" texts
check "bash completes a command" completes
check "awscli and etcd are only suggested" eval '[ "$(dpkg-query -Wf "\${Suggests}" strongroom)" = "awscli, etcd-server, etcd-client" ] && ! dpkg-query -Wf "\${Depends} \${Recommends}" strongroom | grep -E "awscli|etcd"'
check "the user of the service makes a deployment" as_owner strongroom quickstart --dir "$dir"
check "a key is made and signs" eval 'token --keypairgen --key-type EC:prime256v1 --label demo --id 42 && sign'
check "cloudhsm-cli finds it" as_owner bash -c '. /var/lib/strongroom/env && cloudhsm-cli key list --filter attr.label=demo | grep -q "\"total_key_count\": 2"'
check "openssl finds the engine" eval 'openssl engine cloudhsm 2>/dev/null | grep "(cloudhsm)"'
check "openssl finds the provider" eval 'openssl list -providers -provider cloudhsm -provider default | grep "name: CloudHSM"'
check "an upgrade keeps keys, and what runs" upgrade
check "they are removed without a trace but the keys" removed
check "what ran has ended" ended
check "an upgrade from 0.9.0 moves strongroom to the package for clients" moved_program
finish
