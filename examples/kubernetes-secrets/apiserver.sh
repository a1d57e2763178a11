say "Do the same with the Kubernetes API server"
sed "s,/run/strongroom-kms/kms.sock,$work/kms.sock," "$here/encryption.yaml" >encryption.yaml
openssl genrsa -out accounts.key 2048
token=$(openssl rand -hex 16) port=$(free_port)
echo "$token,example,1,system:masters" >tokens.csv
in_background kube-apiserver --encryption-provider-config encryption.yaml --etcd-servers "$ETCDCTL_ENDPOINTS" \
    --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --secure-port "$port" --cert-dir certificates \
    --token-auth-file tokens.csv --authorization-mode RBAC --service-cluster-ip-range 10.0.0.0/24 \
    --service-account-issuer example --service-account-key-file accounts.key --service-account-signing-key-file accounts.key 2>apiserver.log
api() { curl --silent --fail-with-body --noproxy '*' --cacert certificates/apiserver.crt --oauth2-bearer "$token" "https://127.0.0.1:$port$1" "${@:2}"; }
eventually api /readyz
eventually api /api/v1/namespaces/default
quietly api /api/v1/namespaces/default/secrets --json '{"metadata": {"name": "database"}, "stringData": {"password": "battery staple"}}'
shows "$(printf "battery staple" | base64)" api /api/v1/namespaces/default/secrets/database
etcdctl get --print-value-only /registry/secrets/default/database >stored
grep --text --only-matching "^k8s:enc:kms:v2:strongroom" stored
! grep --text "battery staple" stored || fail "etcd contains the secret."
