#!/usr/bin/env bash
# Runs the recipes of docs/use/daemons.md with Debian's daemons and their default settings. Each daemon must serve after a reload, and after
# the HSM's restart. The daemons get namespaces and copies of their folders, which end with this script.
set -u
root=$(readlink -f "$(dirname "$0")/../..")
if [ -z "${DAEMONS_WORK:-}" ]; then
    DAEMONS_WORK=$(mktemp -d) || exit 1
    trap 'rmdir "$DAEMONS_WORK"' EXIT
    DAEMONS_WORK=$DAEMONS_WORK unshare --mount --propagation private --net --pid --fork --kill-child --mount-proc "$root/tests/system/daemons.sh" "$@"
    exit
fi
# shellcheck source=tests/system/debian/check.sh
. "$root/tests/system/debian/check.sh"
# shellcheck source=tests/system/expect.sh
. "$root/tests/system/expect.sh"
work=$DAEMONS_WORK programs=$root/artifacts/strongroom client=/etc/strongroom/server
export PATH=$programs:$PATH:/usr/sbin:/sbin STORY_PATIENCE=60

replace_by_copy() { mkdir -p "$work/copies$1" && cp -a "$1/." "$work/copies$1" && mount --bind "$work/copies$1" "$1"; }

# The clone or .NET may be in /opt.
hide_default_configuration() {
    local entry
    mkdir opt && mount -t tmpfs -o mode=755 tmpfs opt || return
    for entry in /opt/*/; do
        [[ $entry == /opt/cloudhsm/ || ! -d $entry ]] || { mkdir "$work$entry" && mount --rbind "$entry" "$work$entry"; } || return
    done
    mount --rbind opt /opt
}

isolate() {
    local folder modules
    modules=$(openssl info -modulesdir)
    ip link set lo up && mount -t tmpfs -o mode=755 tmpfs "$work" && cd "$work" && hide_default_configuration || return
    for folder in /etc "$modules" /var/spool/postfix /var/lib/{postfix,dovecot,chrony,certmonger}; do replace_by_copy "$folder" || return; done
    for folder in /run /var/log /var/lib/postgresql /etc/postgresql; do mount -t tmpfs -o mode=755 tmpfs "$folder" || return; done
    echo '127.0.0.1 server.example' >>/etc/hosts

    # As the packages do.
    install -m 644 "$programs/providers/cloudhsm.so" "$programs/libstrongroom_pkcs11.so" "$modules" &&
        install -D -m 644 <(echo "module: $modules/libstrongroom_pkcs11.so") /etc/pkcs11/modules/strongroom.module &&
        pg_createcluster "$(basename /usr/lib/postgresql/*)" main -- --no-sync &&
        mkdir /run/dbus && service_command dbus-daemon --system --nosyslog
}

service_command() { (cd / && env -i PATH=/usr/sbin:/usr/bin "$@" </dev/null); }
stop_process() { [ ! -e "$1" ] || { local id && id=$(cat "$1") && kill "$id" && timeout 60 tail --pid "$id" -f /dev/null; }; } # PID-FILE

# The commands of the packages' units. With -x, chrony does not set the machine's clock.
systemctl() { # restart|reload UNIT
    case $1-$2 in
        restart-dovecot) service_command dovecot -o log_path=/var/log/dovecot.log ;;
        reload-dovecot) service_command doveadm reload ;;
        restart-postfix) postconf maillog_file=/var/log/postfix.log && service_command /usr/lib/postfix/configure-instance.sh - && service_command postfix start ;;
        reload-postfix) service_command postfix reload ;;
        *-postgresql) service_command pg_ctlcluster --skip-systemctl-redirect "$(basename /etc/postgresql/*)" main "$1" ;;
        *-chrony) stop_process /run/chrony/chronyd.pid && service_command sh -c '. /etc/default/chrony && chronyd $DAEMON_OPTS -x -l /var/log/chrony.log' ;;
        *-certmonger) stop_process /run/certmonger.pid && service_command certmonger -S -p /run/certmonger.pid && eventually getcert list-cas -c local ;;
        *) return 1 ;;
    esac
}
export -f systemctl service_command stop_process

manual() { # HEADING [NUMBER]
    commands use/daemons "## $1" "${2:-1}" >block || return
    if [ -d $client ]; then (cd $client && . ./env && bash -eu "$work/block"); else bash -eu block; fi
}

# The HSM gets a name, which no chroot can resolve.
prepare() {
    strongroom quickstart --dir cluster >/dev/null &&
        strongroom app create server --dir cluster --out server.bundle --as-password-file cluster/customer/admin.password &&
        manual "Prepare the machine" && manual "Prepare the machine" 2 && manual "Prepare the machine" 3 || return
    local configuration=$client/client/strongroom-pkcs11.json
    echo "$(jq -r '.clusters[0].hsms[0].address' $configuration) hsm.example" >>/etc/hosts
    jq '.clusters[0].hsms[0].address = "hsm.example"' $configuration >named.json && cat named.json >$configuration
}

handshake() { # PORT [OPTION…]
    timeout 120 openssl s_client -brief -verify_return_error -CAfile $client/tls.pem -connect "127.0.0.1:$1" "${@:2}" </dev/null 2>&1 | grep 'Verification: OK'
}

# chrony's client also checks the server's NTS records.
serves_nts() { chronyd -Q -t 20 'server server.example nts iburst maxsamples 1' "ntstrustedcerts $client/tls.pem" 'pidfile /run/nts-client.pid' 2>&1 | grep 'clock wrong by'; }
renews() {
    local before
    before=$(serial) && getcert resubmit --wait -i web && [ "$(serial)" != "$before" ]
}
serial() { certutil -L -d sql:$client/nss -h hsm1 -f $client/pin -n hsm1:web -a | openssl x509 -noout -serial; }

serves() { # DAEMON
    case $1 in
        dovecot) handshake 993 ;;
        postfix) handshake 25 -starttls smtp ;;
        postgresql) handshake 5432 -starttls postgres ;;
        chrony) serves_nts ;;
        certmonger) renews ;;
    esac
}

starts() { manual "$1" && eventually serves "${1,,}"; } # HEADING
reloads() { systemctl reload "$1" && eventually serves "$1"; }

takes_chain_files() {
    (cd $client && . ./env && cloudhsm-cli key generate-file --encoding reference-pem --path chain.key --filter attr.label=tls attr.class=private-key) &&
        postconf smtpd_tls_chain_files=$client/chain.key,$client/tls.pem && postfix stop && systemctl restart postfix && eventually serves postfix
}

# Prints the number of handshakes that succeed.
count_handshakes() { # NUMBER
    (for _ in $(seq "$1"); do serves postgresql & done && wait) | wc -l
}

# Five wrong passwords would lock the user.
wrong_password_counts_once() {
    cp $client/pin right.pin && printf server:outdated >$client/pin && systemctl restart postgresql && [ "$(count_handshakes 12)" = 0 ] &&
        cat right.pin >$client/pin && systemctl restart postgresql && serves postgresql
}

check "the test has its own system" isolate
[ "$failed" -eq 0 ] || exit 1
check "the machine is prepared" prepare
echo allow 127.0.0.1 >/etc/chrony/conf.d/clients.conf && echo local >>/etc/chrony/conf.d/clients.conf
systemctl restart certmonger
daemons=(Dovecot Postfix PostgreSQL chrony certmonger)
for daemon in "${daemons[@]}"; do
    check "$daemon serves" starts "$daemon"
    check "$daemon serves after a reload, or a restart if it has none" reloads "${daemon,,}"
done
check "the HSM restarts" eval 'strongroom stop --dir cluster && strongroom up --dir cluster'
for daemon in "${daemons[@]}"; do check "$daemon serves after the HSM's restart" serves "${daemon,,}"; done
check "Postfix takes a chain file" takes_chain_files
check "PostgreSQL serves 60 clients at once" eval '[ "$(count_handshakes 60)" = 60 ]'
check "a wrong password in many of its processes counts once" wrong_password_counts_once
[ "$failed" -eq 0 ] || tail -n 20 /var/log/*.log /var/log/postgresql/*.log $client/client/pkcs11.log
finish
