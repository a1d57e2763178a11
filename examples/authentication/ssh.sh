say "SSH: generate the authority's key"
new_key ssh-ca ec
ssh-keygen -i -m PKCS8 -f <(with_hsm openssl pkey -in ssh-ca.key -pubout) >ssh-ca.pub
printf '#!/bin/sh\nprintf "%%s\\n" "$STRONGROOM_PIN"\n' >askpass && chmod +x askpass
certify() { SSH_ASKPASS=$work/askpass SSH_ASKPASS_REQUIRE=force quietly ssh-keygen -D "$STRONGROOM_PKCS11_MODULE" -s ssh-ca.pub "$@"; }

say "SSH: start a server that has a host certificate and trusts only the authority"
ssh-keygen -q -t ed25519 -N '' -f host
certify -h -I "example host" -n 127.0.0.1 -V +52w host.pub
port=$(free_port)
cat >sshd.conf <<END
ListenAddress 127.0.0.1:$port
HostKey $work/host
HostCertificate $work/host-cert.pub
TrustedUserCAKeys $work/ssh-ca.pub
AuthorizedKeysFile none
AuthenticationMethods publickey
ForceCommand echo logged in
PidFile none
UsePAM no
END
[ "$(id -u)" -ne 0 ] || mkdir -p /run/sshd
in_background /usr/sbin/sshd -D -f "$work/sshd.conf" -E "$work/sshd.log"
eventually grep "Server listening" sshd.log
echo "@cert-authority * $(cat ssh-ca.pub)" >known_hosts
log_in() { ssh -F none -n -p "$port" -i laptop -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=yes -o UserKnownHostsFile=known_hosts 127.0.0.1; }

say "SSH: a key logs in only while its certificate of one hour is valid"
ssh-keygen -q -t ed25519 -N '' -f laptop
refused "Permission denied" log_in
certify -I alice@example.test -n "$(id -un)" -V -1m:+1h laptop.pub
shows "logged in" log_in
certify -I alice@example.test -n "$(id -un)" -V -2h:-1h laptop.pub
refused "Permission denied" log_in
shows "Certificate invalid: expired" cat sshd.log
