{{/*
Not empty during the first upgrade from 0.9.0. Kubernetes has added a partition to that StatefulSet, and refuses OnDelete beside it.
Server-side apply can remove only fields that it has set. So this upgrade sets a partition that holds all pods, and the next one removes it.
*/}}
{{- define "strongroom.etcdIsHeld" -}}
{{- if include "strongroom.runsEtcd" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (print (include "strongroom.name" .) "-etcd") }}
{{- if lt (dig "spec" "updateStrategy" "rollingUpdate" "partition" 3 $set | int) 3 }}true{{ end }}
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

{{- define "strongroom.drainSeconds" -}}
{{ hasKey .Values "drainSeconds" | ternary .Values.drainSeconds 5 }}
{{- end }}

{{/* The container serves until all nodes have taken it out of the Service. While the file exists, its servers close each connection after an answer. */}}
{{- define "strongroom.drain" -}}
preStop:
  exec:
    command: [sh, -c, 'touch "$STRONGROOM_DRAIN_FILE"; sleep {{ include "strongroom.drainSeconds" . }}; rm "$STRONGROOM_DRAIN_FILE"']
{{- end }}
