# A cluster step by step, with an HSM that has a passphrase.
$ cp -r $KIT/safe . && echo 'the passphrase of an HSM' > hsm-input
$ machine a
$ strongroom user list
2> quickstart
[exit 1]
$ strongroom cluster create
2> There are no identity CAs
2> ceremony create
[exit 1]
$ strongroom cluster create --ceremony safe --etcd-ca ca.crt
2> --etcd-ca is for a cluster whose records are in etcd.
[exit 1]
$ strongroom cluster create --ceremony safe --root-of-trust passphrase --zone c --address $MACHINE_ADDRESS
2> is made and waits, sealed, for its passphrase.
2> --cluster {CLUSTER} --ceremony $PWD/safe
[exit 1]
$ strongroom unseal

# A repeated command continues with the same cluster, but only with the same choices.
$ strongroom cluster create --ceremony safe --zone b
2> --zone b (earlier: c)
2> cluster delete --dir $PWD/a $CLUSTER
[exit 1]
$ strongroom cluster create --ceremony safe
ok $CLUSTER is created in {HSM}
Activation code, shown this once: {CODE}
cluster csr show --dir $PWD/a --cluster $CLUSTER --out cluster.csr
2> An earlier run did not finish creating $CLUSTER.
$ strongroom cluster create --ceremony safe --cluster $CLUSTER --zone b
2> To create another cluster, leave out --cluster.
[exit 1]

# A run that is killed before it shows the code leaves its mark. The mark has no effect after the initialization.
$ test ! -e a/hsms/$HSM/creating-cluster
$ touch a/hsms/$HSM/creating-cluster
$ strongroom ceremony create --out other-cas --no-passphrase
$ strongroom cluster create --ceremony other-cas
2> with other identity CAs than those in $PWD/other-cas.
2> cluster delete --dir $PWD/a $CLUSTER
[exit 1]
$ strongroom cluster create --ceremony safe
2> $CLUSTER already exists. Only the run that created it could show its activation code
2> cluster delete --dir $PWD/a $CLUSTER
[exit 1]
$ strongroom cluster list
$CLUSTER UNINITIALIZED NON_FIPS
$HSM $CLUSTER ACTIVE $MACHINE_ADDRESS c
$ strongroom user list
2> cluster csr show
[exit 1]
$ strongroom cluster csr show --json
"csr": "-----BEGIN CERTIFICATE REQUEST-----
$ strongroom cluster certificate export --out exported
$PWD/exported/$CLUSTER…
$ strongroom cluster certificate export --json
"$PWD/cluster-…_ClusterCsr.csr"
$ strongroom cluster csr show --json --out both.csr
"csr":
! wrote
$ test -s both.csr
$ strongroom cluster csr show --out cluster.csr
ok wrote cluster.csr
openssl x509 -req -days 3652 -in cluster.csr -CA
cluster initialize --dir $PWD/a --cluster $CLUSTER --certificate cluster.crt --trust-anchor customerCA.crt
! BEGIN CERTIFICATE REQUEST
$ openssl x509 -req -days 30 -in cluster.csr -CA safe/customerCA.crt -CAkey safe/customerCA.key -out cluster.crt
$ strongroom cluster initialize --certificate cluster.crt --trust-anchor safe/owner-root.crt
2> The HSM refused
[exit 1]
$ strongroom cluster initialize --certificate cluster.crt --trust-anchor safe/customerCA.crt
ok $CLUSTER is initialised
cluster activate --dir $PWD/a --cluster $CLUSTER
$ strongroom cluster create --ceremony safe
2> A development cluster, whose root of trust is a file, can't be created beside the production cluster $CLUSTER.
2> --root-of-trust passphrase
[exit 1]
$ strongroom cluster create --ceremony safe --root-of-trust file
2> can't be created beside the production cluster
[exit 1]
$ strongroom cluster create --ceremony safe --root-of-trust passphrase --address $MACHINE_ADDRESS
2> $MACHINE_ADDRESS is the address of another HSM
! An earlier run
[exit 1]
$ strongroom cluster csr show
2> has no certificate request
2> cluster certificate request --dir $PWD/a --cluster $CLUSTER --out cluster.csr
[exit 1]
$ strongroom cluster activate --password-file $PASSWORD
< a-wrong-code
2> The HSM refused
[exit 1]
$ echo $CODE > code
$ strongroom cluster activate --code-file code --password-file cluster.crt
2> is refused, because it is the first line of a PEM or age file.
[exit 1]
$ strongroom cluster activate --code-file code --password-file $PASSWORD
ok $CLUSTER is active
user create --dir $PWD/a --cluster $CLUSTER app --role crypto-user
. $PWD/a/env
The cluster has only one admin.
$ strongroom cluster list --json --cluster $CLUSTER
"state": "ACTIVE"
$ strongroom setting list $ADMIN
wrap-with-trusted on
auto-join off
approve-rights on
named-approvals on
$ strongroom quorum show
No admin has an approval key.
$ strongroom user create app --password-file $PASSWORD $ADMIN
$ strongroom user change-password app --password-file $PASSWORD --approval needless.token $ADMIN
ok changed the password of the crypto-user app
$ test ! -e needless.token
$ generate-key app:password1 kept
$ strongroom app create batch --kms-only --out batch.bundle
2> has no KMS, so its applications need a crypto-user.
[exit 1]

# The certificate ends in 30 days.
$ strongroom certificate list
$CLUSTER … 29
2> certificate
$ strongroom cluster certificate request --out renewal.csr
ok wrote renewal.csr
openssl x509 -req -in renewal.csr -CA renewedCA.crt
cluster certificate renew --dir $PWD/a --cluster $CLUSTER --certificate cluster.crt --trust-anchor renewedCA.crt
$ openssl x509 -req -days 200 -in renewal.csr -CA safe/customerCA.crt -CAkey safe/customerCA.key -out renewed.crt
$ strongroom cluster certificate renew --certificate renewed.crt --trust-anchor safe/customerCA.crt --wait --approval unused.token
2> --wait is for a request that other admins approve.
[exit 1]
$ strongroom cluster client-ca renew --trust-anchor safe/customerCA.crt --wait --approval unused.token
2> --wait is for a request that other admins approve.
[exit 1]
$ strongroom cluster certificate renew --certificate renewed.crt --trust-anchor safe/customerCA.crt $ADMIN
ok the cluster has its new certificate
$ strongroom certificate list --json
"days_left": 199
"source": "$PWD/a/hsms/$HSM/cluster.crt", "renewal": "…certificate renew
$ strongroom cluster client-ca renew --trust-anchor safe/customerCA.crt $ADMIN
ok the CA is trust anchor {ANCHOR}
$ openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=clients -days 123 -keyout clients.key -out clients.crt
$ strongroom cluster client-ca renew --trust-anchor clients.crt --replace-anchor $ANCHOR $ADMIN
ok the CA is trust anchor
$ strongroom certificate list --json
"days_left": 122
$ mv safe unmounted
$ strongroom ceremony renew
2> that were in $PWD/safe, and are not there now.
[exit 1]
$ mv unmounted safe
$ strongroom ceremony renew
ok the identity CAs in $PWD/safe are renewed
hsm certificate renew --dir $PWD/a --ceremony $PWD/safe
$ cmp -s safe/owner-root.crt $KIT/safe/owner-root.crt
[exit 1]
$ strongroom hsm certificate renew --hsm hsm-abcdefghijk
2> hsm-abcdefghijk
[exit 1]
$ echo 'the passphrase of the CAs' > phrase && cp -r other-cas locked
$ openssl pkcs8 -topk8 -iter 1000 -in other-cas/owner-root.key -passout file:phrase -out locked/owner-root.key
$ strongroom hsm certificate renew --ceremony locked --ceremony-passphrase-file missing
2> $PWD/locked has other identity CAs than $CLUSTER.
2> missing can't be read
[exit 1]
$ strongroom etcd certificate renew
2> runs no etcd for $CLUSTER.
[exit 1]
$ cp a/hsms/$HSM/owner-hardware.crt before.crt
$ strongroom hsm certificate renew --hsm $HSM
ok $HSM has new hardware certificates
$ cmp -s a/hsms/$HSM/owner-hardware.crt before.crt
[exit 1]

$ strongroom cluster key rotate --every 30 --end-logins $ADMIN
2> --end-logins can't be used with --every
[exit 1]
$ strongroom cluster key rotate --every 30 $ADMIN
ok the HSMs replace the key of $CLUSTER every 30 days
! has begun
$ strongroom cluster key rotate $ADMIN
ok epoch 2 has begun
Login tickets of the old key end within 16 minutes.
$ strongroom cluster key rotate --end-logins $ADMIN
ok epoch 3 has begun
All logins have ended.

# After a start of the machine, the HSM is sealed.
$ power-off a
$ strongroom status
not running
[exit 1]
$ machine a
$ until strongroom status
$HSM $CLUSTER sealed
strongroom unseal
[exit 1]
$ strongroom up
$HSM $CLUSTER sealed
strongroom unseal
! every HSM serves
$ strongroom doctor
MiB are free on the disk
2> fault [hsm-sealed] $HSM is sealed
[exit 1]
$ strongroom doctor --json
"fault": true, "code": "hsm-sealed", "severity": "fault", "subject": "$HSM"
[exit 1]
$ strongroom ready
not ready
[exit 1]
$ mv hsm-input passphrase && echo 'another passphrase' > hsm-input
$ strongroom unseal
2> $HSM is still sealed
[exit 1]
$ cp passphrase hsm-input
$ strongroom unseal --require-unsealed
$HSM $CLUSTER active
! No HSM is sealed.
! STILL SEALED
$ strongroom unseal
No HSM is sealed.
$ strongroom app show app $ADMIN
kept app

# With two clusters, an admin logs in to the one that --cluster names.
$ strongroom cluster create --root-of-trust passphrase --ceremony locked --ceremony-passphrase-file phrase
2> is made and waits, sealed
[exit 1]
$ strongroom unseal
$ strongroom cluster create --ceremony locked --ceremony-passphrase-file phrase --json
"cluster": "{SECOND}", "hsm": "hsm-…", "activation_code":
! shown this once
! development cluster
$ strongroom setting list $ADMIN
2> There are several clusters
[exit 1]
$ strongroom setting list --cluster $CLUSTER $ADMIN
wrap-with-trusted
$ strongroom setting list --cluster $SECOND $ADMIN
2> $SECOND is not initialised yet
[exit 1]
$ strongroom cluster delete $SECOND --yes
ok $SECOND is deleted

$ strongroom cluster delete
2> This deletes $CLUSTER for good: users (2), keys (1)
2> The passphrase of $HSM opens its backups
2> Nothing was deleted: there is no terminal
[exit 1]
$ strongroom cluster delete
?
2> To delete it, type $CLUSTER:
2> Nothing was deleted.
[exit 1]
$ strongroom cluster delete
? cluster-
2> Nothing was deleted.
[exit 1]
$ strongroom cluster delete
? $CLUSTER-2
2> Nothing was deleted.
[exit 1]
$ strongroom cluster delete
? $SECOND
2> Nothing was deleted.
[exit 1]
$ strongroom cluster delete
? yes
2> Nothing was deleted.
[exit 1]
$ strongroom cluster delete cluster-abcdefghijk --yes
2> There is no cluster cluster-abcdefghijk
[exit 1]
$ strongroom cluster delete
? $CLUSTER
ok $CLUSTER is deleted
$ strongroom cluster list
! $CLUSTER
$ ls a/hsms
! $HSM
