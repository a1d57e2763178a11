$ strongroom vault token list
2> does not serve Vault's clients yet.
[exit 1]
$ strongroom vault enable --port 2226
2> 2226 is the endpoint's.
[exit 1]
$ until strongroom vault enable --port 18200
ok Vault's clients reach the KMS at https://$ADDRESS:18200; $STRONGROOM_DIR/client/endpoint-ca.crt certifies it
strongroom vault token create APP_HOST --user APP_USER --dir $STRONGROOM_DIR
$ export VAULT=https://$ADDRESS:18200/v1

$ kms CreateKey
"KeyId": "{KEY}"
$ strongroom vault secret create 1 --mount transit --kms-key $KEY
2> Vault's own mounts
[exit 1]
$ strongroom vault secret create 1 --mount mariadb --kms-key $KEY
ok programs read it at /v1/mariadb/data/1
2> Back up the KMS before a program uses the secret

# If the KMS refuses to generate the data key, there is no secret.
$ kms CreateKey '{"KeySpec": "ECC_NIST_P256", "KeyUsage": "SIGN_VERIFY"}'
"KeyId": "{SIGNING_KEY}"
$ strongroom vault secret create 1 --mount late --kms-key $SIGNING_KEY
2> The secret late/1 was not created, because it got no data key. The KMS refused
[exit 1]
$ strongroom vault secret list
! late/1
$ strongroom vault secret create 1 --mount late --kms-key $KEY
$ strongroom vault secret list
late/1 $KEY not read yet
$ strongroom vault secret show late/1
secret late/1 key $KEY state not read yet

# Until its first read, a secret can get another KMS key. Its former data key is kept.
$ kms CreateKey
"KeyId": "{OTHER_KEY}"
$ strongroom vault secret create 1 --mount late --kms-key $OTHER_KEY
$ strongroom vault secret list
retired/replaced-… $KEY retired
late/1 $OTHER_KEY not read yet
$ strongroom vault secret rename 1 --mount late --new-mount retired --new-id late

$ strongroom vault token create db1 --user admin --account 999999999999
2> There is no account 999999999999.
[exit 1]
$ strongroom vault token create db1 --user admin
{TOKEN}
$ strongroom vault token create db1 --user shop
2> There is a token db1 already.
[exit 1]
$ strongroom vault token create db2 --user shop --json
"token": "{TOKEN_OF_SHOP}"
$ strongroom vault token list
token user created
db1 admin
db2 shop
$ strongroom vault secret list
secret key state
mariadb/1 $KEY not read yet
$ strongroom vault token list --json
"token": "db1", "user": "admin", "created":
! $TOKEN
! mariadb/1
$ strongroom vault token show db1
token db1 user admin
! $TOKEN
$ strongroom vault secret list
mariadb/1 $KEY not read yet
! admin

# A token has the permissions of its user.
$ vault $VAULT/mariadb/data/1 $TOKEN_OF_SHOP
2> 403
[exit 1]
$ until vault $VAULT/mariadb/data/1 $TOKEN
"data":"{SECRET}"
$ strongroom vault secret create 1 --mount mariadb --kms-key $SIGNING_KEY
2> The secret mariadb/1 already exists.
[exit 1]
$ strongroom vault secret create 1 --mount mariadb --kms-key $KEY
$ vault $VAULT/mariadb/data/1 $TOKEN
"data":"$SECRET"

$ strongroom vault secret rename 1 --mount mariadb
2> Nothing would change
[exit 1]
$ strongroom vault secret rename 1 --mount mariadb --new-id 2 --machine other
2> Add --machine with one of these: {SECRETS_MACHINE}.
[exit 1]
$ strongroom vault secret rename 1 --mount mariadb --new-mount billing --new-id 2 --machine $SECRETS_MACHINE
2> Give the new path to the programs
ok programs read it at /v1/billing/data/2
! cancel-key-deletion
$ until vault $VAULT/billing/data/2 $TOKEN
"data":"$SECRET"
$ strongroom vault secret list --json
"secret": "billing/2", "key": "…$KEY", "state": "in use"
! mariadb/1
$ strongroom vault secret rename 2 --mount billing --new-mount retired
2> The secret is retired
! cancel-key-deletion
$ strongroom vault secret list
retired/2 …$KEY retired
$ strongroom vault secret rename 2 --mount retired --new-id 3
ok programs read it at /v1/retired/data/3
! cancel-key-deletion
$ strongroom vault secret rename 3 --mount retired --new-mount billing --new-id 2
2> Give the new path to the programs
2> cancel-key-deletion

$ strongroom vault token create db3 --user admin --account $ACCOUNT
{TOKEN}
$ until vault $VAULT/billing/data/2 $TOKEN
$ strongroom vault token delete db3
ok the token db3 is refused
$ until vault $VAULT/billing/data/2 $TOKEN
2> 403
[exit 1]
$ strongroom vault token delete db3
2> There is no token db3.
[exit 1]
$ strongroom vault token list
db2 shop
! db3

$ strongroom iam user create former-reader
$ strongroom vault token create db4 --user former-reader
$ strongroom iam user delete former-reader
$ strongroom vault token list
db4 deleted
$ strongroom vault token delete db4

# An alias can get another key, so the list names the key that has encrypted the data key.
$ kms CreateAlias '{"AliasName": "alias/vault-secrets", "TargetKeyId": "$OTHER_KEY"}'
$ strongroom vault secret create 1 --mount aliased --kms-key alias/vault-secrets
$ strongroom vault token create db5 --user admin --account $ACCOUNT
{TOKEN}
$ until vault $VAULT/aliased/data/1 $TOKEN
$ until strongroom vault secret list
aliased/1 $OTHER_KEY in use
$ strongroom vault token delete db5
