#!/usr/bin/env bash
# Checks the chart's values with `helm template`, without a cluster. Run it with: ./test helm-values
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
. "$here/../expect.sh"
CHART=$here/../../../packaging/helm/strongroom IMAGE=localhost/strongroom:1
apart='affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey'
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

fail() { echo "$*" >&2 && exit 1; }
shows() { [[ $("${@:2}") == *"$1"* ]] || fail "'$1' is missing in the output of: ${*:2}"; }
render_only() { helm template shop "$CHART" --set image=$IMAGE "$@"; }
render() { render_only --set backups.none=true "$@"; }
helm lint --strict "$CHART" --set image=$IMAGE,backups.none=true
refused backups.none=true render_only
refused backups.none=false render --set backups.claim=backups
shows "claimName: \"backups\"" render_only --set backups.claim=backups
shows strongroom-dev render_only --set dev.enabled=true
for protection in wrap_with_trusted named_approvals approve_rights; do
    [[ $(render) != *$protection* ]] || fail "The chart chooses $protection, which the HSM must do."
    shows "$protection\\\": false" render --set "setup.$protection=false"
done
refused "image is missing" render --set image=
refused enable render --set dev.enable=true
refused boolean render --set-string dev.enabled=false
for value in {clusterDomain,topologyKey,storageClass,nodeSelector.a,etcd.image,'setup.admins[0]=admin,setup.admins[1]','setup.applications[0]'}=chosen \
    {'imagePullSecrets[0].name','tolerations[0].key','networkPolicy.'{clients,monitoring}'[0].podSelector.matchLabels.a'}=chosen \
    {priorityClassName,podAnnotations.a,service.annotations.a,{podS,s}ecurityContext.seLinuxOptions.user,'extraVolumes[0].name'}=chosen \
    {,servers.}extra{Env,VolumeMounts}'[0].name'=chosen servers.resources.limits.memory=77Gi service.type=NodePort \
    {,etcd.}{storage,resources.limits.memory}=77Gi {pod,common}Labels.a=chosen {name,fullname}Override=chosen \
    serviceAccount.{name,'create=true,serviceAccount.annotations.a'}=chosen imagePullPolicy=Never {drain,minReady}Seconds=777 \
    {'topologySpreadConstraints[0].topologyKey',"$apart",'extraNames[0]'}=chosen; do
    shows "${value##*=}" render --set "$value"
done
[[ $(render --set-json 'networkPolicy.clients=[]') != *"port: kms"* ]] || fail "An empty list of clients opens the KMS."
[[ $(render --set networkPolicy.enabled=false) != *NetworkPolicy* ]] || fail "The network policies can't be turned off."
refused externalKey render --set rootOfTrust.kind=kms
refused backups.s3.secret render_only --set backups.s3.location=s3://bucket
refused rootOfTrust.tpm render --set rootOfTrust.tpm=device:/dev/tpm1
refused backups.s3.location render --set backups.s3.privateCa=true
refused "must differ" render --set servers.runAsUser=999
shows s3://bucket render_only --set backups.s3.location=s3://bucket,backups.s3.secret=access
[[ $(render --set servers.runAsUser=null,podSecurityContext.runAsUser=null) != *runAsUser* ]] || fail "The platform can't choose the user."
shows kubernetes.io/hostname render --set "$apart=zone"
shows "type: OnDelete" render --set etcd.initialClusterState=existing
shows "minReadySeconds: 0" render --set minReadySeconds=0
refused extraNames render --set 'extraNames[0]=https://kms.example.com'
refused condition render --set enabled=false

for dev in false true; do
    render --set "dev.enabled=$dev,commonLabels.a=chosen,podLabels.b=chosen,serviceAccount.create=true,imagePullPolicy=Never" >all.yaml
    [ "$(grep -c '^kind:' all.yaml)" = "$(grep -c '^  labels:.*chosen' all.yaml)" ] || fail "An object lacks commonLabels."
    [ "$(grep -c ' image:' all.yaml)" = "$(grep -c ' imagePullPolicy: Never' all.yaml)" ] || fail "A container lacks imagePullPolicy."
    ! grep -E '(selector|matchLabels).*chosen' all.yaml || fail "A selector has the users' labels."
done

# Helm converts the rendered objects to JSON, so the check needs no parser for YAML.
mkdir -p json/templates
echo '{apiVersion: v2, name: json, version: 1.0.0}' >json/Chart.yaml
echo 'items: [{{ range splitList "\n---\n" .Values.text }}{{ fromYaml . | toJson }}, {{ end }}{}]' >json/templates/all.yaml
for dev in false true; do
    render --set "dev.enabled=$dev,networkPolicy.monitoring[0].podSelector.matchLabels.app=prometheus" >all.yaml
    helm template json --set-file text=all.yaml | sed -n 's/^items: //p' | python3 "$here/policies.py"
done

# An empty line in a file of values removes the default.
optional=({enabled,{name,fullname}Override,{common,pod}Labels,serviceAccount,affinity,topologySpreadConstraints}"=null"
    {imagePullPolicy,extraNames,allowDowntimeInRevision}"=null")
diff <(render) <(render "${optional[@]/#/--set=}")
for value in {drain,minReady}Seconds; do refused reset-then-reuse-values render --set "$value=null"; done
shows '--repository' render_only --set backups.claim=backups

mkdir -p parent/charts
cp -r "$CHART" parent/charts
cat >parent/Chart.yaml <<END
apiVersion: v2
name: parent
version: 1.0.0
dependencies: [{name: strongroom, version: "*", condition: strongroom.enabled}]
END
shows shop-strongroom-hsm helm template shop parent --set strongroom.image=$IMAGE,strongroom.enabled=true,strongroom.backups.none=true,global.a=b
helm template shop parent --set strongroom.enabled=false >all.yaml
! grep kind: all.yaml || fail "The subchart can't be turned off."
