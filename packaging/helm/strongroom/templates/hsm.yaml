{{- if not .Values.dev.enabled }}
{{- $name := include "strongroom.name" . }}
{{- $etcd := list }}
{{- range until 3 }}{{ $etcd = append $etcd (printf "%s-etcd-%d.%s:2379" $name . (include "strongroom.etcdDomain" $)) }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-hsm
data:
  {{- (.Files.Glob "files/*").AsConfig | nindent 2 }}
  answers.json: |
    {
      "organisation": {{ toJson .Values.setup.organisation }},
      "ceremony": "/media/vault/roots",
      "ca": "/media/vault/ca",
      "admin_keys": "/media/vault/admins",
      "mode": "NON_FIPS",
      "root_of_trust": "passphrase",
      "hsm_passphrase_file": "/run/secrets/passphrase",
      "hsms": ["POD_IP"],
      "admins": {{ toJson .Values.setup.admins }},
      "applications": {{ toJson .Values.setup.applications }},
      "kms": "0.0.0.0",
      "backups": "none"
    }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-hsm
spec:
  {{- include "strongroom.set" (list . "hsm") | nindent 2 }}
  template:
    metadata:
      labels: {{ include "strongroom.labels" (list . "hsm") }}
    spec:
      {{- include "strongroom.pod" (list . "hsm") | nindent 6 }}
      terminationGracePeriodSeconds: 90
      containers:
        - name: strongroom
          image: {{ include "strongroom.image" . }}
          command: [sh, /etc/chart/start]
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: STRONGROOM_DIR, value: /var/lib/strongroom/deployment }
            - { name: ETCDCTL_ENDPOINTS, value: {{ join "," $etcd | quote }} }
            - { name: ETCDCTL_CACERT, value: /etc/etcd/ca.crt }
            - { name: ETCDCTL_CERT, value: /etc/etcd/tls.crt }
            - { name: ETCDCTL_KEY, value: /etc/etcd/tls.key }
          ports:
            - { name: hsm, containerPort: 2223 }
            - { name: kms, containerPort: 2226 }
            - { name: metrics, containerPort: 9223 }
            - { name: kms-metrics, containerPort: 9224 }
          # There is no liveness probe. The supervisor restarts processes that fail, and a restart of the pod would seal the HSM.
          readinessProbe:
            exec:
              command: [sh, /etc/chart/ready]
            timeoutSeconds: 15
          resources: {{ toJson .Values.resources }}
          securityContext: {{ include "strongroom.containerSecurity" . }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/strongroom }
            - { name: chart, mountPath: /etc/chart, readOnly: true }
            - { name: etcd, mountPath: /etc/etcd, readOnly: true }
            - { name: passphrase, mountPath: /run/secrets, readOnly: true }
            - { name: vault, mountPath: /media/vault }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: chart, configMap: { name: {{ $name }}-hsm } }
        - { name: etcd, secret: { secretName: {{ $name }}-etcd-client, defaultMode: 288 } } # 0440
        - { name: passphrase, secret: { secretName: {{ $name }}-passphrase, defaultMode: 288, optional: true } }
        - { name: vault, emptyDir: { medium: Memory } } # the roots, the CA and the admins' keys must not stay on a disk
        - { name: tmp, emptyDir: { medium: Memory } }
{{- end }}
