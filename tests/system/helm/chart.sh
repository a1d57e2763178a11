#!/usr/bin/env bash
# chart.sh [PART…]: follows docs/operate/helm.md while clients call the cluster. Run it with: ./test helm-chart
# shellcheck source-path=SCRIPTDIR disable=SC2034,SC2154 # frame.sh and the manual's commands share the variables
. "$(dirname "$0")/cluster.sh"
. "$here/clients.sh"
. "$here/faults.sh"
. "$here/other-releases.sh"

installation() {
    local pod lines
    follow "Install for production" 1
    lines=$(commands_of "Install for production" 2)
    at_terminal bash -ec "$lines" | tee create.log
    ! grep -E 'command terminated|apt-get|systemctl' create.log || fail "The ceremony prints text that is not meant for pods."
    follow "Install for production" 3
    for pod in "${hsms[@]}"; do
        [ -z "$(in_pod "$pod" ls -A /media/vault)" ] || fail "$pod has kept secrets."
        has_names "$pod" localhost strongroom{,".$NAMESPACE"{,.svc,.svc.cluster.local}}
    done
    encrypt "${hsms[1]}"
    decrypts "${hsms[@]}"
    ls vault/{roots,ca,admins}/* clients/{app.env,customerCA.crt}
    shows "${members[0]}.strongroom-etcd.$NAMESPACE.svc.cluster.local:2379" in_pod "${hsms[0]}" sh -c 'strongroom status; true'
}

mistakes() {
    ceremony create
    (mkdir -p empty && cd empty && refused "not created in this folder" ceremony create)
    refused "has a cluster" ceremony restore
    refused "production cluster" change_values --set dev.enabled=true
    refused "The records are in" change_values --set replicas=1
    refused "would rename" change_values --set fullnameOverride=kms
    refused "would rename" change_values --set nameOverride=kms
    refused "no place for them" helm upgrade strongroom "$CHART" --set "image=$IMAGE"
    no_call_failed
}

changed_values() {
    local before pod
    before=$(etcd_pods)
    follow "Add a name to the certificate"
    for pod in "${hsms[@]}"; do has_names "$pod" kms.example.com; done
    [ "$(etcd_pods)" = "$before" ] || fail "The upgrade has restarted etcd."
    no_call_failed
}

restarted_etcd() {
    follow "Restart etcd"
    await_ready "${members[@]}"
    no_call_failed
}

# The finalizer keeps the pod's object, which has the containers' exit codes.
deleted_pods() {
    kubectl patch pod "${hsms[1]}" --patch '{"metadata": {"finalizers": ["example.com/test"]}}'
    kubectl delete pod --wait=false "${hsms[1]}" "${members[1]}"
    kubectl wait --timeout 2m --for 'jsonpath={.status.phase}=Succeeded' "pod/${hsms[1]}" || fail "The containers don't end by themselves."
    kubectl patch pod "${hsms[1]}" --patch '{"metadata": {"finalizers": null}}'
    await_ready "${hsms[1]}" "${members[1]}"
    no_call_failed
}

# The finalizers keep Kubernetes from replacing the two deleted pods.
last_hsm() {
    kubectl patch pod "${hsms[@]:0:2}" --patch '{"metadata": {"finalizers": ["example.com/test"]}}'
    kubectl delete pod --wait=false "${hsms[@]:0:2}"
    refused "last HSM" change_values --set podLabels.changed=now | tee refusal
    change_values --set "$(grep -o 'allowDowntimeInRevision=[0-9]*' refusal)" --dry-run=server >/dev/null
    kubectl patch pod "${hsms[@]:0:2}" --patch '{"metadata": {"finalizers": null}}'
    await_ready "${hsms[@]}"
    no_call_failed
}

drained_node() {
    local NODE=node2
    follow "Drain a node" 1
    refused "disruption budget" kubectl drain node3 --delete-emptydir-data --dry-run=server --timeout 4s
    follow "Drain a node" 2
    await_ready "${hsms[@]}" "${members[@]}"
    no_call_failed
}

member_ids() { in_pod "${members[1]}" etcdctl member list | grep ', started,' | cut -d , -f 1; }

etcd_peers() {
    local file
    for file in crt key; do field secret/strongroom-etcd-client ".data.tls\\.$file" | base64 --decode; done >etcd-client.pem
    refused curl: curl --silent --show-error --noproxy '*' --http1.1 --insecure --cert etcd-client.pem "https://$(field "pod/${members[0]}" .status.podIP):2380/members"
    eventually slowly sh -c "kubectl logs ${members[0]} | grep 'authentication failed'" || fail "etcd does not check the name in a peer's certificate."
}

lost_etcd_volume() {
    local POD=${members[0]}
    member_ids >old-members
    follow "Replace a volume of etcd"
    [ "$(member_ids | wc -l) $(member_ids | grep -cvFf old-members)" = "3 1" ] || fail "$POD has not joined as a new member: $(member_ids)"
    no_call_failed
}

has_members() { # COUNT
    in_pod "${hsms[1]}" strongroom hsm list | tee hsms.txt
    in_pod "${hsms[1]}" sh -c 'echo the same password | strongroom kms server list --as alice' | tee servers.txt
    [ "$(grep -oE 'hsm-[a-z0-9]{8,}' hsms.txt | sort -u | wc -l)" = "$1" ] || fail "The cluster does not have $1 HSMs."
    [ "$(grep -oE 'kms-[a-z0-9]{8,}' servers.txt | sort -u | wc -l)" = "$1" ] || fail "The cluster does not have $1 KMS servers."
}

lost_hsm_volume() {
    local POD=${hsms[0]}
    follow "Replace a volume of an HSM" 1
    eventually slowly in_pod "$POD" true
    refused "not ready" in_pod "$POD" strongroom ready
    follow "Replace a volume of an HSM" '[23]'
    decrypts "$POD"
    has_members 3
    no_call_failed
}

# The third pod returns with the claim of its removed HSM.
scaling() {
    local REPLICAS
    for REPLICAS in 2 3; do
        follow "Change the number of HSMs"
        await_ready "${hsms[@]:0:REPLICAS}"
        decrypts "${hsms[@]:0:REPLICAS}"
        has_members "$REPLICAS"
        no_call_failed
    done
}

# The two empty pods must not create a second etcd. Only a restore repairs this.
lose_two_etcd_volumes() {
    kubectl delete --wait=false pvc data-strongroom-etcd-{0,1}
    kill_pods "${members[@]:0:2}"
    eventually slowly sh -c "kubectl logs ${members[0]} --container prepare | grep 'waits.*etcd-1 is empty.*etcd-2 runs etcd'"
}

lost_namespace() {
    follow "Make a backup"
    lose_two_etcd_volumes
    kubectl delete namespace "$NAMESPACE"
    create_namespace
    follow "Restore into an empty namespace" 1
    refused "earlier cluster" ceremony create
    refused "keeps waiting" ceremony restore --dry-run
    follow "Restore into an empty namespace" '[23]'
    kill_pods "${hsms[0]}"
    decrypts "${hsms[@]}"
    start_clients
}

[ $# -gt 0 ] || set -- installation start_clients mistakes changed_values restarted_etcd deleted_pods drained_node lost_etcd_volume lost_hsm_volume scaling \
    last_hsm etcd_peers silent_dns slow_dns failed_node all_pods_restart lost_namespace interrupted_ceremony single_pod development
run_parts "$@"
