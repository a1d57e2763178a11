{{- if .Values.dev.enabled }}
{{- $name := include "strongroom.name" . }}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-hsm") }}
{{- fail "This release is a production cluster, so dev.enabled is refused. Install another release for development." }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dev
  labels: {{ include "strongroom.objectLabels" (list . "dev") }}
data:
  seed.yaml: {{ quote .Values.dev.seed }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-dev
  labels: {{ include "strongroom.objectLabels" (list . "dev") }}
spec:
  replicas: 1
  strategy: { type: Recreate } # two pods would have different keys
  selector:
    matchLabels: {{ include "strongroom.labels" (list . "dev") }}
  template:
    metadata:
      labels: {{ include "strongroom.podLabels" (list . "dev") }}
      # A new seed replaces the pod.
      annotations: {{ merge (dict "checksum/seed" (sha256sum .Values.dev.seed)) .Values.podAnnotations | toJson }}
    spec:
      {{- include "strongroom.pod" (list . "dev") | nindent 6 }}
      containers:
        - name: strongroom
          image: {{ include "strongroom.image" . }}
          {{- include "strongroom.pullPolicy" . | indent 10 }}
          args: [dev]
          env:
            - { name: STRONGROOM_DIR, value: /tmp/deployment }
            - { name: STRONGROOM_DEV_DIR, value: /tmp/deployment }
            {{- range $key, $value := pick .Values.dev "account" "region" "pin" }}
            {{- if $value }}
            - { name: STRONGROOM_DEV_{{ upper $key }}, value: {{ replace "$" "$$" $value | quote }} }
            {{- end }}
            {{- end }}
            {{- if .Values.dev.seed }}
            - { name: STRONGROOM_DEV_SEED, value: /etc/chart/seed.yaml }
            {{- end }}
            {{- include "strongroom.items" .Values.extraEnv | indent 12 }}
          ports:
            - { name: kms, containerPort: 4566 }
          readinessProbe:
            httpGet: { path: /_strongroom/health, port: 4566 }
            periodSeconds: 2
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: chart, mountPath: /etc/chart, readOnly: true }
            {{- include "strongroom.items" .Values.extraVolumeMounts | indent 12 }}
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: chart, configMap: { name: {{ $name }}-dev } }
        {{- include "strongroom.items" .Values.extraVolumes | indent 8 }}
{{- end }}
