{{/* The templates for labels, pods and sets take a list: the root context and a component (hsm, etcd or dev). */}}
{{- define "strongroom.labels" -}}
{ app.kubernetes.io/name: {{ default "strongroom" (first .).Values.nameOverride | quote }}, app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}, app.kubernetes.io/component: {{ last . }} }
{{- end }}

{{/* Selectors can't be changed, so they don't get the users' labels. */}}
{{- define "strongroom.objectLabels" -}}
{{ merge (include "strongroom.labels" . | fromYaml) (default dict (first .).Values.commonLabels) | toJson }}
{{- end }}

{{- define "strongroom.podLabels" -}}
{{- $values := (first .).Values -}}
{{ merge (include "strongroom.labels" . | fromYaml) (default dict $values.podLabels) (default dict $values.commonLabels) | toJson }}
{{- end }}

{{/* As a subchart, it must not take the names of its parent's objects. */}}
{{- define "strongroom.name" -}}
{{- if not (and (hasKey .Values "drainSeconds") (hasKey .Values "minReadySeconds")) }}{{ fail "The values lack drainSeconds or minReadySeconds. Use --reset-then-reuse-values in place of --reuse-values." }}{{ end }}
{{- if eq (toString .Values.enabled) "false" }}{{ fail "enabled=false works only in a subchart. Add `condition: strongroom.enabled` to the parent's dependency." }}{{ end }}
{{- $chart := default "strongroom" .Values.nameOverride }}
{{- $name := default (contains $chart .Release.Name | ternary .Release.Name (print .Release.Name "-" $chart)) .Values.fullnameOverride }}
{{- if gt (len $name) 47 }}{{ fail (print "The name " $name " has more than 47 characters. Choose a shorter release name, or set fullnameOverride.") }}{{ end }}
{{- $name }}
{{- end }}

{{- define "strongroom.image" -}}
{{ required "The value image is missing. Build it with ./package --container, push it, and add --set image=NAME:TAG." .Values.image | quote }}
{{- end }}

{{- define "strongroom.pullPolicy" -}}
{{- with .Values.imagePullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end }}

{{- define "strongroom.serviceAccount" -}}
{{- $account := default dict .Values.serviceAccount }}
{{- if $account.name }}{{ $account.name }}{{ else if $account.create }}{{ include "strongroom.name" . }}{{ end }}
{{- end }}

{{- define "strongroom.etcdDomain" -}}
{{ include "strongroom.name" . }}-etcd.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "strongroom.pod" -}}
{{- $values := (first .).Values -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson $values.imagePullSecrets }}
nodeSelector: {{ toJson $values.nodeSelector }}
tolerations: {{ toJson $values.tolerations }}
priorityClassName: {{ quote $values.priorityClassName }}
securityContext: {{ toJson $values.podSecurityContext }}
{{- with include "strongroom.serviceAccount" (first .) }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- $ownPods := dict "matchLabels" (include "strongroom.labels" . | fromYaml) }}
{{- $affinity := deepCopy (default dict $values.affinity) }}
{{- if and $values.topologyKey (not $values.dev.enabled) }}
{{- $apart := default dict $affinity.podAntiAffinity }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $rules := append (default list (get $apart $required)) (dict "topologyKey" $values.topologyKey "labelSelector" $ownPods) }}
{{- $_ := set $affinity "podAntiAffinity" (set $apart $required $rules) }}
{{- end }}
{{- with $affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- with $values.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- range . }}
  - {{ set (deepCopy .) "labelSelector" (default $ownPods .labelSelector) | toJson }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if the chart runs etcd. */}}
{{- define "strongroom.runsEtcd" -}}
{{ if and (not .Values.dev.enabled) (gt (int .Values.replicas) 1) (not .Values.etcd.endpoints) }}true{{ end }}
{{- end }}

{{/* The members of etcd, separated by commas. Empty if the records are in SQLite. */}}
{{- define "strongroom.etcdEndpoints" -}}
{{- $all := .Values.etcd.endpoints }}
{{- if include "strongroom.runsEtcd" . }}
{{- range until 3 }}{{ $all = append $all (printf "%s-etcd-%d.%s:2379" (include "strongroom.name" $) . (include "strongroom.etcdDomain" $)) }}{{ end }}
{{- end }}
{{- join "," $all }}
{{- end }}

{{/* Appends the items of a value to a list in YAML. */}}
{{- define "strongroom.items" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "strongroom.set" -}}
{{- $values := (first .).Values -}}
serviceName: {{ include "strongroom.name" (first .) }}-{{ last . }}
replicas: {{ eq (last .) "etcd" | ternary 3 $values.replicas }}
podManagementPolicy: Parallel # the first pod can't become ready alone
minReadySeconds: {{ $values.minReadySeconds }}
selector:
  matchLabels: {{ include "strongroom.labels" . }}
volumeClaimTemplates:
  - metadata: { name: data }
    spec:
      accessModes: [ReadWriteOnce]
      {{- with $values.storageClass }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources:
        requests: { storage: {{ eq (last .) "etcd" | ternary $values.etcd.storage $values.storage }} }
{{- end }}
