{{- if (.Values.serviceAccount).create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "strongroom.serviceAccount" . | quote }}
  labels: {{ include "strongroom.objectLabels" (list . (.Values.dev.enabled | ternary "dev" "hsm")) }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false
{{- end }}
