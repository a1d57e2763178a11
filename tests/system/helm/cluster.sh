# Sourced by the chart's tests. Starts DNS and a Kubernetes API server, and defines the functions that run pods in podman.
# shellcheck shell=bash disable=SC2016 # the containers' shells expand the variables
. "$(dirname "$0")/../use-cases/tools/recipe.sh"
. "$repository/examples/kubernetes-secrets/control-plane.sh"
enter_folder
exec 3>&2
show_logs() { [ "$status" -eq 0 ] || podman ps --all --quiet | xargs podman logs --names --tail 12 >&3 2>&3; }
at_end show_logs
export KUBECONFIG=$work/kubeconfig DNS=198.51.100.253
CHART=$repository/packaging/helm/strongroom NAMESPACE=keys
hsms=(strongroom-hsm-{0,1,2}) members=(strongroom-etcd-{0,1,2})

step() { say "$1 (after $SECONDS s)"; recipe operate/helm.md "$1"; }

# Replaces `kubectl exec`, also for the ceremony, and types the admins' input. The first command that matches $INTERRUPT fails after it has run.
kubectl() {
    case "$1 $2" in
        "exec -it") podman exec -i "$3.strongroom" "${@:5}" < <(printf 'the same password\n%.0s' {1..8}) ;;
        "exec -i") podman exec -i "$3.strongroom" "${@:5}" ;;
        exec*) podman exec "$2.strongroom" "${@:4}" ;;
        *) command kubectl "$@" ;;
    esac || return
    [[ -z ${INTERRUPT:-} || $* != *"$INTERRUPT"* ]] || { echo "connection lost" >&2 && return 1; }
}
export -f kubectl
in_pod() { kubectl exec "$1" -- "${@:2}"; }
ceremony() { "$CHART/ceremony" --as alice --as bob "$@"; }

start_pods() {
    local pod
    for pod; do eventually kubectl get "statefulset/${pod%-*}" && "$here/pods.py" start "statefulset/${pod%-*}" "$pod"; done
}
kill_pods() { podman rm --force --depend --volumes --time 0 "$@" >/dev/null; }
is_ready() { "$here/pods.py" probe "$1"; }
address_of() { cut -d ' ' -f 1 "$ENGINE/hosts/$1"; }
await_ready() {
    local pod
    for pod; do eventually is_ready "$pod"; done
}

# kms_of POD OPERATION REQUEST: calls a pod's server by the name of the service, with the CA that the ceremony has saved.
kms_of() (
    eval "$(in_pod "$1" bash -c '. deployment/env && declare -p AWS_{REGION,ACCESS_KEY_ID,SECRET_ACCESS_KEY}')"
    target=$(address_of "$1"):2226
    curl() { command curl --connect-to "::$target" "$@"; }
    AWS_CA_BUNDLE=clients/endpoint-ca.crt AWS_ENDPOINT_URL=https://${1%-hsm-*}.$NAMESPACE.svc:2226 kms "$2" "$3"
)
encrypt() { key=$(kms_of "$1" CreateKey '{}' | jq -r .KeyMetadata.Arn) && encrypted=$(kms_of "$1" Encrypt "{\"KeyId\": \"$key\", \"Plaintext\": \"aGVsbG8=\"}"); }
decrypts() {
    local pod
    for pod; do eventually kms_of "$pod" Decrypt "$encrypted"; done
}

mkdir "$ENGINE/hosts"
ip address add $DNS/32 dev lo
dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --addn-hosts="$ENGINE/hosts" --listen-address=$DNS --bind-interfaces --user=root \
    --pid-file="$ENGINE/dns.pid"

say "Start an API server that admits only restricted pods"
start_etcd
start_apiserver --disable-admission-plugins ServiceAccount
kubectl config set-cluster tests --server "https://127.0.0.1:$port" --certificate-authority certificates/apiserver.crt
kubectl config set-credentials tests --token "$token"
kubectl config set-context tests --cluster tests --user tests --namespace $NAMESPACE
kubectl config use-context tests
kubectl create namespace $NAMESPACE
kubectl label namespace $NAMESPACE pod-security.kubernetes.io/enforce=restricted
