# Two other regions of the shared KMS are the source and the target.
$ . $STRONGROOM_DIR/env && export AWS_REGION=eu-west-1
$ kms CreateKey
"KeyId": "{KEY}"
$ kms CreateAlias '{"AliasName": "alias/moved", "TargetKeyId": "$KEY"}'
$ strongroom migrate kms
2> OTHER_AWS_ENDPOINT_URL is not set
2> Name the other KMS with OTHER_AWS_ENDPOINT_URL, OTHER_AWS_REGION, OTHER_AWS_ACCESS_KEY_ID and OTHER_AWS_SECRET_ACCESS_KEY.
[exit 1]
$ export OTHER_AWS_REGION=eu-west-1 OTHER_AWS_ENDPOINT_URL=$AWS_ENDPOINT_URL OTHER_AWS_CA_BUNDLE=$AWS_CA_BUNDLE
$ export OTHER_AWS_ACCESS_KEY_ID=$AWS_ACCESS_KEY_ID OTHER_AWS_SECRET_ACCESS_KEY=$AWS_SECRET_ACCESS_KEY
$ strongroom migrate kms
2> name the same KMS and region.
[exit 1]
$ export AWS_REGION=eu-west-2
$ strongroom migrate kms --material missing
2> There is no folder missing.
[exit 1]
$ strongroom migrate kms --reverse --dry-run
2> the migration found no objects.
[exit 2]
$ strongroom migrate kms --dry-run
$KEY
replaced
alias/moved
movable
2> movable: 1
2> Nothing was changed.
! moved:
[exit 2]
$ kms ListAliases
! alias/moved

# A KMS does not export the material of its keys.
$ strongroom migrate kms
$KEY
replaced
alias/moved
moved
2> moved:
2> Do not delete the old keys yet.
! movable
! Nothing was changed.
! You can delete its original
[exit 2]
$ kms ListAliases
alias/moved

$ cat > seed.yaml
< Keys: {Symmetric: {Aes: [{Metadata: {KeyId: 11111111-2222-4333-8444-555555555555}, BackingKeys: [5cdaead27fe7da2de47945d73cd6d79e36494e73802f3cd3869f1d2cb0b5d7a9]}]}}
$ strongroom migrate local-kms seed.yaml --dry-run
key 11111111-2222-4333-8444-555555555555 movable
[exit 2]
$ strongroom migrate local-kms seed.yaml
key 11111111-2222-4333-8444-555555555555 moved
[exit 2]
$ echo 'Alias: []' >> seed.yaml
$ strongroom migrate local-kms seed.yaml
2> Alias in the file would have no effect
[exit 1]
$ strongroom migrate local-kms /dev/zero
2> Cannot read /dev/zero: it is longer than the limit of 4 MiB.
[exit 1]
$ kms Encrypt '{"KeyId": "11111111-2222-4333-8444-555555555555", "Plaintext": "c2VjcmV0"}'

# Files are read before the login at the HSM.
$ unset STRONGROOM_PIN CLOUDHSM_PIN VAULT_ADDR
$ openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass file:$PASSWORD -out closed.key
$ strongroom migrate files closed.key
2> standard input has no line for "Passphrase of closed.key"
[exit 1]
$ strongroom migrate files closed.key missing.key --passphrase-file $PASSWORD
2> There is no file missing.key.
! closed.key
[exit 1]
$ strongroom migrate files closed.key --passphrase-file $PASSWORD
2> STRONGROOM_PIN is not set.
[exit 1]
$ strongroom migrate files /dev/zero
2> Cannot read /dev/zero: it is longer than the limit of 16 MiB.
[exit 1]
$ strongroom migrate files closed.key --extractable --not-extractable
2> contradict each other
[exit 1]
$ strongroom migrate vault
2> VAULT_ADDR is not set.
[exit 1]

# The variables of DIR/env name Strongroom's side.
$ export STRONGROOM_PIN=mover:password STRONGROOM_PKCS11_MODULE=$PWD/own.so
$ strongroom migrate pkcs11 --module $PWD/other.so
2> The migration uses Strongroom's crypto user mover.
2> Cannot load $PWD/own.so as a PKCS#11 module
[exit 1]
$ export VAULT_ADDR=https://$ADDRESS:2226 VAULT_TOKEN=unused
$ strongroom migrate vault
2> Cannot load $PWD/own.so as a PKCS#11 module
! interrupted
[exit 1]
