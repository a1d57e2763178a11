$ strongroom ceremony create --out roots --no-passphrase
ok created the two identity CAs in $PWD/roots
cluster create --root-of-trust passphrase --ceremony $PWD/roots
$ strongroom ceremony create --out roots --no-passphrase
2> Choose another --out
[exit 1]
$ openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -subj /CN=hsm-abcdefghijk -keyout hsm.key -out hsm.csr
$ strongroom ceremony certify --ceremony roots --csr hsm.csr
2> takes either --hsm-dir STATE, or --csr FILE with --out FOLDER.
[exit 1]
$ strongroom ceremony certify --ceremony roots --csr hsm.csr --out issued --hsm-dir state
2> takes either --hsm-dir STATE
[exit 1]
$ strongroom ceremony certify --ceremony roots --hsm-dir state --out issued
2> takes either --hsm-dir STATE
[exit 1]
$ strongroom ceremony certify --ceremony roots --hsm-dir state --csr hsm.csr
2> takes either --hsm-dir STATE
[exit 1]
$ strongroom ceremony certify --ceremony roots --csr hsm.csr --out issued
ok wrote owner.crt and manufacturer.crt to issued
$ openssl verify -CAfile roots/owner-root.crt issued/owner.crt
$ openssl verify -CAfile roots/manufacturer-root.crt issued/manufacturer.crt
$ strongroom ceremony certify --ceremony $SAFE --hsm-dir $STRONGROOM_DIR/hsms/$HSM
ok the HSM already had its hardware certificates
$ strongroom ceremony renew --ceremony roots --cluster $CLUSTER
2> $PWD/roots has other identity CAs than $CLUSTER.
! are renewed
[exit 1]
$ cp -r $SAFE own
$ strongroom ceremony renew --ceremony own --cluster $CLUSTER
hsm certificate renew --dir $STRONGROOM_DIR --cluster $CLUSTER --ceremony $PWD/own
$ strongroom ceremony renew --dir nowhere
2> There are no identity CAs in $PWD/nowhere/ceremony.
2> Mount the medium with the cluster's identity CAs
[exit 1]

$ strongroom shares create --out shares --holders ann,ben,cem --threshold 2
cluster create --root-of-trust shares --share-set $PWD/shares
shares rotate $PWD/shares
$ ls shares
ann
ben
cem
$ grep threshold shares/share-set.json
"threshold": 2
$ strongroom shares rotate shares
2> The root of trust of $HSM is file, so only its own machine can change it.
2> --share-set $PWD/shares
[exit 1]
