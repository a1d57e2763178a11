{{- if not .Values.dev.enabled }}
{{- $name := include "strongroom.name" . }}
{{- $etcd := include "strongroom.etcdEndpoints" . }}
{{- $dir := "/var/lib/strongroom/deployment" }}
{{- $serversUser := int .Values.servers.runAsUser }}
{{- if and $serversUser (eq $serversUser (int (default .Values.podSecurityContext.runAsUser .Values.securityContext.runAsUser))) }}
{{- fail "servers.runAsUser must differ from the HSM's user, or be null." }}
{{- end }}
{{- if ne (int .Values.allowDowntimeInRevision) .Release.Revision }}{{ include "strongroom.keepName" . }}{{ include "strongroom.refuseTooOld" . }}{{ include "strongroom.keepLastHsm" . }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-hsm
  labels: {{ include "strongroom.objectLabels" (list . "hsm") }}
spec:
  {{- include "strongroom.set" (list . "hsm") | nindent 2 }}
  template:
    metadata:
      labels: {{ include "strongroom.podLabels" (list . "hsm") }}
      {{- $names := default list .Values.extraNames | toJson | sha256sum }}
      # A pod adds new names to its certificate when it starts.
      annotations: {{ merge (dict "kubectl.kubernetes.io/default-container" "strongroom" "checksum/names" $names) .Values.podAnnotations | toJson }}
    spec:
      {{- include "strongroom.pod" (list . "hsm") | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 90 }}
      initContainers:
        # Otherwise Kubernetes would create the folder for the servers' mount, and root would own it.
        - name: folder
          image: {{ include "strongroom.image" . }}
          {{- include "strongroom.pullPolicy" . | indent 10 }}
          # The ceremony writes begin-again on the kept volume of a removed HSM. The old files stay, because they contain its logs.
          command:
            - sh
            - -ec
            - |
              cd /var/lib/strongroom
              if [ -e begin-again ]; then
                  rm -f setup-done admission
                  [ ! -d {{ $dir }} ] || mv {{ $dir }} "removed-$(date +%s)"
                  sync . && rm begin-again && sync .
              fi
              mkdir -p {{ $dir }}
          resources: {{ toJson .Values.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/strongroom }
      containers:
        - name: strongroom
          image: {{ include "strongroom.image" . }}
          {{- include "strongroom.pullPolicy" . | indent 10 }}
          command: [sh, /etc/chart/start]
          lifecycle:
            {{- include "strongroom.drain" . | nindent 12 }}
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: STRONGROOM_DIR, value: {{ $dir }} }
            - { name: STRONGROOM_DRAIN_FILE, value: /tmp/draining }
            - { name: CREDENTIALS_DIRECTORY, value: /etc/credentials } # platforms add their own mounts below /run/secrets
            {{- if $serversUser }}
            - { name: STRONGROOM_SERVERS_USER, value: {{ quote $serversUser }} }
            {{- end }}
            {{- if $etcd }}
            - { name: STRONGROOM_DEFAULT_STORE, value: etcd }
            - { name: ETCDCTL_ENDPOINTS, value: {{ quote $etcd }} }
            - { name: ETCDCTL_CACERT, value: /etc/etcd/ca.crt }
            - { name: ETCDCTL_CERT, value: /etc/etcd/tls.crt }
            - { name: ETCDCTL_KEY, value: /etc/etcd/tls.key }
            {{- end }}
            {{- include "strongroom.items" .Values.extraEnv | indent 12 }}
          ports:
            - { name: hsm, containerPort: 2223 }
            - { name: kms, containerPort: 2226 }
            - { name: metrics, containerPort: 9223 }
            - { name: kms-metrics, containerPort: 9224 }
          # There is no liveness probe. The supervisor restarts processes that fail, and a restart of the pod would seal the HSM.
          readinessProbe:
            exec:
              # At the end of a ceremony, process 1 becomes the supervisor and restarts the servers. The Service must send no calls before that.
              command:
                - sh
                - -c
                - |
                  grep -qsx 1 "$STRONGROOM_DIR/supervisor.pid" && exec strongroom ready
                  echo "not ready: the pod is starting, or waits for the ceremony" && exit 1
            periodSeconds: 5
            timeoutSeconds: 15
          resources: {{ toJson .Values.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/strongroom }
            - { name: chart, mountPath: /etc/chart, readOnly: true }
            - { name: passphrase, mountPath: /etc/credentials, readOnly: true }
            - { name: vault, mountPath: /media/vault }
            - { name: tmp, mountPath: /tmp }
            {{- if $etcd }}
            - { name: etcd, mountPath: /etc/etcd, readOnly: true }
            {{- end }}
            {{- if .Values.backups.claim }}
            - { name: backups, mountPath: /backups }
            {{- else if .Values.backups.s3.secret }}
            - { name: backups, mountPath: /etc/backups, readOnly: true }
            {{- end }}
            {{- include "strongroom.items" .Values.extraVolumeMounts | indent 12 }}
        {{- if $serversUser }}
        # The supervisor starts the servers through this launcher, and prints their logs.
        - name: servers
          image: {{ include "strongroom.image" . }}
          {{- include "strongroom.pullPolicy" . | indent 10 }}
          command: [strongroom, serve, --part, launcher]
          workingDir: /
          lifecycle:
            {{- include "strongroom.drain" . | nindent 12 }}
          env:
            - { name: STRONGROOM_DIR, value: {{ $dir }} }
            - { name: STRONGROOM_DRAIN_FILE, value: /tmp/draining }
            {{- include "strongroom.items" .Values.servers.extraEnv | indent 12 }}
          resources: {{ toJson .Values.servers.resources }}
          securityContext: {{ set (deepCopy .Values.securityContext) "runAsUser" $serversUser | toJson }}
          volumeMounts:
            - { name: data, mountPath: {{ $dir }}, subPath: deployment }
            - { name: servers-tmp, mountPath: /tmp }
            {{- include "strongroom.items" .Values.servers.extraVolumeMounts | indent 12 }}
        {{- end }}
      volumes:
        - { name: chart, configMap: { name: {{ $name }}-hsm } }
        - { name: passphrase, secret: { secretName: {{ $name }}-passphrase, defaultMode: 288, optional: true } } # 0440
        - { name: vault, emptyDir: { medium: Memory } } # the CAs and the admins' keys must not stay on a disk
        - { name: tmp, emptyDir: { medium: Memory } }
        - { name: servers-tmp, emptyDir: { medium: Memory } }
        {{- if $etcd }}
        - { name: etcd, secret: { secretName: {{ $name }}-etcd-client, defaultMode: 288, optional: true } } # the ceremony creates it in a running pod
        {{- end }}
        {{- if .Values.backups.claim }}
        - { name: backups, persistentVolumeClaim: { claimName: {{ quote .Values.backups.claim }} } }
        {{- else if .Values.backups.s3.secret }}
        - { name: backups, secret: { secretName: {{ quote .Values.backups.s3.secret }}, defaultMode: 288 } }
        {{- end }}
        {{- include "strongroom.items" .Values.extraVolumes | indent 8 }}
{{- end }}
