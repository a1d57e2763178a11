$ strongroom xks key-store list
2> serves no external key stores yet.
[exit 1]
$ strongroom user create xks --password-file $PASSWORD $ADMINS
$ openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=xks -keyout $SITE/xks.key -out $SITE/xks.crt
$ export PROXY="--certificate $SITE/xks.crt --certificate-key $SITE/xks.key --hsm-user xks"
$ strongroom xks enable $PROXY --listen $ADDRESS
2> is not an IP address and port
[exit 1]
$ strongroom xks enable $PROXY --listen $ADDRESS:18443 --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom xks enable $PROXY --listen $ADDRESS:18443 --client-name aws
2> --client-name needs --client-authority
[exit 1]
$ strongroom xks enable $PROXY --listen $ADDRESS:18443
2> standard input has no line for "Password of xks"
[exit 1]
$ strongroom xks enable $PROXY --listen $ADDRESS:18443
< wrong-password
2> The HSM refused
[exit 1]
$ until strongroom xks enable $PROXY --listen $ADDRESS:18443 --password-file $PASSWORD --client-authority $SITE/xks.crt
ok keys of xks in $CLUSTER are served at https://$ADDRESS:18443
strongroom xks key-store create --hsm-key LABEL --dir $STRONGROOM_DIR
! nothing listens

# The proxy asks for a certificate of that CA.
$ openssl s_client -connect $ADDRESS:18443 -tls1_2 -brief -cert $SITE/xks.crt -key $SITE/xks.key
$ openssl s_client -connect $ADDRESS:18443 -tls1_2 -brief
[exit 1]

# An empty text turns client certificates off.
$ strongroom xks enable $PROXY --listen $ADDRESS:18443 --password-file $PASSWORD --client-authority ''
$ until openssl s_client -connect $ADDRESS:18443 -tls1_2 -brief

$ strongroom xks key-store create team
2> A key store needs a key
[exit 1]
$ strongroom xks key-store create team --hsm-key 'a b'
2> AWS can't ask for a key with the label 'a b'
[exit 1]
$ generate-key xks:password1 one encrypt
$ strongroom xks key-store create team --hsm-key one two
2> xks has no key two in $CLUSTER
2> cloudhsm-cli key generate-symmetric aes --label two
! has no key one
"XksProxyUriPath": "/team/kms/xks/v1"
"AccessKeyId": "{FIRST}"
"RawSecretAccessKey": "{FIRST_SECRET}"
$ strongroom xks key-store create --hsm-key three
"XksProxyUriPath": "/kms/xks/v1", "XksProxyAuthenticationCredential": { "AccessKeyId": "{OTHER}"
$ strongroom xks key-store create team --principal arn:aws:iam::111122223333:root
"AccessKeyId": "$FIRST"
$ strongroom xks credential create --prefix team
"XksProxyUriPath": "/team/kms/xks/v1"
"AccessKeyId": "{SECOND}"
! $FIRST_SECRET
! "RawSecretAccessKey": "$SECOND"
$ strongroom xks key-store create team
"AccessKeyId": "$SECOND"
$ strongroom xks key-store list
https://$ADDRESS:18443, keys of xks in $CLUSTER
path credentials keys callers
/kms/xks/v1 $OTHER three all
/team/kms/xks/v1 $FIRST $SECOND one two arn:aws:iam::111122223333:root
$ strongroom xks credential list --json
"credential": "$OTHER", "path": "/kms/xks/v1", "created":
"credential": "$FIRST", "path": "/team/kms/xks/v1"
"credential": "$SECOND"
! $FIRST_SECRET
$ strongroom xks credential show $FIRST
path /team/kms/xks/v1
! $OTHER
$ strongroom xks key-store show team
credentials $FIRST $SECOND
! $OTHER
$ strongroom xks key-store show /kms/xks/v1
credentials $OTHER
! $FIRST

$ strongroom xks credential delete $FIRST
2> /kms/xks/v1 has no credential $FIRST.
[exit 1]
$ strongroom xks credential delete $FIRST --prefix team
ok /team/kms/xks/v1 no longer accepts $FIRST
! It was the last one
$ strongroom xks credential delete $SECOND --prefix team
2> It was the last one
$ strongroom xks key-store delete team
ok /team/kms/xks/v1 is not served any more
$ strongroom xks key-store list --json
"url": "https://$ADDRESS:18443", "cluster": "$CLUSTER", "user": "xks"
"stores": [ { "path": "/kms/xks/v1", "credentials": [ "$OTHER" ]
"keys": [ "three" ], "callers": "all"
! team
