$ strongroom kmip enable --port 2226
2> 2226 is the endpoint's.
[exit 1]
$ kms CreateKey '{"KeySpec": "HMAC_256", "KeyUsage": "GENERATE_VERIFY_MAC"}'
"KeyId": "{MAC_KEY}"
$ strongroom kmip enable --kms-key $MAC_KEY
2> KMIP needs an enabled symmetric key
[exit 1]
$ strongroom kmip enable --port 15696
ok KMIP is served at $ADDRESS:15696; the objects of new scopes are encrypted under alias/kmip
iam user create … database
kmip client create … --user database

$ strongroom kmip client create --user mysql
2> There is no IAM user mysql.
[exit 1]
$ strongroom iam user create mysql
$ strongroom kmip client create db1 --user mysql --days 3651
2> --days is a number from 1 to 3650.
[exit 1]
$ strongroom kmip client create db1 --user mysql --days 30 --for percona-mysql --out db1
ok the client db1 has the scope mysql
"server_port": "15696"
2> The policies of the user mysql do not allow KMIP in the scope mysql.
2> --policy-file {POLICY}
$ openssl x509 -in db1/client.crt -checkend 2500000 && ! openssl x509 -in db1/client.crt -checkend 2700000
$ strongroom iam policy create kmip --user mysql --policy-file $POLICY
$ strongroom kmip client create --user mysql
ok the client mysql has the scope mysql
$ strongroom kmip client revoke mysql
ok the client mysql is revoked
$ strongroom kmip client create db1 --user mysql --out elsewhere
2> The KMIP client db1 already exists.
[exit 1]
$ strongroom kmip client renew db1 --out db1
2> is in use, and is not overwritten.
[exit 1]
$ strongroom kmip client renew db1 --out renewed
revoke the older one
--fingerprint {OLDER}
! do not allow KMIP
$ strongroom kmip client list
db1 mysql mysql
db1 mysql mysql
$ strongroom kmip client show db1
name db1 user mysql
name db1 user mysql
$ strongroom kmip client revoke db1 --fingerprint $OLDER
ok this certificate of the client db1 is revoked
$ strongroom kmip client list
db1 mysql mysql
! $OLDER

# A renewal continues in yesterday's folder only while that waits for its registration. The refusal names the folder.
$ today=$(date -u +%F); for days in -1 +0 +1; do mkdir kmip-db1-$(date -u -d "$today $days day" +%F) || exit; done
$ for folder in kmip-db1-*; do touch $folder/.unregistered && echo other > $folder/ca.crt || exit; done
$ strongroom kmip client renew db1
2> {PENDING_CA} contains another CA
[exit 1]
$ expr $PENDING_CA '<' $PWD/kmip-db1-$(date -u +%F)/ca.crt
$ rm kmip-db1-*/.unregistered
$ strongroom kmip client renew db1
2> {NEW_CA} contains another CA
[exit 1]
$ expr $NEW_CA '>' $PENDING_CA

$ kms CreateKey
"KeyId": "{KEY}"
$ openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db2 -keyout own.key -out own.crt
$ strongroom kmip client create db2 --user mysql --scope archive --kms-key $KEY --client-cert own.crt --json
"name": "db2", "user": "mysql", "scope": "archive"
"host": "$ADDRESS", "port": 15696, "folder": "$PWD/kmip-db2"
own.crt
$ strongroom kmip client renew db2 --client-cert own.crt
2> already has this certificate
[exit 1]
$ strongroom kmip client renew db3
2> There is no KMIP client db3.
[exit 1]

$ strongroom kmip object create master --client db1
{ID}
$ strongroom kmip object create old --client db2 --json
"id": "{OLD}"
$ strongroom kmip scope list
archive 1 1 $KEY
$ strongroom kmip object list --scope mysql
$ID mysql master SymmetricKey AES
! $OLD
$ strongroom kmip object show $ID
id $ID scope mysql names master
! $OLD
$ strongroom kmip scope show archive
name archive clients 1

# The server is both the source and the target of a migration. Each side has its own options.
$ export FROM="--from $ADDRESS:15696 --from-client renewed"
$ strongroom migrate kmip $FROM --from-name other.test --to $ADDRESS:15696 --to-client missing --dry-run
2> The connection to $ADDRESS:15696 has failed
2> client.pem in renewed.
[exit 1]
$ until strongroom migrate kmip $FROM --to $ADDRESS:15696 --to-client missing --dry-run
2> client.pem in missing.
[exit 1]
$ strongroom migrate kmip --from $ADDRESS:15696/source --from-client renewed --to $ADDRESS:15696 --to-client renewed --dry-run
2> '$ADDRESS:15696/source' does not have the form HOST:PORT.
[exit 1]
$ strongroom migrate kmip $FROM --to $ADDRESS:15696/path --to-client renewed --dry-run
2> '$ADDRESS:15696/path' does not have the form HOST:PORT.
[exit 1]

$ strongroom kmip object rename $ID --scope archive one
2> NotFoundException
[exit 1]
$ strongroom kmip object rename $ID one two
has these names: one, two
$ strongroom kmip object revoke $OLD
of the scope archive is Deactivated.
$ strongroom kmip object revoke $ID --compromised
of the scope mysql is Compromised.
$ strongroom kmip object delete $ID
2> The KMS refused
[exit 1]
$ strongroom kmip object delete $ID --force
$ strongroom kmip object list --destroyed
$ID
! $OLD

$ strongroom kmip object restore $ID
with the state Compromised
! --activate
! was compromised
$ strongroom kmip object restore $ID --activate
with the state Active
2> The object was compromised
$ strongroom kmip object restore $ID --activate
! was compromised

# Credentials that are not for this deployment never make their user the administrator.
$ export AWS_PROFILE=auditor
$ strongroom kmip scope list
2> AWS_PROFILE is set, but does not name an access key of this deployment.
2> . $STRONGROOM_DIR/env
[exit 1]
$ strongroom kms access show $KEY
2> AWS_PROFILE is set
[exit 1]
$ unset AWS_PROFILE

$ strongroom kmip scope set mysql --kms-key $KEY
$ strongroom kmip scope list
mysql 1 1 $KEY arn
$ strongroom kmip client revoke db2
ok the client db2 is revoked
$ strongroom app show mysql
KMIP client db1 active
$ strongroom app revoke mysql
ok revoked the KMIP client db1
$ strongroom kmip client list
! db1
! db2
$ strongroom kmip disable
ok all machines stop serving KMIP
$ strongroom kmip client create db4 --user mysql
2> does not serve KMIP yet.
[exit 1]
