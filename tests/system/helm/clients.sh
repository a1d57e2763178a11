# Sourced after cluster.sh. Runs calls.py in the application's pod from the manual, and reads its logs.
# shellcheck shell=bash disable=SC2034,SC2154 # cluster.sh and the manual's commands share the variables
APP_NAMESPACE=$NAMESPACE-apps APP_IMAGE=$IMAGE
call_logs=("$work"/calls/{kms-kept,kms-new,pkcs11,dotnet}.log)

in_app() { kubectl --namespace "$APP_NAMESPACE" exec app --container app -- "$@"; }

# No image with AWS's clients can be pulled, so the pod gets this machine's /usr.
start_clients() {
    local key_id mounts=("usr:/usr" "calls:$work/calls" "tests:$repository/tests/system" "dotnet:$(dirname "$(readlink -f "$(command -v dotnet)")")"
        "signer:$repository/artifacts/bin/Strongroom.Lab.Client/release")
    kubectl delete namespace "$APP_NAMESPACE" --ignore-not-found
    kubectl create namespace "$APP_NAMESPACE"
    eventually kubectl --namespace "$APP_NAMESPACE" get serviceaccount default
    install -d -m 777 calls
    follow "Connect an application" '[12]'
    kubectl create --dry-run=client --filename pod.yaml --output json | jq '
        [$ARGS.positional[] / ":"] as $mounts | del(.metadata.namespace)
        | .spec += {nodeName: "node1", terminationGracePeriodSeconds: 1}
        | .spec.volumes += [$mounts[] | {name: .[0], hostPath: {path: .[1]}}]
        | .spec.containers[0].volumeMounts += [$mounts[] | {name: .[0], mountPath: "/\(.[0])", readOnly: (.[0] != "calls")}]
        | .spec.containers[0].env += [{name: "AWS_EC2_METADATA_DISABLED", value: "true"}]' --args "${mounts[@]}" >pod.json
    mv pod.json pod.yaml
    follow "Connect an application" '[34]'
    key_id=$(openssl rand -hex 3) # A restored cluster still has the key of the earlier clients.
    in_app pkcs11-tool --module /hsm/libstrongroom_pkcs11.so --login --pin env:STRONGROOM_PIN --keypairgen --key-type EC:prime256v1 --label "signer-$key_id" --id "$key_id"
    rm -f "${call_logs[@]}"
    in_app sh -c "setsid --fork python3 -B /tests/helm/calls.py signer-$key_id >/calls/output 2>&1"
    eventually ls "${call_logs[@]}" || fail "The clients have not started: $(cat calls/output)"
    no_call_failed
}

has_new_success() { tail -n "+$(($2 + 2))" "$1" | grep -x ok; } # LOG OLD-LINES

# Waits for a new successful call of each client, so that a client that hangs is noticed. Prints the failures since the last check.
calls_resume() {
    local log
    for log in "${call_logs[@]}"; do
        eventually has_new_success "$log" "$(wc -l <"$log")" || fail "The calls in $log don't succeed: $(tail -n 3 "$log" "$work/calls/output")"
    done
    grep -vx ok "${call_logs[@]}" >"$work/failed-calls" || true
    echo "$(wc -l <"$work/failed-calls") of $(cat "${call_logs[@]}" | wc -l) calls have failed."
    truncate --size 0 "${call_logs[@]}"
    head "$work/failed-calls"
}
no_call_failed() {
    calls_resume
    [ ! -s "$work/failed-calls" ] || fail "No call may fail in this part."
}
