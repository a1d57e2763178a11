$ strongroom status --dir ''
2> --dir is empty
2> check that the variable is set
[exit 1]
$ strongroom ceremony create --out '' --passphrase-file $PASSWORD
2> --out is empty
2> check that the variable is set
[exit 1]
$ strongroom ceremony create --out roots --passphrase-file ''
2> --passphrase-file is empty
2> check that the variable is set
[exit 1]
$ strongroom bundle create --out ''
2> --out is empty
2> check that the variable is set
[exit 1]
$ strongroom apply ''
2> FILE is empty
2> check that the variable is set
[exit 1]
$ strongroom connect '' --dir client
2> FILE is empty
2> check that the variable is set
[exit 1]
$ strongroom volume show ''
2> FILE is empty
2> check that the variable is set
[exit 1]
$ strongroom kmip client create db --user admin --out ''
2> --out is empty
[exit 1]
$ strongroom vault token create '' --user admin
2> NAME is empty
[exit 1]
$ strongroom audit receiver create '' --address ''
2> --address is empty
[exit 1]
