# A production cluster of `cluster create` has approve-rights on, one admin, and no approval key. The admin's password approves.
$ cp -r $KIT/safe . && echo 'the passphrase of an HSM' > hsm-input
$ machine a
$ strongroom cluster create --ceremony safe --root-of-trust passphrase
[exit 1]
$ strongroom unseal
$ strongroom cluster create --ceremony safe
Activation code, shown this once: {CODE}
$ strongroom cluster csr show --out cluster.csr
$ openssl x509 -req -days 300 -in cluster.csr -CA safe/customerCA.crt -CAkey safe/customerCA.key -out cluster.crt
$ strongroom cluster initialize --certificate cluster.crt --trust-anchor safe/customerCA.crt
$ echo $CODE > code
$ strongroom cluster activate --code-file code --password-file $PASSWORD
$ strongroom endpoint enable
$ strongroom kms enable $ADMIN
$ until strongroom ready
$ strongroom app create web --out web.bundle $ADMIN
$ strongroom iam access-key create --user web
2> approve
[exit 1]
$ strongroom iam access-key create --user web $ADMIN
export AWS_ACCESS_KEY_ID=AKIA…
