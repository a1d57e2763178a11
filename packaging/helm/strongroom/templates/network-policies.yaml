{{- if .Values.networkPolicy.enabled }}
{{- range $component := .Values.dev.enabled | ternary (list "dev") (include "strongroom.runsEtcd" . | empty | ternary (list "hsm") (list "hsm" "etcd")) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "strongroom.name" $ }}-{{ $component }}
  labels: {{ include "strongroom.objectLabels" (list $ $component) }}
spec:
  podSelector:
    matchLabels: {{ include "strongroom.labels" (list $ $component) }}
  policyTypes: [Ingress]
  # A rule with an empty list of peers would allow everyone, so such rules are left out.
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "strongroom.labels" (list $ $component) }}
    {{- if eq $component "etcd" }}
    - from:
        - podSelector:
            matchLabels: {{ include "strongroom.labels" (list $ "hsm") }}
      ports: [{ port: etcd }]
    {{- else if $.Values.networkPolicy.clients }}
    - from: {{ toJson $.Values.networkPolicy.clients }}
      ports: [{ port: hsm }, { port: kms }, { port: 5696 }]
    {{- end }}
    {{- with $.Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{ port: metrics }, { port: kms-metrics }]
    {{- end }}
{{- end }}
{{- end }}
