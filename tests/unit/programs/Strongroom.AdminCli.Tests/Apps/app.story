$ export DEPLOYMENT=$STRONGROOM_DIR
$ strongroom app create kmip --out web.bundle $ADMINS
2> Strongroom itself uses the name kmip.
[exit 1]
$ strongroom app create kmsuser --out web.bundle $ADMINS
2> Strongroom itself uses the name kmsuser.
[exit 1]
$ strongroom app create 'Web shop' --out web.bundle $ADMINS
2> can't be an application's name.
[exit 1]
$ strongroom app create shop --out web.bundle $ADMINS
2> There is already a user shop.
[exit 1]
$ strongroom app create web --out web.bundle $ADMINS
ok $PWD/web.bundle has the credentials of web
strongroom connect web.bundle
! only the KMS
! exist already
! The former ones
$ strongroom app create other --out web.bundle $ADMINS
2> web.bundle already exists
[exit 1]
$ stat -c %a web.bundle
600

$ strongroom connect web.bundle
2> is the folder of a deployment.
[exit 1]
$ strongroom connect web.bundle --dir client --client-key key
2> --client-key needs --client-cert.
[exit 1]
$ until strongroom connect web.bundle --dir client
ok $CLUSTER answers, and accepts web. Its HSMs: $HSM_ADDRESS
It accepts the access key.
! this machine's default
. $PWD/client/env

# The application can use the keys with its own name as their alias, and no others.
$ kms CreateKey
"KeyId": "{KEY}"
$ kms CreateAlias '{"AliasName": "alias/web/orders", "TargetKeyId": "$KEY"}'
$ kms CreateKey
"KeyId": "{OTHER_KEY}"
$ . client/env && export STRONGROOM_DIR=$DEPLOYMENT FIRST_PIN=$STRONGROOM_PIN FIRST_KEY=$AWS_ACCESS_KEY_ID
$ kms Encrypt '{"KeyId": "alias/web/orders", "Plaintext": "c2VjcmV0"}'
$ kms Encrypt '{"KeyId": "$OTHER_KEY", "Plaintext": "c2VjcmV0"}'
2> AccessDeniedException
[exit 1]
$ generate-key $FIRST_PIN key-of-web
{HSM_KEY}
$ strongroom app list
web yes yes 1
! admin
$ strongroom app show web $ADMIN
password web active
access key $FIRST_KEY active
$HSM_KEY key-of-web web 0
xx-central-1 $KEY alias/web/orders Enabled
! $OTHER_KEY
! which of the two passwords
! app revoke

# During the overlap, both credentials work. A client does not go back to the older ones.
$ strongroom app rotate web --out second.bundle --overlap 31d $ADMINS
2> --overlap
[exit 1]
$ strongroom app rotate web --out second.bundle --overlap 2h $ADMINS
has the credentials of web. The former ones end at
$ strongroom app rotate web --out too-early.bundle $ADMINS
2> Another rotation would end them at once.
[exit 1]
$ login $FIRST_PIN
$ kms Encrypt '{"KeyId": "alias/web/orders", "Plaintext": "c2VjcmV0"}'
$ strongroom app show web --json $ADMIN
"credential": "former password"
"label": "key-of-web"
"kms_key": "arn:aws:kms:xx-central-1:$ACCOUNT:key/$KEY"
2> not which of the two passwords it has used.
$ strongroom connect second.bundle --dir client
$ strongroom connect web.bundle --dir client
2> this bundle has older ones. Nothing was changed.
[exit 1]
$ strongroom bundle create --out web.bundle
2> web.bundle already exists
[exit 1]
$ strongroom bundle create --out public.bundle
describes $CLUSTER. It has no secret
strongroom connect NAME.bundle --update-from public.bundle
$ grep -ci 'secret\|"pin"' public.bundle
0
[exit 1]
$ strongroom connect second.bundle --dir client --update-from missing.bundle
2> missing.bundle
[exit 1]
$ strongroom connect second.bundle --dir client --client-cert missing.crt
2> missing.crt
[exit 1]
$ strongroom connect second.bundle --dir client --update-from public.bundle
accepts web
! keeps CAs
$ . client/env && export STRONGROOM_DIR=$DEPLOYMENT
$ login $STRONGROOM_PIN

# A failed call with the access key is only a warning, because PKCS#11 works.
$ sed 's/"secret_access_key": "/&wrong/' second.bundle > mistyped.bundle
$ strongroom connect mistyped.bundle --dir mistyped
accepts web
2> but a call with the access key has failed
! It accepts the access key.

# --update-from repairs the bundle's file too.
$ sed "/\"cluster_key\"/s/[0-9a-fA-F]\{64\}/$(printf %064d 0)/" public.bundle > stale.bundle
$ grep -c '0\{64\}' stale.bundle
1
$ strongroom connect stale.bundle --dir repaired --update-from public.bundle
ok $CLUSTER answers. Its HSMs:
! accepts
$ grep '0\{64\}' stale.bundle
[exit 1]
$ (echo && cat $SAFE/owner-root.crt) >> repaired/client/endpoint-ca.crt
$ strongroom connect stale.bundle --dir repaired
2> keeps CAs that the bundle lacks

# A cluster with none of the bundle's HSMs may be a drill, so the client remembers the original endpoint.
$ sed 's/:2223"/:9223"/; s|:2226"|:2226/original"|' public.bundle > original.bundle
$ strongroom connect original.bundle --dir drill --address $HSM_ADDRESS
AWS's clients will use https://$HSM_ADDRESS:2226.
2> original.bundle is unchanged.
$ grep -E '"(endpoint|former_hsms)":' drill/installed.json
:2226/original"
! former_hsms

$ strongroom app revoke web $ADMINS
ok deleted … $FIRST_KEY
ok ended the password and the logins of the crypto-user web
ok no credential of web works any more
app rotate --dir $DEPLOYMENT web --overlap 1s --out web-new.bundle --as admin --as alice
$ login $FIRST_PIN
[exit 1]
$ kms Encrypt '{"KeyId": "alias/web/orders", "Plaintext": "c2VjcmV0"}'
2> UnrecognizedClientException
[exit 1]
$ strongroom connect second.bundle --dir client
2> The bundle is stale: the cluster refuses its password for web.
[exit 1]
$ strongroom app show web $ADMIN
password web revoked
2> `app revoke` ended all credentials of that time.
$ until strongroom trail list --operation AppRevoke --json
"userName":"web"

$ strongroom app delete web $ADMINS
2> Nothing was deleted: web owns 1 of the cluster's keys
[exit 1]
$ until strongroom trail list --operation AppDelete --failures --json
"userName":"web"
$ strongroom app delete web --new-owner web $ADMINS
2> web can't be its own new owner.
[exit 1]
$ strongroom app delete web --new-owner alice $ADMINS
2> there is no crypto-user alice.
[exit 1]
$ strongroom app delete web --new-owner shop $ADMINS
?
2> Nothing was deleted.
[exit 1]
$ strongroom app delete web --new-owner shop $ADMINS
? ye
2> Nothing was deleted.
[exit 1]
$ strongroom app delete web --new-owner shop $ADMINS
? maybe
2> Nothing was deleted.
[exit 1]
$ strongroom app delete web --new-owner shop $ADMINS
? no
These KMS keys stay
$KEY alias/web/orders none
2> Nothing was deleted.
[exit 1]
$ strongroom app delete web --new-owner shop --yes $ADMINS
ok deleted the crypto-user web; shop has got 1
ok deleted the IAM user web
! gets nothing
$ strongroom app show shop $ADMIN
key-of-web shop
$ strongroom app show web $ADMIN
2> There is no application web.
[exit 1]

# An application without a crypto-user needs no admin.
$ strongroom app create batch --kms-only --out batch.bundle
batch can use only the KMS
$ strongroom app create night-job --out night-job.bundle
night-job can use only the KMS
$ strongroom app rotate batch --out batch-2.bundle
batch can use only the KMS
! have the former credentials
$ strongroom app list --json
"application": "batch", "crypto_user": false, "iam_user": true, "access_keys": 2
$ strongroom connect batch.bundle --dir batch --address $ADDRESS
2> batch uses only the KMS
[exit 1]
$ until strongroom connect batch.bundle --dir batch
It accepts the access key.
! answers
$ strongroom connect batch.bundle --dir batch --client-cert client.crt
2> batch uses only the KMS
[exit 1]
$ sed 's/"secret_access_key": "/&wrong/' batch.bundle > mistyped-batch.bundle
$ strongroom connect mistyped-batch.bundle --dir mistyped-batch
2> env is written, but a call to
[exit 1]

# A rotation uses the application's own spelling, and names the file that `init` has written for it.
$ touch $DEPLOYMENT/customer/batch.env
$ strongroom app rotate Batch --out batch-3.bundle --yes
has the credentials of batch.
2> batch.bundle beside it have the former credentials.
$ rm $DEPLOYMENT/customer/batch.env

# `user` changes only the password, and names the rest.
$ strongroom user change-password shop --password-file $PASSWORD $ADMINS
2> The application shop has other credentials, which still work
2> app revoke
2> --dir $DEPLOYMENT shop
