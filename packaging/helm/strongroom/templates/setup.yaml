{{- if not .Values.dev.enabled }}
{{- $name := include "strongroom.name" . }}
{{- $root := .Values.rootOfTrust }}
{{- $s3 := .Values.backups.s3 }}
{{- $answers := dict "ceremony" "/media/vault/vault/roots" "ca" "/media/vault/vault/ca" "admin_keys" "/media/vault/vault/admins" "hsms" (list "POD_IP") "kms" "0.0.0.0" }}
{{- $answers = merge $answers .Values.setup (dict "mode" "NON_FIPS" "root_of_trust" $root.kind "name" (printf "%s.%s.svc" $name .Release.Namespace)) }}
{{- $options := list }}
{{- $hasShares := not (has $root.kind (list "file" "passphrase")) }}
{{- if not (has "admin" .Values.setup.admins) }}{{ fail "setup.admins must contain admin." }}{{ end }}
{{- if $hasShares }}
{{- if gt (int $root.threshold) (len $root.holders) }}{{ fail "rootOfTrust.threshold is above the number of holders." }}{{ end }}
{{- $_ := set $answers "share_set" "/media/vault/vault/shares" }}
{{- $options = concat $options (list "--share-set" "/media/vault/vault/shares") }}
{{- end }}
{{- with $root.tpm }}
{{- if not (hasPrefix "tpm2" $root.kind) }}{{ fail "rootOfTrust.tpm is only for the kinds tpm2 and tpm2+passphrase." }}{{ end }}
{{- $_ := set $answers "tpm" . }}
{{- $options = concat $options (list "--tpm" .) }}
{{- end }}
{{- if has $root.kind (list "pkcs11" "kms") }}
{{- $_ := set $answers "external_key" (required "This root of trust needs rootOfTrust.externalKey." $root.externalKey) }}
{{- $_ := set $answers "external_key_env" (default "none" $root.externalKeyEnv) }}
{{- $options = concat $options (list "--external-key" $root.externalKey) }}
{{- with $root.externalKeyEnv }}{{ $options = concat $options (list "--external-key-env" .) }}{{ end }}
{{- else if or $root.externalKey $root.externalKeyEnv }}
{{- fail "rootOfTrust.externalKey and externalKeyEnv are only for the kinds pkcs11 and kms." }}
{{- end }}
{{- $repository := list }}
{{- if and $s3.location .Values.backups.claim }}
{{- fail "Set either backups.claim or backups.s3.location." }}
{{- else if and .Values.backups.none (or $s3.location .Values.backups.claim) }}
{{- fail "The values name a place for backups, so set backups.none=false." }}
{{- else if $s3.location }}
{{- $_ := required "Backups in S3 need backups.s3.secret." $s3.secret }}
{{- $answers = merge $answers (dict "backups" $s3.location "s3_endpoint" $s3.endpoint "s3_region" $s3.region "s3_credentials" "/etc/backups/credentials") }}
{{- $repository = list "--repository" $s3.location "--s3-region" $s3.region "--s3-credentials" "/etc/backups/credentials" }}
{{- if ne $s3.endpoint "amazon" }}{{ $repository = concat $repository (list "--s3-endpoint" $s3.endpoint) }}{{ end }}
{{- if $s3.privateCa }}
{{- $_ := set $answers "s3_ca" "/etc/backups/ca.crt" }}
{{- $repository = concat $repository (list "--s3-ca" "/etc/backups/ca.crt") }}
{{- end }}
{{- else if $s3.privateCa }}
{{- fail "backups.s3.privateCa needs backups.s3.location." }}
{{- else if .Values.backups.claim }}
{{- $_ := set $answers "backups" "/backups" }}
{{- $repository = list "--repository" "/backups" }}
{{- else }}
{{- $_ := set $answers "backups" "none" }}
{{- end }}
{{- $etcd := include "strongroom.etcdEndpoints" . }}
{{- $store := empty $etcd | ternary "SQLite" (include "strongroom.runsEtcd" . | empty | ternary "an existing etcd" "the chart's etcd") }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (print $name "-hsm") }}
{{- $before := default "the chart's etcd" .data.store }}
{{- if ne $before $store }}{{ fail (printf "The records are in %s, but these values name %s. Restore a backup into a new release." $before $store) }}{{ end }}
{{- $backups := get .data "answers.json" | fromJson | dig "backups" "none" }}
{{- if and (ne $backups "none") (eq $answers.backups "none") (not $.Values.backups.s3.secret) (not $.Values.extraVolumes) }}
{{- fail (printf "Backups go to %s, but these values name no place for them. Add --reset-then-reuse-values, or set backups again." $backups) }}
{{- end }}
{{- end }}
{{- if and (eq $answers.backups "none") (not .Values.backups.none) }}
{{- fail "The values name no backup repository. Set backups.claim or backups.s3.location. To keep backups only on the pods' own volumes, set backups.none=true." }}
{{- end }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $names := list (print $service ".svc") (print $service ".svc." .Values.clusterDomain) $service $name "localhost" "127.0.0.1" }}
{{- $ceremony := dict "name" $name "namespace" .Release.Namespace "replicas" (int .Values.replicas) "root_options" $options "repository_options" $repository }}
{{- $_ := set $ceremony "endpoint_names" (concat $names (default list .Values.extraNames) | uniq) }}
{{- $_ := set $ceremony "etcd_members" (include "strongroom.runsEtcd" . | empty | ternary list (splitList "," $etcd)) }}
{{- $_ := set $ceremony "holders" $root.holders }}
{{- $_ := set $ceremony "threshold" (ternary (int $root.threshold) 0 $hasShares) }}
# `strongroom pod` reads the two JSON files. During a ceremony, /media/vault has copies from the ceremony's folder.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-hsm
  labels: {{ include "strongroom.objectLabels" (list . "hsm") }}
data:
  {{- (.Files.Glob "files/*").AsConfig | nindent 2 }}
  answers.json: {{ toPrettyJson $answers | quote }}
  ceremony.json: {{ toPrettyJson $ceremony | quote }}
  version: {{ quote .Chart.Version }}
  store: {{ quote $store }}
  replicas: {{ quote .Values.replicas }}
{{- end }}
