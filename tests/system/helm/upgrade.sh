#!/usr/bin/env bash
# upgrade.sh [PART…]: upgrades from the chart and the image of 0.9.0. Run it with: ./test --soak helm-upgrade
# shellcheck source-path=SCRIPTDIR disable=SC2034,SC2154 # frame.sh and the manual's commands share the variables
. "$(dirname "$0")/cluster.sh"
. "$here/clients.sh"
release=${RELEASE:-$repository/artifacts/release-0.9.0}

# On a busy machine, `kubectl exec -i` can lose its input and still succeed. The ceremony of 0.9.0 sends the passphrase and files that way, and does not
# check that they have arrived. A later step then fails. The loss is likelier when one `kubectl exec` is piped into another, so this collects the input first.
old_ceremony() (
    kubectl() {
        local input
        [ "$1 $2" = "exec -i" ] || { command kubectl "$@"; return; }
        input=$(mktemp -p "$CLUSTER") && cat >"$input" && command kubectl "$@" <"$input"
    }
    export -f kubectl
    at_terminal "$CHART/ceremony" --as alice --as bob create
)

old_installation() {
    local CHART=$release/packaging/helm/strongroom IMAGE=localhost/strongroom:0.9.0
    "$here/load-image" "$release/artifacts/packages/strongroom-0.9.0.oci.tar"
    echo 'the same password' >passphrase
    follow "Install for production" 1
    # Input can still be lost, and the released script can't be fixed. Its users must repeat it in the same folder, as this does.
    old_ceremony || old_ceremony
    await_ready "${hsms[@]}"
    encrypt "${hsms[0]}"
    kms_of "${hsms[0]}" CreateAlias "$(jq '{AliasName: "alias/app", TargetKeyId: .KeyId}' encrypted.json)"
}

# The old ceremony has created no secret for the application.
old_clients() {
    local IMAGE=localhost/strongroom:0.9.0 variables
    mapfile -t variables < <(owner_of "${hsms[0]}")
    variables+=("STRONGROOM_PIN=$(sh -c '. clients/app.env && echo "$STRONGROOM_PIN"')"
        "AWS_ENDPOINT_URL_KMS=https://strongroom.$NAMESPACE.svc:2226" AWS_CA_BUNDLE=/etc/strongroom-client/endpoint-ca.crt)
    kubectl create secret generic strongroom-app --dry-run=client --output yaml --from-file=clients/{customerCA,endpoint-ca}.crt \
        "${variables[@]/#/--from-literal=}" >clients/app.yaml
    start_clients
}

upgrade() {
    local before pod
    before=$(etcd_pods)
    follow Upgrade 2
    follow Upgrade
    [ "$(etcd_pods)" = "$before" ] || fail "The upgrade has restarted etcd."
    shows OnDelete field statefulset/strongroom-etcd .spec.updateStrategy.type
    # The old pods stop before they have left the Service.
    calls_resume
    ! grep -E '(pkcs11|dotnet)\.log' failed-calls || fail "A signature has failed during the upgrade."

    ceremony join
    field secret/strongroom-etcd-member '.data.tls\.crt' | base64 -d | openssl x509 -noout -checkend $((826 * 86400))
    follow "Restart etcd"
    await_ready "${members[@]}"
    decrypts "${hsms[@]}"
    for pod in "${hsms[@]}"; do has_names "$pod" localhost "strongroom.$NAMESPACE.svc.cluster.local"; done
    no_call_failed
}

[ $# -gt 0 ] || set -- old_installation old_clients upgrade
run_parts "$@"
