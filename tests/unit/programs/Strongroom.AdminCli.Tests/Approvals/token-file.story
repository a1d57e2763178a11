# This file is valid only in the command's login. The command waits for Enter.
$ strongroom user create fred --password-file $PASSWORD --approval user.token $ADMIN &
2> 2 admins must approve this
2> When user.token is signed, press Enter:
$ strongroom approve user.token --key $SAFE/alice.key
alice approves one operation:
operation create the crypto-user fred
requested by admin admin
2> Nothing was signed: there is no terminal to ask on.
[exit 1]
$ strongroom approve user.token --key $SAFE/alice.key --request 1
2> --request is for the requests in the cluster, not for a file.
[exit 1]
$ strongroom approve user.token --key $SAFE/alice.key --yes
$ strongroom approve user.token --key $SAFE/admin.key --yes
$ wait
<
ok created the crypto-user fred
$ login fred:password1

$ strongroom approve user.token --key $SAFE/alice.key
? n
2> Nothing was signed.
[exit 1]
$ strongroom approve user.token --key $SAFE/alice.key
? y
ok alice has signed user.token

# This file is for a request that the HSM has opened. One signature is not enough.
$ strongroom setting set auto-join on --approval setting.token $ADMIN &
2> setting.token is for request … with the code {CODE}.
2> approve setting.token --as NAME --key NAME.key
2> When setting.token is signed
$ strongroom approve setting.token --key $SAFE/alice.key --yes
alice approves the request with the code $CODE in $CLUSTER
auto-join
$ wait
<
2> waits
2> Nothing was changed: the input ended before the approvals were complete.
[exit 1]
$ strongroom setting set auto-join on --approval setting.token $ADMIN &
2> An admin must approve this
2> When setting.token is signed
$ strongroom approve setting.token --key $SAFE/admin.key --yes
$ wait
<
ok the setting auto-join is on
$ strongroom setting set auto-join off $ADMINS

$ strongroom approve signature --key $SAFE/alice.key --text 'accept the store' --yes
alice approves with a second factor:
accept the store
ok the signature of alice is in signature
$ printf 'accept the store' | openssl dgst -sha256 -prverify $SAFE/alice.key -signature signature
Verified OK

$ openssl pkcs8 -topk8 -v2 aes-256-cbc -iter 1000 -in $SAFE/alice.key -passout file:$PASSWORD -out locked.key
$ strongroom approve second-signature --key locked.key --key-passphrase-file $PASSWORD --as Alice --text words --yes
ok the signature of alice is in second-signature
$ echo '{}' > empty.token
$ strongroom approve empty.token --key $SAFE/alice.key --yes
2> empty.token is not a token file
[exit 1]
$ strongroom approve user.token --key $SAFE/alice.key --reject 1
2> --reject is for the requests in the cluster
[exit 1]
$ strongroom approve user.token --key $SAFE/alice.key --bundle $SAFE/cluster.bundle
2> --bundle is for the requests in the cluster
[exit 1]

# After too few signatures, the command asks again.
$ strongroom user delete fred --approval half.token $ADMIN &
2> When half.token is signed, press Enter:
$ strongroom approve half.token --key $SAFE/alice.key --yes
operation delete the crypto-user fred
$ wait
<
2> Nothing was changed: the input ended before the approvals were complete.
[exit 1]
$ strongroom user delete fred --approval half.token $ADMINS
2> Several --as are only for admins who approve with their passwords.
[exit 1]
