# The parts of chart.sh that install a release of their own.
# shellcheck shell=bash disable=SC2154,SC2164 # cluster.sh sets the variables, and ends the script at any failure

# This cluster uses the etcd of the part `installation`, and its KMS as the root of trust.
interrupted_ceremony() {
    local step
    owner_of "${hsms[0]}" | grep -v ^AWS_REGION= >kms.env
    printf '%s\n' "AWS_ENDPOINT_URL=https://strongroom.$NAMESPACE.svc:2226" AWS_CA_BUNDLE=/etc/kms/endpoint-ca.crt >>kms.env
    kubectl create secret generic kms --from-file kms.env,clients/endpoint-ca.crt
    kubectl get secret strongroom-etcd-client --output json | jq '.metadata = {name: "strongroom2-etcd-client"}' | kubectl create --filename -
    helm install strongroom2 "$CHART" --set "image=$IMAGE,backups.none=true,replicas=2,etcd.endpoints={$(in_pod "${hsms[0]}" printenv ETCDCTL_ENDPOINTS)}" \
        --set "rootOfTrust.kind=kms,rootOfTrust.externalKey=$(jq -r .KeyId encrypted.json),rootOfTrust.externalKeyEnv=/etc/kms/kms.env" \
        --set-json 'extraVolumes=[{"name": "kms", "secret": {"secretName": "kms", "defaultMode": 288}}],extraVolumeMounts=[{"name": "kms", "mountPath": "/etc/kms"}]'
    mkdir second && cd second
    for step in prepare create apply admit enter; do
        interrupt_ceremony $step --name strongroom2 create
        kill_pods strongroom2-hsm-{0,1}
    done
    ceremony --name strongroom2 create
    encrypt strongroom2-hsm-0
    decrypts strongroom2-hsm-1
    helm uninstall strongroom2
}

# The pod has shares as its root of trust, and one user whose id the platform has chosen.
single_pod() {
    mkdir single && cd single
    helm install strongroom3 "$CHART" --set "image=$IMAGE,backups.none=true,replicas=1,rootOfTrust.kind=shares,servers.runAsUser=null,podSecurityContext.runAsUser=1000660000"
    interrupt_ceremony create --name strongroom3 create
    mv vault/admins/bob.key .
    refused "bob.key is missing" ceremony --name strongroom3 create
    mv bob.key vault/admins
    ceremony --name strongroom3 create
    encrypt strongroom3-hsm-0
    kill_pods strongroom3-hsm-0
    eventually slowly in_pod strongroom3-hsm-0 sh -c 'strongroom ready | grep "is sealed"'
    cat vault/shares/share-[12]-*.txt | kubectl exec -i strongroom3-hsm-0 -- strongroom unseal
    decrypts strongroom3-hsm-0
    helm uninstall strongroom3
}

development() {
    local id=bc436485-5092-42b8-92a3-0aa8b93536dc pod value
    follow "Install for tests"
    cat >seed.yaml <<END
Keys:
  Symmetric:
    Aes:
      - Metadata:
          KeyId: $id
        BackingKeys:
          - "$(openssl rand -hex 32)"
END
    helm upgrade strongroom-dev "$CHART" --reuse-values --set-file dev.seed=seed.yaml --set-string dev.account=123456789012,dev.region=eu-north-1,dev.pin=shop:password1
    kubectl rollout status --timeout 5m deployment/strongroom-dev-dev
    pod=$(kubectl get pods --selector app.kubernetes.io/component=dev --output json | jq -r '.items[].metadata | select(.deletionTimestamp == null).name')
    AWS_ENDPOINT_URL=http://$(field "pod/$pod" .status.podIP):4566 AWS_REGION=eu-north-1 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_CA_BUNDLE=/dev/null \
        shows "eu-north-1:123456789012:key/$id" kms ListKeys '{}'
    for value in shop:password1 eu-north-1; do shows $value in_pod "$pod" sh -c '. "$STRONGROOM_DIR/env" && env'; done
    helm uninstall strongroom-dev
}
