# A seed with HSM users is refused before any change, unless the PIN names a crypto user.
$ cat > seed.json
< {"keys": [{"id": "signer", "colour": "red"}]}
$ strongroom kms seed seed.json
2> unknown member "colour"
[exit 1]
$ cat > seed.json
< {"keys": [{"id": "signer"}], "hsm": {"users": [{"name": "seeded", "password": "password1"}]}}
$ export STRONGROOM_PIN=password1
$ strongroom kms seed seed.json
2> the id 'signer' is not a UUID
2> The section hsm needs STRONGROOM_PIN.
! the KMS has all keys
[exit 1]
$ unset STRONGROOM_PIN
$ strongroom kms seed seed.json
2> The section hsm needs STRONGROOM_PIN.
[exit 1]
