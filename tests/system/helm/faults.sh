# The parts of chart.sh in which the platform fails. Calls may fail meanwhile, but the clients must recover by themselves.
# shellcheck shell=bash disable=SC2154 # cluster.sh sets the variables

silent_dns() {
    local pod dns
    dns=$(<"$CLUSTER/dns.pid")
    at_end kill -CONT "$dns"
    kill -STOP "$dns"
    for pod in "${hsms[@]}"; do in_pod "$pod" strongroom ready; done
    kill -CONT "$dns"
    calls_resume
}

patch_pods() { # FIRST-POD SPEC
    kubectl patch statefulset strongroom-hsm --patch "spec: {updateStrategy: {rollingUpdate: {partition: $1}}, template: {spec: $2}}"
    kubectl rollout status --timeout 5m statefulset/strongroom-hsm
}

# The first name server is silent, so each look-up takes 5 s.
slow_dns() {
    patch_pods 2 '{dnsPolicy: None, dnsConfig: {nameservers: [10.0.0.2, 10.0.0.1]}}'
    decrypts "${hsms[2]}"
    patch_pods 0 '{dnsPolicy: ClusterFirst, dnsConfig: null}'
    calls_resume
}

failed_node() {
    local pod
    at_end ip link set node3 up
    ip link set node3 down
    for pod in "${hsms[@]}"; do
        [ "$(field "pod/$pod" .spec.nodeName)" = node3 ] || decrypts "$pod"
    done
    ip link set node3 up
    decrypts "${hsms[@]}"
    await_ready "${hsms[@]}" "${members[@]}"
    calls_resume
}

# All pods get new addresses. A client that was idle meanwhile can find them only by their names.
all_pods_restart() {
    local pod volume
    kubectl --namespace "$APP_NAMESPACE" run idle --image "$IMAGE" --restart Never --env "CA=$(<clients/customerCA.crt)" --env STRONGROOM_CLI_CONFIG=/tmp/cli.json \
        --command -- bash -ec "printenv CA >/tmp/ca.crt
        configure-cli --hsm-ca-cert /tmp/ca.crt -a strongroom-hsm-{0,1,2}.strongroom-hsm.$NAMESPACE.svc
        { echo user list; until [ -e /tmp/replaced ]; do sleep 1; done; echo user list; } | cloudhsm-cli interactive"
    eventually slowly idle_client_has_answers 1

    # Without the setgid bit on its root, the kubelet applies fsGroup to the whole volume again.
    volume=$(field "pvc/data-${hsms[1]}" .spec.volumeName)
    chmod g-s "$(field "pv/$volume" .spec.local.path)"
    kill_pods "${hsms[@]}" "${members[@]}"
    await_ready "${hsms[@]}"
    decrypts "${hsms[@]}"
    kubectl --namespace "$APP_NAMESPACE" exec idle -- touch /tmp/replaced
    eventually slowly idle_client_has_answers 2 || fail "The idle client has lost the cluster."
    kubectl --namespace "$APP_NAMESPACE" delete pod idle
    for pod in "${hsms[@]}"; do
        shows "--part servers" kubectl exec "$pod" --container servers -- sh -c 'cat /proc/[0-9]*/cmdline | tr "\0" " "' >/dev/null
        refused "Permission denied" kubectl exec "$pod" --container servers -- ls /var/lib/strongroom/deployment/hsms
        shows "servers  " kubectl logs "$pod" >/dev/null
    done
    calls_resume
}
idle_client_has_answers() { [ "$(kubectl --namespace "$APP_NAMESPACE" logs idle | grep -cw alice)" = "$1" ]; }
