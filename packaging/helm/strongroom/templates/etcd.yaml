{{- if include "strongroom.runsEtcd" . }}
{{- $name := print (include "strongroom.name" .) "-etcd" }}
{{- $domain := include "strongroom.etcdDomain" . }}
{{- $members := list }}
{{- range until 3 }}{{ $members = append $members (printf "%s-%d=https://%s-%d.%s:2380" $name . $name . $domain) }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  {{- include "strongroom.set" (list . "etcd") | nindent 2 }}
  template:
    metadata:
      labels: {{ include "strongroom.labels" (list . "etcd") }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "strongroom.pod" (list . "etcd") | nindent 6 }}
      containers:
        - name: etcd
          image: {{ quote .Values.etcd.image }}
          command:
            - etcd
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls=https://$(POD_IP):2379
            - --listen-peer-urls=https://$(POD_IP):2380
            - --listen-metrics-urls=http://$(POD_IP):2381
            - --advertise-client-urls=https://$(POD_NAME).{{ $domain }}:2379
            - --initial-advertise-peer-urls=https://$(POD_NAME).{{ $domain }}:2380
            - --initial-cluster={{ join "," $members }}
            - --initial-cluster-state={{ .Values.etcd.initialClusterState }}
            - --pre-vote
            - --heartbeat-interval=50
            - --election-timeout=500
            - --peer-cert-allowed-cn=member
            {{- range list "" "peer-" }}
            - --{{ . }}client-cert-auth
            - --{{ . }}trusted-ca-file=/etc/etcd/ca.crt
            - --{{ . }}cert-file=/etc/etcd/tls.crt
            - --{{ . }}key-file=/etc/etcd/tls.key
            {{- end }}
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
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
            timeoutSeconds: 10
          resources: {{ toJson .Values.etcd.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
            - { name: tls, mountPath: /etc/etcd, readOnly: true }
      volumes:
        - { name: tls, secret: { secretName: {{ $name }}-member, defaultMode: 288 } } # 0440
{{- end }}
