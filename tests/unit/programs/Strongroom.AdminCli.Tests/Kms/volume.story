$ . $STRONGROOM_DIR/env
$ kms CreateKey
"KeyId": "{KEY}"
$ strongroom volume create small.volume --size 63M --kms-key $KEY
2> A volume must have at least 64 MiB.
[exit 1]
$ strongroom volume create huge.volume --size 15T --kms-key $KEY --kind ext4
2> its disk has only
[exit 1]

$ strongroom volume create first.volume --size 64M --kms-key $KEY --kind ext4
ok {VOLUME} in first.volume
volume mount
first.volume /mnt
! grant
$ head -c 4096 first.volume | tr -d '\000\n '
"id":"$VOLUME"
"kind":"ext4"
$KEY
$ wc -c first.volume
67108864
$ strongroom volume create first.volume --size 64M --kms-key $KEY
2> first.volume already exists.
[exit 1]
$ strongroom volume show first.volume
volume kind KMS key mounted at
$VOLUME ext4 arn:…$KEY -

# A copy has its own id, and may have another KMS key.
$ kms CreateKey
"KeyId": "{OTHER}"
$ strongroom volume copy first.volume copy.volume --kms-key $OTHER
ok {COPY} in copy.volume
! $VOLUME
$ strongroom volume show copy.volume --json
"volume": "$COPY", "kind": "ext4", "kms_key": "arn:…$OTHER", "mounted_at": []
$ rm first.volume copy.volume
$ strongroom volume create second.volume --size 64M --kms-key $KEY --kind LUKS2 --grantee arn:aws:iam::$ACCOUNT:user/shop
in second.volume, grant {GRANT}
$ kms ListGrants '{"KeyId": "$KEY"}'
$GRANT
$ head -c 4096 second.volume | tr -d '\000\n '
"kind":"luks2"

# Neither root nor another user can mount or unmount a file that is not a volume.
$ echo text > plain && mkdir empty
$ strongroom volume mount plain empty
! is mounted at
[exit 1]
$ strongroom volume unmount plain
! is unmounted
[exit 1]
