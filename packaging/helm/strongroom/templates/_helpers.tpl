{{/* The templates for labels, pods and sets take a list: the root context and a component (hsm, etcd or dev). */}}
{{- define "strongroom.labels" -}}
{ app.kubernetes.io/name: strongroom, app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}, app.kubernetes.io/component: {{ last . }} }
{{- end }}

{{/* As a subchart, it must not take the names of its parent's objects. */}}
{{- define "strongroom.name" -}}
{{- $name := contains "strongroom" .Release.Name | ternary .Release.Name (print .Release.Name "-strongroom") }}
{{- if gt (len $name) 47 }}{{ fail (print "The name " $name " has more than 47 characters. Choose a shorter release name.") }}{{ end }}
{{- $name }}
{{- end }}

{{- define "strongroom.image" -}}
{{ required "The value image is missing. Build it with ./package --container, push it, and add --set image=NAME:TAG." .Values.image | quote }}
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
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch # otherwise each start would make private files readable for the group
  seccompProfile: { type: RuntimeDefault }
{{- if and $values.topologyKey (not $values.dev.enabled) }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: {{ quote $values.topologyKey }}
        labelSelector:
          matchLabels: {{ include "strongroom.labels" . }}
{{- end }}
{{- end }}

{{- define "strongroom.containerSecurity" -}}
{ allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{- define "strongroom.set" -}}
{{- $values := (first .).Values -}}
serviceName: {{ include "strongroom.name" (first .) }}-{{ last . }}
replicas: 3
podManagementPolicy: Parallel # the first pod can't become ready alone
minReadySeconds: 15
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
