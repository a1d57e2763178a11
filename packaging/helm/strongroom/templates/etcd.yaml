{{- if include "strongroom.runsEtcd" . }}
{{- $name := print (include "strongroom.name" .) "-etcd" }}
{{- $domain := include "strongroom.etcdDomain" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ include "strongroom.objectLabels" (list . "etcd") }}
spec:
  {{- include "strongroom.set" (list . "etcd") | nindent 2 }}
  # A rolling update ignores the disruption budget, so it would stop a member while another is down.
  updateStrategy:
    type: OnDelete
  template:
    metadata:
      labels: {{ include "strongroom.podLabels" (list . "etcd") }}
      annotations: {{ merge (dict "kubectl.kubernetes.io/default-container" "etcd") .Values.podAnnotations | toJson }}
    spec:
      {{- include "strongroom.pod" (list . "etcd") | nindent 6 }}
      initContainers:
        # Decides whether the member starts with its data, creates a new etcd, or joins as a new member.
        - name: prepare
          image: {{ include "strongroom.image" . }}
          {{- include "strongroom.pullPolicy" . | indent 10 }}
          workingDir: /
          command:
            - strongroom
            - prepare-etcd
            - --host=$(POD_NAME).{{ $domain }}
            - --hosts={{ include "strongroom.etcdEndpoints" . | replace ":2379" "" }}
            - --data=/var/lib/etcd/data
            - --certificates=/etc/etcd
            - --settings
            - |
              name: $(POD_NAME)
              listen-client-urls: https://0.0.0.0:2379
              listen-peer-urls: https://0.0.0.0:2380
              listen-metrics-urls: http://0.0.0.0:2381
              advertise-client-urls: https://$(POD_NAME).{{ $domain }}:2379
              initial-advertise-peer-urls: https://$(POD_NAME).{{ $domain }}:2380
              enable-grpc-gateway: false
              pre-vote: true
              heartbeat-interval: 50
              election-timeout: 500
              {{- $tls := dict "client-cert-auth" true "trusted-ca-file" "/etc/etcd/ca.crt" "cert-file" "/etc/etcd/tls.crt" "key-file" "/etc/etcd/tls.key" }}
              client-transport-security: {{ toJson $tls }}
              peer-transport-security: {{ toJson $tls }}
              {{- /* This is the field behind --peer-cert-allowed-cn. The documented key allowed-cn is unknown before etcd 3.5.14, and has changed its type since. */}}
              PeerTLSInfo: { AllowedCN: member }
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          resources: {{ toJson .Values.etcd.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
            - { name: tls, mountPath: /etc/etcd, readOnly: true }
      containers:
        - name: etcd
          image: {{ quote .Values.etcd.image }}
          {{- include "strongroom.pullPolicy" . | indent 10 }}
          command: [etcd, --config-file=/var/lib/etcd/data/member/etcd.yaml]
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            # For `kubectl exec POD -- etcdctl`.
            - { name: ETCDCTL_ENDPOINTS, value: "https://$(POD_NAME).{{ $domain }}:2379" }
            - { name: ETCDCTL_CACERT, value: /etc/etcd/ca.crt }
            - { name: ETCDCTL_CERT, value: /etc/etcd/tls.crt }
            - { name: ETCDCTL_KEY, value: /etc/etcd/tls.key }
          ports:
            - { name: etcd, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          readinessProbe:
            httpGet: { path: /health, port: 2381 }
            periodSeconds: 2
            timeoutSeconds: 10
          resources: {{ toJson .Values.etcd.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
            - { name: tls, mountPath: /etc/etcd, readOnly: true }
      volumes:
        - { name: tls, secret: { secretName: {{ $name }}-member, defaultMode: 288 } } # 0440
{{- end }}
