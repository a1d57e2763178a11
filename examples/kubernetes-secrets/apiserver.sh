say "Do the same with the Kubernetes API server"
sed "s,/run/strongroom-kms/kms.sock,$work/kms.sock," "$here/encryption.yaml" >encryption.yaml
start_apiserver --encryption-provider-config encryption.yaml
quietly api /api/v1/namespaces/default/secrets --json '{"metadata": {"name": "database"}, "stringData": {"password": "battery staple"}}'
shows "$(printf "battery staple" | base64)" api /api/v1/namespaces/default/secrets/database
etcdctl get --print-value-only /registry/secrets/default/database >stored
grep --text --only-matching "^k8s:enc:kms:v2:strongroom" stored
! grep --text "battery staple" stored || fail "etcd contains the secret."
