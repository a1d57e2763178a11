{{/*
Pods are replaced one at a time only from 0.11.0. Its chart recorded no version, so the image's tag and ceremony.json must tell.
Scaling to 0 is not enough: Helm can't change some fields of an existing StatefulSet.
*/}}
{{- define "strongroom.refuseTooOld" -}}
{{- $name := include "strongroom.name" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-hsm") }}
{{- $data := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-hsm") | dig "data" dict }}
{{- if and $set $data (not $data.version) }}
{{- $tag := (first $set.spec.template.spec.containers).image | regexFind ":v?0\\.[0-9]+\\.[0-9]+" | trimPrefix ":" | default "0.11.0" }}
{{- if or (not (hasKey $data "ceremony.json")) (semverCompare "<0.11.0" $tag) }}
{{- fail (printf "This release is older than 0.11.0, so it can't be upgraded while it serves. Make a backup, and stop all pods, which keeps their volumes: kubectl delete statefulset --namespace %s --cascade=foreground --ignore-not-found %s-hsm %s-etcd. Then repeat the upgrade. If the release has 0.11.0 under a tag of your own, add --set allowDowntimeInRevision=%d instead." .Release.Namespace $name $name .Release.Revision) }}
{{- end }}
{{- end }}
{{- end }}

{{/* A rolling update stops the last pod without checking the others. Each further pod stops only when those after it are ready. */}}
{{- define "strongroom.keepLastHsm" -}}
{{- $name := print (include "strongroom.name" .) "-hsm" }}
{{- $before := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int }}
{{- $ready := list }}
{{- range $number := until $before }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name $number) }}
{{- range dig "status" "conditions" list $pod }}
{{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $ready = append $ready $number }}{{ end }}
{{- end }}
{{- end }}
{{- if and $ready (ge (first $ready) (max 1 (sub .Values.replicas 1))) }}
{{- fail (printf "No pod before %s-%d is ready, so this upgrade could stop the last HSM that serves. Repair or unseal those pods first, or add --set allowDowntimeInRevision=%d." $name (first $ready) .Release.Revision) }}
{{- end }}
{{- end }}

{{/* Under a new name, Helm would delete all pods, and the other checks would find nothing to compare. */}}
{{- define "strongroom.keepName" -}}
{{- $names := list }}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace "" | dig "items" list }}
{{- $labels := dig "spec" "selector" "matchLabels" dict . }}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (eq (get $labels "app.kubernetes.io/component") "hsm") }}
{{- $names = append $names .metadata.name }}
{{- end }}
{{- end }}
{{- if and $names (not (has (print (include "strongroom.name" .) "-hsm") $names)) }}
{{- fail (printf "These values would rename %s, which stops the cluster. Keep nameOverride and fullnameOverride as they were, or add --set allowDowntimeInRevision=%d." (first $names) .Release.Revision) }}
{{- end }}
{{- end }}

{{/* The container serves until all nodes have taken it out of the Service. While the file exists, its servers close each connection after an answer. */}}
{{- define "strongroom.drain" -}}
preStop:
  exec:
    command: [sh, -c, 'touch "$STRONGROOM_DRAIN_FILE"; sleep {{ .Values.drainSeconds }}; rm "$STRONGROOM_DRAIN_FILE"']
{{- end }}
