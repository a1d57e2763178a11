# The HSM, the servers and openssl are real. Scripts replace pkcs11-tool, cloudhsm-cli and the AWS CLI.
$ mkdir tools && openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out signing.key
$ cat > tools/pkcs11-tool
< #!/bin/sh
< case "$*" in *--sign*) openssl dgst -sha256 -sign $PWD/signing.key -out message.sig message.txt ;; esac
$ cat > tools/scripted-cloudhsm-cli
< #!/bin/sh
< openssl pkey -in $PWD/signing.key -pubout -out key.pem
$ cat > tools/aws
< #!/bin/sh
< case "$*" in
< *create-key*) echo the-key ;;
< *decrypt*) base64 message.encrypted ;;
< *) base64 message.txt ;;
< esac
$ chmod +x tools/*
$ export PATH="$PWD/tools:$PATH"

$ machine q
$ strongroom quickstart
Strongroom in $STRONGROOM_DIR
ok hsm-… runs on 127.
ok {OWN} is active, with an admin, a crypto user and a KMS
ok a key in the HSM signed, and OpenSSL says: Verified OK
ok the AWS CLI encrypted a text with a KMS key, and decrypted it
ok the web console is at http://127.
Next
. $STRONGROOM_DIR/env
pkcs11-tool --module
strongroom console…--dir $STRONGROOM_DIR
The passwords are in $STRONGROOM_DIR/customer. The commands that ran are in $STRONGROOM_DIR/quickstart.log.
To stop everything, run: strongroom stop --dir $STRONGROOM_DIR
2> This is a development set-up
! console enable
! openssl dgst
$ cat q/quickstart.log
two identity CAs in $STRONGROOM_DIR/ceremony
$OWN is created
openssl verify -CAfile owner-root.crt
the two public keys are equal
$OWN is initialised
wrote $STRONGROOM_DIR/env
the files are in $STRONGROOM_DIR/customer/first-signature
AWS's clients reach it at
the files are in $STRONGROOM_DIR/customer/first-encryption
$ strongroom cluster list
$OWN ACTIVE NON_FIPS

# A repeated run keeps the cluster, and leaves the console off.
$ strongroom console disable
$ strongroom quickstart --verbose
ok $OWN is active, with an admin
openssl dgst -sha256 -verify key.pem
strongroom console enable --dir $STRONGROOM_DIR
! the web console is at
! create-key

$ . $STRONGROOM_DIR/env
$ login $STRONGROOM_PIN
logged in
