# Functions that start etcd and a Kubernetes API server on loopback. They need frame.sh.

start_etcd() {
    export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=http://127.0.0.1:$(free_port) ETCDCTL_COMMAND_TIMEOUT=120s ETCDCTL_DIAL_TIMEOUT=120s
    in_background etcd --data-dir etcd --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
        --listen-peer-urls "http://127.0.0.1:$(free_port)" 2>etcd.log
    eventually etcdctl endpoint health
}

# start_apiserver [OPTION…]: sets $port and $token.
start_apiserver() {
    openssl genrsa -out accounts.key 2048
    token=$(openssl rand -hex 16) port=$(free_port)
    echo "$token,example,1,system:masters" >tokens.csv
    in_background kube-apiserver "$@" --etcd-servers "$ETCDCTL_ENDPOINTS" \
        --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --secure-port "$port" --cert-dir certificates \
        --token-auth-file tokens.csv --authorization-mode RBAC --service-cluster-ip-range 10.0.0.0/24 \
        --service-account-issuer example --service-account-key-file accounts.key --service-account-signing-key-file accounts.key 2>apiserver.log
    eventually api /readyz
    eventually api /api/v1/namespaces/default
}

# api PATH [OPTION OF CURL…]
api() { curl --silent --fail-with-body --noproxy '*' --cacert certificates/apiserver.crt --oauth2-bearer "$token" "https://127.0.0.1:$port$1" "${@:2}"; }
