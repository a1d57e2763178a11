# The machine b runs no member of etcd. The simulated etcd does not check its certificate.
$ cp -r $KIT/. .
$ openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=b -keyout etcd.key -out etcd.crt
$ machine a
$ sed -i "s/\"local\"/\"$MACHINE_ADDRESS\"/g" answers.json
$ strongroom init --answers answers.json --store etcd --machine a --host-name kms.test
$ strongroom cluster list
{OWN} ACTIVE NON_FIPS
$ export ENROLL="--cluster $OWN --zone d --etcd-endpoints $MACHINE_ADDRESS:2379 --etcd-ca etcd.crt --etcd-cert etcd.crt --etcd-key etcd.key"
$ strongroom hsm enroll $ENROLL --with-servers
2> already has servers.
[exit 1]
$ strongroom store move --machine z
2> --machine z (earlier: a)
[exit 1]

$ machine b
$ export NEW=hsm-bbbbbbbbbbb NEW_ADDRESS=$MACHINE_ADDRESS
$ strongroom hsm enroll $ENROLL
2> --address is missing
[exit 1]
$ strongroom hsm enroll $ENROLL --address $NEW_ADDRESS --machine-fips-module
2> This machine has no FIPS provider.
[exit 1]
$ strongroom hsm enroll $ENROLL --address $NEW_ADDRESS --machine-fips-module --fips-module fips.so --fips-config fips.cnf
2> Give either --machine-fips-module or --fips-module.
[exit 1]

# The HSM's program gets this option, and refuses it without --fips-module.
$ strongroom hsm enroll $ENROLL --address $NEW_ADDRESS --fips-config fips.cnf
2> No HSM was made
[exit 1]
$ strongroom hsm enroll $ENROLL --address $NEW_ADDRESS --hsm $NEW
ok $NEW runs and applies to $OWN: $NEW.application
$ strongroom cluster list
CREATE_IN_PROGRESS
$NEW has not joined its cluster yet.
status --dir $PWD/b

# A repeated command continues with the same HSM, but only with the same choices.
$ strongroom hsm enroll --cluster $OWN --root-of-trust passphrase
2> $NEW already exists, and its root of trust is file.
[exit 1]
$ strongroom hsm enroll --cluster $OWN --zone c
2> --zone c (earlier: d)
2> cluster delete
[exit 1]
$ strongroom hsm enroll --cluster $OWN --fips-module fips.so --fips-config fips.cnf
2> $NEW already exists without this FIPS provider.
[exit 1]
$ strongroom hsm enroll --cluster $OWN --out $PWD/request
hsm admit --dir "${STRONGROOM_DIR:-$PWD/b}" request --sha256
$ strongroom hsm enroll --cluster $OWN --out request
ok $NEW runs and applies to $OWN: request
hsm admit … request --sha256 {APPLIED} --as admin

$ machine a
$ strongroom hsm admit request --sha256 00 $ADMINS
2> it has another SHA-256.
2> Copy it again
[exit 1]
$ strongroom hsm admit request --sha256 $APPLIED --no-wait $ADMINS
2> --no-wait is only for a machine that joins with its servers.
[exit 1]
$ strongroom hsm admit request --sha256 $APPLIED
2> $NEW is not admitted
2> Repeat the command with --as admin.
[exit 1]
$ strongroom hsm admit request --sha256 $APPLIED $ADMIN
! Repeat the command with --as admin.
[exit 1]
$ strongroom hsm admit request --sha256 $APPLIED --wait $ADMINS
2> --wait is for a request that other admins approve.
[exit 1]
$ echo 'the passphrase of the CAs' > phrase && cp -r safe locked
$ openssl pkcs8 -topk8 -iter 1000 -in safe/owner-root.key -passout file:phrase -out locked/owner-root.key
$ export LOCKED="--ceremony locked --ceremony-passphrase-file phrase"

# The request of an earlier release does not name the folder on its machine. servers.request below does.
$ sed 's/"directory": *"[^"]*"/"directory":null/' request > earlier && sha256sum earlier
{EARLIER_SUM} earlier
$ strongroom hsm admit earlier --sha256 $EARLIER_SUM $LOCKED $ADMINS
ok $NEW, which will serve on $NEW_ADDRESS, is admitted to $OWN: $NEW.admission
hsm join --dir "${STRONGROOM_DIR:-$PWD/a}" $NEW.admission --sha256 {ADMITTED}
$ strongroom hsm join $NEW.admission --sha256 $ADMITTED
2> is for $NEW, which is not in $PWD/a.
[exit 1]

$ machine b
$ strongroom hsm join $NEW.admission --sha256 $ADMITTED
ok $NEW has joined $OWN; it serves on $NEW_ADDRESS in zone d
. $PWD/b/env
$ test -s b/env
$ until strongroom cluster list
$OWN ACTIVE NON_FIPS
$ machine a
$ until strongroom hsm list
$NEW d $NEW_ADDRESS ACTIVE

# A script that inherits a terminal gets only a warning. The missing file then prevents the removal.
$ strongroom hsm delete $NEW --as-password-file missing
? no
2> Warning: $NEW is on another machine
2> missing can't be read
! Remove it as lost?
[exit 1]
$ strongroom hsm delete $NEW
?
2> Nothing was removed.
[exit 1]
$ strongroom hsm delete $NEW
? ye
2> Nothing was removed.
[exit 1]
$ strongroom hsm delete $NEW
? maybe
2> Nothing was removed.
[exit 1]
$ strongroom hsm delete $NEW
? no
2> $NEW is on another machine, so its keys would stay on its disk.
2> Remove it as lost?
2> Nothing was removed.
[exit 1]

# After a yes, the command goes on to the admins' credentials.
$ strongroom hsm delete $NEW --as-signature-file nonsense
? yes
2> nonsense is not USER=FILE
[exit 1]

$ machine b
$ strongroom hsm leave hsm-zzzzzzzzzzz
2> has no HSM hsm-zzzzzzzzzzz.
[exit 1]
$ strongroom hsm leave $NEW --out missing/receipt
2> so $NEW keeps its keys.
[exit 1]
$ strongroom hsm leave $NEW
ok $NEW has destroyed its keys: $NEW.receipt
hsm delete … $NEW --receipt $NEW.receipt
cluster delete --dir $PWD/b $OWN
$ strongroom hsm leave $NEW --out $PWD/second.receipt
hsm delete --dir "${STRONGROOM_DIR:-$PWD/b}" $NEW --receipt second.receipt
$ cmp $NEW.receipt second.receipt

$ machine a
$ strongroom hsm delete hsm-zzzzzzzzzzz $ADMINS
2> $OWN has no HSM hsm-zzzzzzzzzzz.
[exit 1]
$ strongroom hsm delete $NEW --receipt $NEW.receipt --wait $ADMINS
2> --wait is for a request that other admins approve.
[exit 1]
$ strongroom hsm delete $NEW --receipt $NEW.receipt $ADMINS
ok $NEW has destroyed its keys and is removed
with a new cluster key.
! may still have the old keys
! would stay on its disk
$ strongroom hsm list
! $NEW

# A machine that also brings its servers needs a request, and its approval certifies the HSM.
$ machine c
$ strongroom hsm enroll $ENROLL --address $MACHINE_ADDRESS --with-servers --out servers.request
ok {THIRD} runs and applies
servers.request --sha256 {APPLIED}
! --as admin
$ machine a
$ strongroom hsm admit servers.request --sha256 $APPLIED --ceremony safe --no-wait
2> --ceremony is not for a machine that joins with its servers.
[exit 1]
$ strongroom hsm admit servers.request --sha256 $APPLIED --wait --no-wait
2> --wait is not for a machine that joins with its servers.
[exit 1]
$ strongroom hsm admit servers.request --sha256 $APPLIED --no-wait
2> (code {CODE})
[exit 1]
$ mkdir sent
$ strongroom hsm admit servers.request --sha256 $APPLIED $LOCKED --out sent/answer $ADMINS
is admitted to $OWN: sent/answer
hsm join --dir $PWD/c answer --sha256 {ADMITTED}
$ sha256sum sent/answer
$ADMITTED
$ strongroom hsm certificate renew $LOCKED
has new hardware certificates
