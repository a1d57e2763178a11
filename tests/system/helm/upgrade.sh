#!/usr/bin/env bash
# upgrade.sh [PART…]: upgrades from the chart and the image of 0.11.0. Run it with: ./test --soak helm-upgrade
# shellcheck source-path=SCRIPTDIR disable=SC2034,SC2154 # frame.sh and the manual's commands share the variables
. "$(dirname "$0")/cluster.sh"
. "$here/clients.sh"
release=${RELEASE:-$repository/artifacts/released}

old_installation() {
    local CHART=$release/packaging/helm/strongroom IMAGE=localhost/strongroom:0.11.0
    "$here/load-image" "$release/artifacts/packages/strongroom-0.11.0.oci.tar"
    echo 'the same password' >passphrase
    follow "Install for production" 1
    at_terminal bash -ec "$(commands_of "Install for production" 2)"
    follow "Install for production" 3
    await_ready "${hsms[@]}"
    encrypt "${hsms[0]}"
}

old_clients() { APP_IMAGE=localhost/strongroom:0.11.0 IMAGE=localhost/strongroom:0.11.0 start_clients; }

upgrade() {
    local before pod
    before=$(etcd_pods)
    follow Upgrade
    [ "$(etcd_pods)" = "$before" ] || fail "The upgrade has restarted etcd."
    no_call_failed

    follow "Restart etcd"
    await_ready "${members[@]}"
    decrypts "${hsms[@]}"
    for pod in "${hsms[@]}"; do has_names "$pod" localhost "strongroom.$NAMESPACE.svc.cluster.local"; done
    no_call_failed
}

# The chart tells a release's age by its image's tag. No pod gets this image, because OnDelete replaces none.
too_old() {
    kubectl patch statefulset strongroom-hsm --patch '{"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}'
    kubectl set image statefulset/strongroom-hsm strongroom=localhost/strongroom:0.10.0
    kubectl patch configmap strongroom-hsm --patch '{"data": {"version": null}}'
    refused "older than 0.11.0" change_values
    follow "Upgrade from a version before 0.11.0"
    decrypts "${hsms[@]}"
}

[ $# -gt 0 ] || set -- old_installation old_clients upgrade too_old
run_parts "$@"
