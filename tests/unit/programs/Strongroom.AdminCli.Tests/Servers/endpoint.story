$ machine alone
$ strongroom iam user list
2> endpoint
[exit 1]
$ strongroom endpoint cors list
2> endpoint
[exit 1]
$ strongroom endpoint cors set --none
2> endpoint
[exit 1]
$ strongroom endpoint proxy-protocol set 192.0.2.1
2> endpoint
[exit 1]
$ strongroom endpoint proxy-protocol list
2> endpoint
[exit 1]
$ strongroom endpoint enable --address nonsense
2> 'nonsense' is not an IP address.
[exit 1]
$ strongroom endpoint enable --region Mars
2> 'Mars' is not a valid region.
[exit 1]
$ strongroom endpoint enable --port 65536
2> A port is a number from 1 to 65535.
[exit 1]
$ strongroom endpoint enable --host-name 'a b'
2> is neither a DNS name nor an IP address.
[exit 1]
$ strongroom endpoint enable --port 12226 --region xx-west-2 --host-name kms.test
https://{OWN}:12226
. $PWD/alone/env
aws sts get-caller-identity
$ grep AWS_REGION= alone/endpoint/env
xx-west-2
$ strongroom endpoint enable
2> already has an endpoint: https://$OWN:12226, region xx-west-2.
[exit 1]
$ export CONNECT="openssl s_client -connect $OWN:12226 -verify_return_error -brief"
$ $CONNECT -CAfile alone/client/endpoint-ca.crt -verify_hostname kms.test

$ cp alone/client/endpoint-ca.crt first-ca.crt
$ strongroom endpoint certificate renew --host-name other.test
ok the endpoint has a new certificate for $OWN, other.test
! kms.test
! has changed
$ until $CONNECT -CAfile first-ca.crt -verify_hostname other.test
$ strongroom endpoint certificate renew --new-ca
2> The CA in this file has changed.
$ until $CONNECT -CAfile alone/client/endpoint-ca.crt && ! $CONNECT -CAfile first-ca.crt

$ openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kms -keyout own.key -out own.crt -addext subjectAltName=IP:$OWN,DNS:other.test -addext basicConstraints=CA:FALSE -CA $SAFE/customerCA.crt -CAkey $SAFE/customerCA.key
$ strongroom endpoint certificate install --certificate own.crt --certificate-key own.key --ca first-ca.crt
2> first-ca.crt
[exit 1]
$ strongroom endpoint certificate install --certificate own.crt --certificate-key own.key --ca $SAFE/customerCA.crt
$ until $CONNECT -CAfile $SAFE/customerCA.crt
$ strongroom endpoint certificate renew
2> The endpoint has a certificate from your own CA.
[exit 1]
$ strongroom endpoint certificate renew --built-in
$ until ! $CONNECT -CAfile $SAFE/customerCA.crt

$ strongroom endpoint proxy-protocol set 192.0.2.1 198.51.100.0/24
must use the PROXY protocol: 192.0.2.1/32, 198.51.100.0/24
$ strongroom endpoint proxy-protocol list --json
[ "192.0.2.1/32", "198.51.100.0/24" ]
$ strongroom endpoint proxy-protocol set balancer
2> is neither an IP address nor a network.
[exit 1]
$ strongroom endpoint proxy-protocol set --none
No load balancer uses the PROXY protocol.
$ strongroom endpoint proxy-protocol set 192.0.2.1 --none
2> Give either addresses or --none.
[exit 1]
$ strongroom endpoint proxy-protocol list
No load balancer uses the PROXY protocol.

$ strongroom endpoint cors set https://a.test https://b.test:8443
Web pages that may call the endpoint: https://a.test, https://b.test:8443
$ strongroom endpoint cors set https://a.test --none
2> Give either origins or --none.
[exit 1]
$ strongroom endpoint cors set a.test
2> 'a.test' is not an origin.
[exit 1]
$ strongroom endpoint cors list --json
[ "https://a.test", "https://b.test:8443" ]
$ strongroom endpoint cors set --none
No web page may call the endpoint.

$ machine plain
$ strongroom endpoint enable --address $MACHINE_ADDRESS --port 12227 --plain-http
reach it at http://$MACHINE_ADDRESS:12227, region xx-central-1
