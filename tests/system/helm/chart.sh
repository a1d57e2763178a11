#!/usr/bin/env bash
# Follows docs/operate/helm.md with Helm, a Kubernetes API server, podman and real DNS. Run it with: ./test helm-chart
# shellcheck disable=SC2016 # the containers' shells expand the variables
. "$(dirname "$0")/cluster.sh"

say "Values"
render() { helm template shop "$CHART" --set image=$IMAGE "$@"; }
helm lint --strict "$CHART" --set image=$IMAGE
refused "image is missing" render --set image=
refused enable render --set dev.enable=true
refused boolean render --set-string dev.enabled=false
for value in {clusterDomain,topologyKey,storageClass,nodeSelector.a,etcd.image,'setup.admins[0]=admin,setup.admins[1]','setup.applications[0]'}=chosen \
    {'imagePullSecrets[0].name','tolerations[0].key','networkPolicy.'{clients,monitoring}'[0].podSelector.matchLabels.a'}=chosen \
    {priorityClassName,podAnnotations.a,service.annotations.a,{podS,s}ecurityContext.seLinuxOptions.user,'extraVolumes[0].name'}=chosen \
    {,servers.}extra{Env,VolumeMounts}'[0].name'=chosen servers.resources.limits.memory=77Gi service.type=NodePort \
    {,etcd.}{storage,resources.limits.memory}=77Gi etcd.initialClusterState=existing; do
    shows "${value##*=}" render --set "$value" >/dev/null
done
[[ $(render --set-json 'networkPolicy.clients=[]') != *"port: kms"* ]] || fail "An empty list of clients opens the KMS."
[[ $(render --set networkPolicy.enabled=false) != *NetworkPolicy* ]] || fail "The network policies can't be turned off."
refused externalKey render --set rootOfTrust.kind=kms
refused backups.s3.secret render --set backups.s3.location=s3://bucket
refused rootOfTrust.tpm render --set rootOfTrust.tpm=device:/dev/tpm1
refused backups.s3.location render --set backups.s3.privateCa=true
refused "must differ" render --set servers.runAsUser=999
shows s3://bucket render --set backups.s3.location=s3://bucket,backups.s3.secret=access >/dev/null
[[ $(render --set servers.runAsUser=null,podSecurityContext.runAsUser=null) != *runAsUser* ]] || fail "The platform can't choose the user."

echo 'the same password' >passphrase
start_pods "${members[@]}" "${hsms[@]}" &
step "Install for production"
for pod in "${hsms[@]}"; do
    is_ready "$pod"
    [ -z "$(in_pod "$pod" ls -A /media/vault)" ] || fail "$pod has kept secrets."
done
encrypt "${hsms[1]}"
decrypts "${hsms[@]}"
ls vault/{roots,ca,admins}/* clients/{app.env,customerCA.crt}
ceremony create
(mkdir empty && cd empty && refused "not created in this folder" ceremony create)
refused "has a cluster" ceremony restore
refused "production cluster" helm upgrade strongroom "$CHART" --reuse-values --set dev.enabled=true
refused "The records are in" helm upgrade strongroom "$CHART" --reuse-values --set replicas=1
shows "${members[0]}.strongroom-etcd.$NAMESPACE.svc.cluster.local:2379" in_pod "${hsms[0]}" sh -c 'strongroom status; true'

say "DNS is silent (after $SECONDS s)"
kill -STOP "$(<"$ENGINE/dns.pid")"
for pod in "${hsms[@]}"; do is_ready "$pod"; done
kill -CONT "$(<"$ENGINE/dns.pid")"

say "A .NET client connects by name, and stays idle"
podman run --rm --user 0 --dns $DNS --dns-search cluster.local --volume "$work/clients:/clients:ro" --workdir /clients "$IMAGE" bash -ec "
    configure-cli --hsm-ca-cert customerCA.crt -a strongroom-hsm-{0,1,2}.strongroom-hsm.$NAMESPACE.svc
    { echo user list; until [ -e replaced ]; do sleep 1; done; echo user list; } | cloudhsm-cli interactive" >idle.log &
idle=$!
eventually grep -w alice idle.log

say "The first name server is silent, so each look-up takes 5 s (after $SECONDS s)"
ip address add 198.51.100.252/32 dev lo
/usr/bin/python3 -c 'import signal, socket; silent = socket.socket(type=socket.SOCK_DGRAM); silent.bind(("198.51.100.252", 53)); signal.pause()' &
silent=$!
kill_pods "${hsms[2]}"
DNS=198.51.100.252,$DNS start_pods "${hsms[2]}"
decrypts "${hsms[2]}"
kill $silent

say "A node fails (after $SECONDS s)"
kill_pods "${hsms[0]}" "${members[0]}"
decrypts "${hsms[@]:1}"

say "All pods restart at new addresses, and Kubernetes applies fsGroup to a volume (after $SECONDS s)"
podman stop --time 90 "${hsms[1]}".{strongroom,servers}
[ "$(podman wait "${hsms[1]}".{strongroom,servers} | sort -u)" = 0 ] || fail "The containers don't end by themselves."
kill_pods "${hsms[@]:1}" "${members[@]:1}"
chmod -R g+rwX "$ENGINE/claims/data-${hsms[1]}"
start_pods "${hsms[@]}" "${members[@]}"
await_ready "${hsms[@]}"
decrypts "${hsms[@]}"
touch clients/replaced
wait $idle
[ "$(grep -cw alice idle.log)" -eq 2 ] || fail "The idle client has lost the cluster: $(cat idle.log)"
for pod in "${hsms[@]}"; do
    shows "--part servers" podman top "$pod.servers"
    refused "Permission denied" podman exec "$pod.servers" ls /var/lib/strongroom/deployment/hsms
    shows "servers  " podman logs "$pod.strongroom" >/dev/null
done
podman run --rm --user 0 --dns $DNS --dns-search cluster.local --volume "$work/clients:/clients:ro" --workdir /clients "$IMAGE" bash -ec "
    $(grep -o 'configure-pkcs11 [^`]*' "$repository/docs/operate/helm.md" | sed "s/NAMESPACE/$NAMESPACE/")"'
    . ./app.env
    pkcs11-tool --module /usr/lib/strongroom/libstrongroom_pkcs11.so --login --pin env:STRONGROOM_PIN --keypairgen --key-type EC:prime256v1'

HSM=$(ls "$ENGINE/claims/data-${hsms[0]}/deployment/hsms")
kill_pods "${hsms[0]}"
rm -r "$ENGINE/claims/data-${hsms[0]}"
start_pods "${hsms[0]}"
refused "not ready" is_ready "${hsms[0]}"
step "Replace a volume"
decrypts "${hsms[0]}"

in_pod "${hsms[0]}" strongroom backup --region xx-central-1
kill_pods "${hsms[@]}" "${members[@]}"
rm -r "$ENGINE"/claims/data-*
start_pods "${members[@]}" "${hsms[@]}"
refused "earlier cluster" ceremony create
refused "keeps waiting" ceremony restore --dry-run
step "Restore after the loss of all volumes"
decrypts "${hsms[@]}"

say "A second cluster uses the first one's etcd, and its KMS as the root of trust. The ceremony is interrupted (after $SECONDS s)"
in_pod "${hsms[0]}" sh -c '. deployment/env && env' | grep -E '^AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY)=' >kms.env
printf '%s\n' "AWS_ENDPOINT_URL=https://strongroom.$NAMESPACE.svc:2226" AWS_CA_BUNDLE=/etc/kms/endpoint-ca.crt >>kms.env
echo "$(address_of "${hsms[0]}") strongroom.$NAMESPACE.svc.cluster.local" >"$ENGINE/hosts/service"
kubectl create secret generic kms --from-file kms.env,clients/endpoint-ca.crt
kubectl create secret generic strongroom2-etcd-client --from-file ca.crt=etcd-ca.crt,tls.crt=client.crt,tls.key=client.key
helm install strongroom2 "$CHART" --set "image=$IMAGE,replicas=2,etcd.endpoints={$(in_pod "${hsms[0]}" printenv ETCDCTL_ENDPOINTS)}" \
    --set "rootOfTrust.kind=kms,rootOfTrust.externalKey=$key,rootOfTrust.externalKeyEnv=/etc/kms/kms.env" \
    --set-json 'extraVolumes=[{"name": "kms", "secret": {"secretName": "kms", "defaultMode": 288}}],extraVolumeMounts=[{"name": "kms", "mountPath": "/etc/kms"}]'
mkdir second single && cd second
start_pods strongroom2-hsm-{0,1}
for command in "strongroom init" "approve" "cat /tmp/admission" "host join"; do
    INTERRUPT=$command refused "connection lost" ceremony --name strongroom2 create
    kill_pods strongroom2-hsm-1
    start_pods strongroom2-hsm-1
done
ceremony --name strongroom2 create
encrypt strongroom2-hsm-0
decrypts strongroom2-hsm-1
kill_pods "${hsms[@]}" "${members[@]}" strongroom2-hsm-{0,1}

say "One pod with shares and one user (after $SECONDS s)"
cd ../single
helm install strongroom3 "$CHART" --set "image=$IMAGE,replicas=1,rootOfTrust.kind=shares,servers.runAsUser=null,podSecurityContext.runAsUser=1000660000"
start_pods strongroom3-hsm-0
INTERRUPT="strongroom init" refused "connection lost" ceremony --name strongroom3 create
mv vault/admins/bob.key .
refused "bob.key is missing" ceremony --name strongroom3 create
mv bob.key vault/admins
ceremony --name strongroom3 create
encrypt strongroom3-hsm-0
kill_pods strongroom3-hsm-0
start_pods strongroom3-hsm-0
eventually in_pod strongroom3-hsm-0 sh -c 'strongroom ready | grep "is sealed"'
cat vault/shares/share-[12]-*.txt | kubectl exec -i strongroom3-hsm-0 -- strongroom unseal
decrypts strongroom3-hsm-0

step "Install for tests"
id=bc436485-5092-42b8-92a3-0aa8b93536dc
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
"$here/pods.py" start deployment/strongroom-dev-dev dev
await_ready dev
AWS_ENDPOINT_URL=http://$(address_of dev):4566 AWS_REGION=eu-north-1 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_CA_BUNDLE=/dev/null \
    shows "eu-north-1:123456789012:key/$id" kms ListKeys '{}'
for value in shop:password1 eu-north-1; do shows $value in_pod dev sh -c '. "$STRONGROOM_DIR/env" && env'; done
say "Done"
