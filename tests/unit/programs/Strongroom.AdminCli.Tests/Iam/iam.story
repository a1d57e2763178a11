$ cat > list.json
< {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "kms:ListKeys", "Resource": "*"}]}
$ strongroom iam user create reader --path /team/
ok created the user reader
$ strongroom iam user create reader
2> reader
[exit 1]
$ strongroom iam access-key create --user reader --json
"user": "reader", "access_key_id": "{AWS_ACCESS_KEY_ID}", "secret_access_key": "{AWS_SECRET_ACCESS_KEY}"
$ export KEY=$AWS_ACCESS_KEY_ID AWS_ENDPOINT_URL=https://$ADDRESS:2226
$ kms ListKeys
2> AccessDeniedException
[exit 1]

# A change is effective when the command returns.
$ strongroom iam policy create listing --policy-file list.json
2> Name one user, role or group
[exit 1]
$ strongroom iam policy create listing --user reader --group readers --policy-file list.json
2> Name one user, role or group
[exit 1]
$ strongroom iam policy create listing --user reader --policy-file list.json
ok reader has the policy listing
$ kms ListKeys
$ strongroom iam user list
reader $ACCOUNT 1 listing
$ strongroom iam user list --json
"account": "$ACCOUNT", "user": "reader", "arn": "arn:aws:iam::$ACCOUNT:user/team/reader"
"access_keys": [ "$KEY" ], "policies": [ "listing" ]
$ strongroom iam user show READER
user reader
access keys $KEY policies listing
! admin
$ strongroom iam access-key show $KEY
user reader access key id $KEY
$ strongroom iam access-key disable $KEY
ok disabled $KEY
$ strongroom iam access-key list
$KEY reader $ACCOUNT … disabled
$ kms ListKeys
2> UnrecognizedClientException
[exit 1]
$ strongroom iam access-key list --json
"access_key_id": "$KEY", "created": … "status": "Inactive"
$ strongroom iam access-key enable $KEY
ok enabled $KEY
$ strongroom iam access-key list --json
"user": "reader", "access_key_id": "$KEY", "created": … "status": "Active"
$ kms ListKeys
$ strongroom iam policy delete listing --user reader
$ kms ListKeys
[exit 1]

$ strongroom iam group create readers
ok created the group readers
$ strongroom iam policy create listing --group readers --policy-file list.json
ok readers has the policy listing
$ strongroom iam group add readers --user reader
ok reader is in the group readers
$ kms ListKeys
$ strongroom iam group list
readers $ACCOUNT reader listing
$ strongroom iam group show readers
group readers account $ACCOUNT users reader
$ strongroom iam group remove readers --user reader
ok reader is not in the group readers
$ kms ListKeys
[exit 1]

$ cat > trust.json
< {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:aws:iam::$ACCOUNT:user/team/reader"}}]}
$ cat > web.json
< {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity",
<   "Principal": {"Federated": "arn:aws:iam::$ACCOUNT:oidc-provider/ci.test"}, "Condition": {"StringEquals": {"ci.test:sub": "job"}}}]}
$ strongroom iam role create lister --trust-policy-file trust.json --path /team/ --longest-session 7200
ok created the role arn:aws:iam::$ACCOUNT:role/team/lister
$ strongroom iam policy create listing --iam-role lister --policy-file list.json
$ strongroom iam role list
role/team/lister 7200 s listing
$ strongroom iam policy list
listing role lister $ACCOUNT
listing group readers $ACCOUNT
$ strongroom iam policy list --json
"name": "listing", "document": "{…ListKeys…", "role": "lister"
"group": "readers"
$ strongroom iam policy show listing
document {…ListKeys
role lister
group readers
$ strongroom iam role show arn:aws:iam::$ACCOUNT:role/team/lister
role lister
$ strongroom iam role show lister
role lister
longest session 7200
$ strongroom iam role set lister
2> Nothing would change
[exit 1]
$ strongroom iam role set lister --trust-policy-file web.json
2> oidc-provider/ci.test, which is not registered.
$ strongroom iam role list --json
"longest_session": 7200, "trust": "…WithWebIdentity…", "policies": [ "listing" ]
$ strongroom iam role set lister --longest-session 4000
ok changed the role arn:aws:iam::$ACCOUNT:role/team/lister
$ strongroom iam role list --json
"longest_session": 4000, "trust": "…WithWebIdentity…"

# With stored keys, nothing connects to the issuer. The key is that of RFC 7517, A.1.
$ cat > keys.json
< {"keys": [{"kty": "EC", "crv": "P-256", "kid": "1", "x": "MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4", "y": "4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM"}]}
$ strongroom iam oidc-provider create https://ci.test --audience one --keys keys.json --system-cas
2> --system-cas can't be combined with --keys or --ca.
[exit 1]
$ strongroom iam oidc-provider create https://ci.test --audience one --keys missing.json
2> missing.json does not exist.
[exit 1]
$ strongroom iam oidc-provider create https://ci.test --audience one --ca missing.crt --system-cas
2> --system-cas can't be combined with --keys or --ca.
[exit 1]
$ strongroom iam oidc-provider create https://ci.test --audience one --keys keys.json --ca keys.json
2> The CA's file must have valid certificates in PEM.
[exit 1]
$ printf '%262144s' x > longest.json && printf '%262145s' x > long.json
$ strongroom iam oidc-provider create https://ci.test --audience one --keys longest.json
2> The keys are not a JSON Web Key Set
[exit 1]
$ strongroom iam oidc-provider create https://ci.test --audience one --keys long.json
2> long.json has more than 262144 bytes.
[exit 1]
$ strongroom iam oidc-provider create https://ci.test --audience one --audience two --keys keys.json
ok trust policies can name arn:aws:iam::$ACCOUNT:oidc-provider/ci.test
! can't be fetched
$ strongroom iam oidc-provider list
oidc-provider/ci.test one, two stored
$ strongroom iam oidc-provider show https://ci.test
audiences one two keys stored
$ strongroom iam oidc-provider show test
2> There is no provider test.
[exit 1]

# A private key in one of the files does not reach the trail. The second command fails because it has both options.
$ sed 's/"kid"/"d": "hiddenpart", "kid"/' keys.json > private.json
$ strongroom iam oidc-provider create https://ci.test --audience one --keys private.json
2> The key set contains a private key.
[exit 1]
$ cat $SAFE/zoe.key $SAFE/customerCA.crt > both.pem
$ strongroom iam oidc-provider create https://ci.test --audience one --keys keys.json --ca both.pem
[exit 1]
$ until strongroom trail list --operation PutOpenIDConnectProvider --json
BEGIN CERTIFICATE
$ strongroom trail list --operation PutOpenIDConnectProvider --json
! PRIVATE KEY
! hiddenpart
$ strongroom iam oidc-provider delete https://ci.test
ok deleted the provider https://ci.test
$ strongroom iam oidc-provider list
! ci.test

$ strongroom iam enable
The IAM API is on.
users, groups and roles whose policies allow changes through the API
arn:aws:iam::$ACCOUNT:user/admin
$ strongroom iam show --json
"enabled": true, "writers": [
"arn:aws:iam::$ACCOUNT:user/admin"
$ strongroom iam disable
ok the IAM API is off
$ strongroom iam show
The IAM API is off.
$ strongroom iam show --json
"enabled": false
$ strongroom iam session revoke
ok all sessions have ended
! Until all KMS servers

$ strongroom iam account create 444455556666 --json
"account": "444455556666"
$ strongroom iam account list --json
[ "$ACCOUNT", "444455556666" ]
$ strongroom iam access-key create --user reader --account 444455556666
2> reader
[exit 1]
$ strongroom vault token create reading --user reader --account 444455556666
2> reader cannot be found in account 444455556666.
[exit 1]

$ strongroom iam role delete lister
ok deleted the role lister
$ strongroom iam group delete readers
ok deleted the group readers
$ strongroom iam policy list
! listing
$ strongroom iam access-key delete $KEY
ok deleted $KEY
$ kms ListKeys
2> UnrecognizedClientException
[exit 1]
$ strongroom iam user delete reader
ok deleted the user reader
$ strongroom iam user list
! reader
