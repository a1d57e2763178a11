$ strongroom iam user create traced
$ strongroom iam user delete nobody-at-all
[exit 1]
$ kms CreateKey
"KeyId": "{KEY}"
$ kms CreateAlias '{"AliasName": "alias/traced", "TargetKeyId": "$KEY"}'
$ kms Encrypt '{"KeyId": "$KEY", "Plaintext": "c2VjcmV0"}'
$ kms DisableKey '{"KeyId": "$KEY"}'
$ kms GenerateDataKey '{"KeyId": "alias/traced", "NumberOfBytes": 32}'
[exit 1]
$ until strongroom trail list --kms-key alias/traced
user/admin CreateKey …$KEY ok
Encrypt …$KEY ok {REQUEST} alias/traced
GenerateDataKey …$KEY DisabledException
! CreateUser
$ strongroom trail list --kms-key $KEY --failures
GenerateDataKey
! Encrypt
$ strongroom trail list --kms-key $KEY --result ok --lines 1 --since 1h
DisableKey
! Encrypt
! GenerateDataKey
2> Only the newest 1 matching calls are shown.
[exit 2]
$ strongroom trail list --lines 0
2> --lines must be at least 1.
[exit 1]
$ strongroom trail list --request-id $REQUEST --json
"eventName":"Encrypt"
! DisableKey
$ strongroom trail list --request-id $REQUEST --user admin
Encrypt …$KEY ok $REQUEST alias/traced
! No call
$ strongroom trail list --kms-key $KEY --user traced
! Encrypt
$ strongroom trail list --kms-key $KEY --until 2020-01-01
! Encrypt
! No call in the trail names
$ strongroom trail list --kms-key $KEY --since 2099-01-01
! Encrypt
$ strongroom trail list --operation Encrpyt
2> Did you mean Encrypt?
$ strongroom trail list --operation encrypt --until 2020-01-01
! No call has the operation
$ strongroom trail list --kms-key 0123456789abcdef
2> No call in the trail names the key 0123456789abcdef.
$ strongroom trail list --since 1h --until 2020-01-01
2> The period is empty
[exit 1]
$ strongroom trail list --since soon
2> --since: soon is not a time.
[exit 1]
$ strongroom trail list --dir nowhere
2> has no deployment.
[exit 1]

# Commands are logged too. A failed one is logged without its options.
$ until strongroom trail list --operation create-user --json
"userName":"traced"
strongroom iam user create traced
! No call has the operation
$ until strongroom trail list --operation DeleteUser --failures --json
CommandFailed
! iam user delete nobody-at-all
$ strongroom iam access-key create --user traced --account $ACCOUNT --json
"access_key_id": "{TRACED_KEY}", "secret_access_key": "{TRACED_SECRET}"
$ until strongroom trail list --operation CreateAccessKey --json
"accessKeyId":"$TRACED_KEY"
! $TRACED_SECRET
$ until strongroom trail list --operation CreateAccessKey --json
"recipientAccountId":"$ACCOUNT"
$ strongroom iam access-key delete $TRACED_KEY

$ until strongroom trail verify --json
"intact": true
"anchored": true
"heads": [ {
$ strongroom trail verify
calls of … in $STRONGROOM_DIR/trail are as they were written
$ strongroom trail verify --since soon
2> --since: soon is not a time.
[exit 1]
$ strongroom trail verify --dir nowhere
2> has no deployment.
[exit 1]
$ strongroom trail verify --keep-log-days 0
2> --keep-log-days must be from 1 to 36500.
[exit 1]
$ strongroom trail verify --keep-log-days 36501
2> --keep-log-days must be from 1 to 36500.
[exit 1]
$ strongroom trail verify --head head.json
2> --folder must name a folder with a trail.
[exit 1]
$ strongroom trail verify --root $SAFE/owner-root.crt
2> --folder must name a folder with a trail.
[exit 1]
$ strongroom trail verify --folder $SAFE --root $SAFE/owner-root.crt
2> --folder must name a folder with a trail.
[exit 1]
$ cp -r $STRONGROOM_DIR/trail copy
$ strongroom trail verify --folder copy
2> --folder needs --root
[exit 1]
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt --json
"intact": true
"anchored": false
"sequence": {SEQUENCE}
"chain": "{CHAIN}"
$ cat > head.json
< {"cluster": "", "hsm": "", "reboot": 0, "sequence": $SEQUENCE, "time": 0, "chain": "$CHAIN", "signature": ""}
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt --head head.json --keep-log-days 1
in $PWD/copy are as they were written
! would look the same
$ cat > head.json
< {"cluster": "", "hsm": "", "reboot": 0, "sequence": 999999, "time": 0, "signature": "",
<  "chain": "1111111111111111111111111111111111111111111111111111111111111111"}
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt --head head.json
2> was shortened: the cluster knows 999999 marks
[exit 1]
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt --keep-log-days 36500
2> would look the same, because no --head was given.
$ strongroom trail verify --folder copy --root $SAFE/zoe.key
2> zoe.key has no certificate.
[exit 1]
$ cat > broken.crt
< -----BEGIN CERTIFICATE-----
< AAAA
< -----END CERTIFICATE-----
$ strongroom trail verify --folder copy --root broken.crt --head head.json
2> Cannot read broken.crt
[exit 1]
$ echo '{}' > head.json
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt --head head.json
2> Cannot read head.json
[exit 1]
$ sed -i s/eventName/eventNane/ copy/*.jsonl
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt
2> The trail is not intact
[exit 1]
$ strongroom trail verify --folder copy --root $SAFE/owner-root.crt --json
"intact": false
[exit 1]

# An alias stands for all keys that it has named.
$ strongroom trail list --kms-key alias/traced
! has named several keys
! was not found
$ strongroom trail list --kms-key alias/never-traced
2> The key of alias/never-traced was not found
! No call in the trail names
[exit 2]
$ strongroom trail list --kms-key traced --since 1h
! A key is found only by at least
$ kms CreateKey
"KeyId": "{NEXT}"
$ kms UpdateAlias '{"AliasName": "alias/traced", "TargetKeyId": "$NEXT"}'
$ until strongroom trail list --kms-key alias/traced
2> alias/traced has named several keys. The calls of all of them are shown: …$KEY
DisableKey
UpdateAlias
$ strongroom trail follow --dir nowhere
2> There are no calls in
[exit 1]
$ strongroom trail list --kms-key 0123
2> A key is found only by at least
[exit 2]
$ strongroom trail list --kms-key $KEY
time caller operation key result request alias assumed by
CreateKey …$KEY ok
! A key is found only by at least
$ strongroom trail list --kms-key 01234567-89a
! A key is found only by at least
$ strongroom trail list --kms-key 01234567-89
2> A key is found only by at least 12 characters
[exit 2]
