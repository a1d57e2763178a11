{{- $name := include "strongroom.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ include "strongroom.objectLabels" (list . (.Values.dev.enabled | ternary "dev" "hsm")) }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
{{- if .Values.dev.enabled }}
  selector: {{ include "strongroom.labels" (list . "dev") }}
  ports:
    - { name: kms, port: 4566 }
{{- else }}
  selector: {{ include "strongroom.labels" (list . "hsm") }}
  ports:
    - { name: kms, port: 2226 }
    - { name: kmip, port: 5696 }
{{- range $component, $port := include "strongroom.runsEtcd" . | empty | ternary (dict "hsm" 2223) (dict "hsm" 2223 "etcd" 2379) }}
---
# Gives each pod a DNS name. The members of etcd need these names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $component }}
  labels: {{ include "strongroom.objectLabels" (list $ $component) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "strongroom.labels" (list $ $component) }}
  ports:
    - { name: {{ $component }}, port: {{ $port }} }
{{- end }}
{{- end }}
