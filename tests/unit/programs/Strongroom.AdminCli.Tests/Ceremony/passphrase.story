$ echo 'the first passphrase' > first && echo 'the second passphrase' > second
$ strongroom ceremony change-passphrase --ceremony roots
2> There are no identity CAs in $PWD/roots.
[exit 1]
$ strongroom ceremony change-passphrase --ceremony ''
2> --ceremony is empty
[exit 1]
$ strongroom ceremony change-passphrase --ceremony roots --ca-folder ''
2> --ca-folder is empty
[exit 1]
$ echo '-----BEGIN CERTIFICATE-----' > public
$ strongroom ceremony create --out refused --passphrase-file public
2> is refused, because it is the first line of a PEM or age file.
[exit 1]
$ test ! -e refused
$ strongroom ceremony create --out plain --no-passphrase
$ strongroom ceremony change-passphrase --ceremony plain
2> have no passphrase, so there is none to change.
[exit 1]

# The test encrypts the keys itself, with few iterations.
$ cp -r plain roots && for key in plain/*.key; do openssl pkcs8 -topk8 -iter 1000 -in $key -passout file:first -out roots/${key#plain/} || exit; done
$ strongroom ceremony renew --dir nowhere --ceremony roots --ceremony-passphrase-file first
ok the identity CAs in $PWD/roots are renewed
$ strongroom restore --dir nowhere --repository plain --dry-run --ceremony roots --ceremony-passphrase-file second
2> identity CA in $PWD/roots can't be opened
[exit 1]
$ openssl req -new -key plain/owner-root.key -subj /CN=hsm-abcdefghijk -out hsm.csr
$ strongroom ceremony certify --ceremony roots --passphrase-file first --csr hsm.csr --out issued
ok wrote owner.crt

# After an interruption, keys already have the new passphrase.
$ mkdir ca && cp roots/owner-root.key ca/customerCA.key && cp roots/owner-root.crt ca/customerCA.crt
$ strongroom ceremony change-passphrase --ceremony roots --ca-folder ca --passphrase-file second --new-passphrase-file first
$PWD/ca/customerCA.key already has the new passphrase
! Repeat this command with --ca-folder
$ strongroom ceremony change-passphrase --ceremony roots --ca-folder missing
2> or its certificate is missing.
[exit 1]
$ strongroom ceremony change-passphrase --ceremony roots --passphrase-file first --new-passphrase-file first
2> The new passphrase is the same as the present one.
[exit 1]
$ strongroom ceremony change-passphrase --ceremony roots --passphrase-file first --new-passphrase-file public
2> is refused, because it is the first line of a PEM or age file.
[exit 1]
$ strongroom ceremony change-passphrase --ceremony roots --passphrase-file first --new-passphrase-file second
has the new passphrase
has the new passphrase
2> Repeat this command with --ca-folder FOLDER.
2> The old passphrase still opens earlier copies
$ openssl pkey -in roots/owner-root.key -passin file:second -noout

$ strongroom ceremony create --out locked --passphrase-file first
$ grep -c 'BEGIN ENCRYPTED' locked/owner-root.key locked/manufacturer-root.key
owner-root.key:1
manufacturer-root.key:1
