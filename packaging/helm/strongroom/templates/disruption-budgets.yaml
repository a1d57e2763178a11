{{- if not .Values.dev.enabled }}
{{- range include "strongroom.runsEtcd" . | empty | ternary (list "hsm") (list "hsm" "etcd") }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "strongroom.name" $ }}-{{ . }}
  labels: {{ include "strongroom.objectLabels" (list $ .) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "strongroom.labels" (list $ .) }}
{{- end }}
{{- end }}
