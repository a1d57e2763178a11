# Sourced by boot.sh: installs the packages, follows docs/start/installing.md, and tries what happens to a service on one machine.
. "$root/tests/system/debian/check.sh"
. "$root/tests/system/expect.sh"
made=$root/artifacts/packages
dir=/var/lib/strongroom
secret="correct horse battery staple"
other="another passphrase"
scratch=$(mktemp -d) # This script uses the /tmp of the host, which other test runs share.
export STORY_OUTPUT=$scratch/said STORY_PATIENCE=300

# With -x instead of -v, the trace of a pipe's second command could follow the first command's question, and hide it.
typing() { # typing SECRET COMMANDS: as root on a terminal, in the folder of the packages
    "$root/tests/system/debian/typed" "$1" bash -c 'inside bash -o pipefail -euvc "cd /srv/packages; $1"' bash "$2"
}

put() { # put FOLDER: has its packages in /srv/packages of the system
    inside bash -c 'rm -rf /srv/packages && mkdir /srv/packages' && (cd "$1" && tar -c ./*.deb) | inside tar -C /srv/packages -x --no-same-owner
}

as_owner() { inside runuser -u strongroom -- "$@"; }
strongroom() { inside strongroom "$@" --dir "$dir"; }
says() { local said; said=$("${@:2}" 2>&1); echo "$said"; grep -qE -- "$1" <<<"$said"; }
property() { inside systemctl show --value --property "$1" strongroom; }
is_active() { inside systemctl is-active strongroom; }
state() { property StatusText; }
restarted() { [ "$(property MainPID)" != "$1" ] && [ "$(property ActiveState)" = active ]; } # restarted OLD_PID
hsms() { inside ls "$dir/hsms"; }
pids() { inside pgrep -f '^[^ ]*strongroom-hsm run ' | sort | paste -sd' '; }
sign() { inside /usr/local/bin/sign; }

closed() { # closed DIR USER FILE…: the servers run as USER, which can open no secret of DIR, no FILE, and no HSM's memory
    local hsm
    eventually inside pgrep -u "$2" -f "serve --part servers --dir $1\$" && hsm=$(inside pgrep -n -x strongroom-hsm) && inside ls "${@:3}" &&
        inside bash -s -- "$@" "/proc/$hsm/"{mem,environ} <"$root/tests/system/custody/as-servers.sh" &&
        eventually says "servers run as another user" inside strongroom doctor --dir "$1"
}

activate() { # what docs/start/production.md describes
    local code cluster="--dir $dir" ca=/media/vault
    code=$(sed -n 's/.*Activation code, shown this once: //p' "$scratch/created")
    printf '%s\n' "$secret" >/mnt/secret
    inside install -o strongroom -m 600 /dev/stdin $ca/secret </mnt/secret
    as_owner bash -euc "cd $ca
        strongroom cluster csr show $cluster --out cluster.csr
        openssl req -x509 -newkey rsa:3072 -noenc -days 30 -subj /CN=Example -keyout ca.key -out ca.crt
        openssl x509 -req -in cluster.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 30 -out cluster.crt
        strongroom cluster initialize $cluster --certificate cluster.crt --trust-anchor ca.crt
        { echo '$code'; cat secret; } | strongroom cluster activate $cluster
        strongroom user create app $cluster --role crypto-user --password-file secret --as admin --as-password-file secret
        . $dir/env
        pkcs11-tool --module /usr/lib/strongroom/libstrongroom_pkcs11.so --login --pin 'app:$secret' --keypairgen --key-type EC:prime256v1 --label demo --id 42"
    inside install -m 755 /dev/stdin /usr/local/bin/sign <<END_OF_FILE
#!/bin/bash
. $dir/env
exec pkcs11-tool --module /usr/lib/strongroom/libstrongroom_pkcs11.so --login --pin 'app:$secret' --sign --mechanism ECDSA-SHA256 --id 42 --input-file /etc/hostname --output-file /dev/null
END_OF_FILE
}

create() {
    typing "$secret" "$(commands reference/packages "Run it as a service" 1)" | tee "$scratch/created" && activate && sign
}

second_hsm() { # with a passphrase of its own, which the service's credential does not have
    typing "$other" "strongroom hsm create --dir $dir --zone b --as admin --as-password-file /media/vault/secret --ceremony-passphrase-file /media/vault/secret" &&
        [ "$(hsms | wc -l)" = 2 ]
}

start() {
    typing "$secret" "$(commands reference/packages "Run it as a service" 2)" && is_active &&
        eventually says "$first is active" state && sign
}

credential() {
    typing "$secret" "$(commands start/installing "Start without a person" 1)" && eventually sign
}

one_refuses() { # $first is unsealed although $second refuses the service's passphrase, and systemctl status says so
    eventually says "$first is active" state && eventually says "$second is sealed and refused" state && sign &&
        says "can't unseal $second with its credential" strongroom status
}

broken() {
    inside mv "$dir/hsms/$second/hsm.json" "$dir/hsms/$second/away" && inside systemctl restart strongroom && eventually says "$second is down" state && eventually sign || return
    inside mv "$dir/hsms/$second/away" "$dir/hsms/$second/hsm.json" && eventually says "$second is sealed" state && is_active
}

one_user() { # the unit and the folder as earlier releases had them
    inside systemctl stop strongroom && inside sed -i -E '/_USER=|prepare-service/d; s/ strongroom-(servers|etcd).service//g' /usr/lib/systemd/system/strongroom.service &&
        inside sed -i 's|^Environment=STRONGROOM_DECRYPTED=.*|LoadCredentialEncrypted=passphrase:/etc/strongroom.cred|' /usr/lib/systemd/system/strongroom.service &&
        inside rm -r "$dir"/{servers,lent,commands} && inside chown -R strongroom: "$dir" && inside systemctl daemon-reload && inside systemctl start strongroom && eventually sign || return
    strongroom endpoint enable && strongroom kms enable --as admin --as-password-file /media/vault/secret && eventually says "run as one user" strongroom doctor
}

new_units() { # `up` moves the servers to their own user. The lab upgrades from a release's packages
    local before
    before=$(pids)
    inside bash -c "apt-get install -y --reinstall /srv/packages/strongroom*.deb" && says "update has replaced" strongroom status && strongroom up &&
        [ "$before" = "$(pids)" ] && eventually sign
}

edit() { # edit UNIT SETTING: writes the file of systemctl edit
    inside install -D -m 644 /dev/stdin "/etc/systemd/system/$1.service.d/override.conf" <<<"[Service]"$'\n'"$2"
}
open_files() { inside awk '/^Max open files/ { print $5 }' "/proc/$1/limits"; } # open_files PID: its hard limit
has_limit() { [ "$(open_files "$(inside systemctl show --value --property MainPID "$1")")" = "$2" ]; } # has_limit UNIT NUMBER
has_proxy() { inside grep -qz '^NO_PROXY=example.org$' "/proc/$(inside pgrep -u sr-servers -f 'serve --part servers')/environ"; }
has_all_units() { local said; said=$(says "supervisor $(property MainPID)\$" strongroom status) && echo "$said" && ! grep -q older-unit <<<"$said"; }
restarts_quietly() { local said; said=$(strongroom machine restart </dev/null 2>&1) && echo "$said" && ! grep -q "systemctl restart" <<<"$said"; }
has_ended_restart() { ! inside pgrep -f 'strongroom machine restart'; }

# The HSM keeps its process throughout. This machine runs no etcd, so the lab tests that unit.
changed_units() {
    local before supervisor
    before=$(pids) supervisor=$(property MainPID)
    restarts_quietly && [ "$(property MainPID)" = "$supervisor" ] && eventually has_all_units || return

    edit strongroom-servers LimitNOFILE=4001 && refused "systemctl daemon-reload" strongroom machine restart &&
        inside systemctl daemon-reload && says "older-unit.*strongroom-servers" strongroom status || return
    inside systemctl reload strongroom && eventually has_limit strongroom-servers 4001 && eventually has_all_units || return

    # The HSM has no use for a variable, so nothing warns.
    edit strongroom Environment=NO_PROXY=example.org && inside systemctl daemon-reload && inside systemctl reload strongroom &&
        eventually restarted "$supervisor" && eventually has_ended_restart && eventually has_proxy && eventually has_all_units || return
    [ "$(pids)" = "$before" ] && eventually sign
}

changed_limit() {
    local before
    before=$(pids)
    edit strongroom LimitNOFILE=4003 && inside systemctl daemon-reload && says "systemctl restart strongroom" strongroom machine restart </dev/null &&
        has_limit strongroom 4003 && [ "$(pids)" = "$before" ] && says "$first still runs with the earlier limits" strongroom status && sign || return
    inside systemctl restart strongroom && eventually sign && [ "$(open_files "$(pids)")" = 4003 ] && eventually has_all_units || return
    inside rm /etc/systemd/system/strongroom{,-servers}.service.d/override.conf && inside systemctl daemon-reload &&
        inside systemctl restart strongroom strongroom-servers && eventually sign
}

undecryptable() { # with the drop-in that the manual of 0.10.0 had
    inside install -D -m 644 /dev/stdin /etc/systemd/system/strongroom.service.d/passphrase.conf <<<$'[Service]\nLoadCredentialEncrypted=passphrase:/etc/strongroom.cred' &&
        inside mv /var/lib/systemd/credential.secret /root && inside systemctl daemon-reload && inside systemctl restart strongroom || return
    eventually says "can't unseal $first with its credential: systemd can't decrypt /etc/strongroom.cred" strongroom status &&
        says "can't decrypt" inside journalctl --priority warning --unit strongroom && typing "$secret" "strongroom unseal" && eventually sign || return
    inside rm /etc/systemd/system/strongroom.service.d/passphrase.conf && inside systemctl daemon-reload || return
    inside mv /root/credential.secret /var/lib/systemd && inside systemctl restart strongroom && eventually sign && ! says credential strongroom status &&
        says ramfs inside stat --file-system --format %T /run/strongroom.secrets/strongroom
}

by_hand() { # commands leave the HSMs to the service
    says "systemctl start strongroom" strongroom stop || return
    # systemd now runs the unit's ExecStop, which would also stop a deployment that is started meanwhile.
    eventually says '^(inactive|failed)$' property ActiveState || return
    refused "systemctl start strongroom" strongroom up && [ -z "$(pids)" ] && says "systemctl start strongroom" strongroom status
}

taken_over() { # a service that starts beside a deployment that was started by hand
    local before
    inside systemctl disable strongroom && strongroom up || return
    ! typing "$secret" "strongroom unseal --dir $dir" && eventually sign && before=$(pids) || return # $second refuses it
    inside systemctl enable --now strongroom && eventually says "^$before\$" pids && eventually says "supervisor $(property MainPID)\$" strongroom status &&
        is_active && sign && eventually says "$first runs outside the sandbox" strongroom status
}

backups() {
    inside install -d -m 700 /root/own && strongroom backup create --out /root/own/backup && says '^strongroom-backup' inside head -n 1 /root/own/backup &&
        refused "already exists" strongroom backup create --out /root/own/backup && as_owner strongroom backup create --dir "$dir" --out /tmp/backup && inside test -s /tmp/backup || return
    # A region's backups are written by the service.
    inside install -d -o strongroom /mnt/backups /etc/backups &&
        refused "can't write to /etc/backups" strongroom backup repository set /etc/backups --region xx-central-1 --region-key "$dir/region.key" || return
    strongroom backup repository set /mnt/backups --region xx-central-1 --region-key "$dir/region.key" && sign || return
    strongroom backup create --region xx-central-1 && eventually says '^backup-' inside ls /mnt/backups
}

init_hands_over() { # in a second service, whose folder is an empty disk of root
    local home=/var/lib/strongroom-b init
    init="strongroom init --dir $home --answers /media/b/answers.json"
    inside useradd --system --user-group strongroom-b && inside mkdir -p "$home/lost+found" && inside install -d -o strongroom-b -g strongroom-b /media/b "/mnt/b backups" || return
    inside install -o strongroom-b -m 600 /dev/stdin /media/b/secret <<<"$secret" || return
    inside install -m 644 /dev/stdin /media/b/answers.json <<END_OF_FILE || return
{ "organisation": "Example", "ceremony": "roots", "ceremony_passphrase_file": "secret", "ca": "ca", "mode": "NON_FIPS", "root_of_trust": "passphrase",
  "hsm_passphrase_file": "secret", "hsms": ["local"], "admins": ["admin", "alice", "bob"], "admin_keys": "admins", "applications": [], "kms": "local",
  "password_files": { "admin": "secret", "alice": "secret", "bob": "secret" }, "backups": "/mnt/b backups" }
END_OF_FILE
    inside $init </dev/null && inside systemctl is-enabled strongroom@b && inside systemctl is-active strongroom@b || return
    inside strongroom ready --dir "$home" && inside grep -rl '^strongroom-backup 3 ' "/mnt/b backups" && eventually inside strongroom status --dir "$home" || return
    # A service that is turned off is reported, and init repairs it.
    inside systemctl disable strongroom@b && refused "no-start-at-boot" inside strongroom status --dir "$home" && inside $init </dev/null &&
        eventually inside strongroom status --dir "$home"
}

makes_no_links() { # in the servers' sandbox of the second service
    local unit=strongroom-servers@b folder=/var/lib/strongroom-b/servers
    inside install -D /dev/stdin /run/systemd/system/$unit.service.d/try.conf <<END_OF_FILE || return
[Service]
ExecStartPre=/bin/sh -c 'touch $folder/file; ln -s /etc $folder/soft; ln $folder/file $folder/hard; mkfifo $folder/pipe; true'
END_OF_FILE
    inside systemctl daemon-reload && inside systemctl restart $unit && inside test -f $folder/file && ! inside ls $folder | grep -E 'soft|hard|pipe' &&
        eventually inside strongroom status --dir /var/lib/strongroom-b
}

hidden_certificate() { # the service has its own /tmp
    inside runuser -u strongroom-b -- openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=b -keyout /tmp/b.key -out /tmp/b.crt &&
        refused "service can't read /tmp/b.crt" inside strongroom console enable --dir /var/lib/strongroom-b --certificate /tmp/b.crt --certificate-key /tmp/b.key
}

restored_service() { # which is not enabled, as on a new machine
    local home=/var/lib/strongroom-b
    inside systemctl stop strongroom@b && inside systemctl disable strongroom@b &&
        inside find $home -mindepth 1 -delete || return
    inside strongroom restore --dir $home --repository "/mnt/b backups" --ceremony /media/b/roots --ceremony-passphrase-file /media/b/secret \
        --as alice --as bob --as-password-file /media/b/secret --as-password-file /media/b/secret <<<"$secret" &&
        inside systemctl is-enabled strongroom@b &&
        inside systemctl is-active strongroom@b && closed $home sr-servers-b /media/b/secret
}

ended() { none_runs /usr/lib/strongroom/ inside; }

put "$made"
check "installing.md: a cluster is created" create
first=$(hsms)
check "installing.md: the service starts" start
check "installing.md: the service unseals HSMs" credential
check "a passphrase that systemd can't decrypt leaves the HSM sealed, and status says why" undecryptable
check "a restart or a reload applies changed units" changed_units
check "status names an HSM that lacks a changed limit, until it has a new process" changed_limit
check "a second HSM joins" second_hsm
second=$(hsms | grep -v "$first")
check "the service starts with the machine, and one HSM that refuses the passphrase does not delay the other" eval 'reboot_it && eventually sign && one_refuses'
check "one HSM that can't start does no harm to the other" broken
check "logs shows the supervisor's messages" says "supervisor $(property MainPID) .*started" strongroom logs --lines 10000
check "backups are written where the caller wants them" backups
check "init hands the deployment to its service, and its backups arrive" init_hands_over
check "after a new installation, the servers' user can read no secret" closed /var/lib/strongroom-b sr-servers-b /media/b/secret
check "the servers can create no links" makes_no_links
check "a certificate that the service can't read is refused" hidden_certificate
check "a restore hands the deployment to its service" restored_service
inside systemctl disable --now strongroom@b || true
inside strongroom stop --dir /var/lib/strongroom-b || true
check "commands leave starting to the service" by_hand
check "the service takes over what was started by hand" taken_over
check "doctor warns if the servers run as the HSMs' user" one_user
check "new units take over while the HSMs continue" new_units
check "after an upgrade, the servers' user can read no secret" closed $dir sr-servers /media/vault/secret /run/strongroom.secrets/strongroom/passphrase
check "removal ends the HSMs" eval 'inside apt-get remove -y strongroom && ended'
check "reinstallation finds the keys" eval 'inside bash -c "apt-get install -y /srv/packages/strongroom*.deb" && inside systemctl enable --now strongroom && eventually sign'
check "purging keeps the keys" eval 'inside apt-get purge -y strongroom && ended && inside test -s $dir/strongroom.json'
rm -rf "$scratch"
finish
