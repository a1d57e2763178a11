# One HSM and the KMS. Set up the volume first: docs/operate/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: strongroom
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: strongroom }
  ports:
    - { name: hsm, port: 2223 }
    - { name: kms, port: 2226 }
    - { name: kmip, port: 5696 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: strongroom
spec:
  serviceName: strongroom
  replicas: 1 # a second pod would have an empty volume, and would not start
  selector:
    matchLabels: { app.kubernetes.io/name: strongroom }
  template:
    metadata:
      labels: { app.kubernetes.io/name: strongroom }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch # otherwise each start would make private files readable for the group
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        # Each pod has a new IP address, and the HSM must serve at it.
        - name: address
          image: strongroom
          args: [hsm, set-address, --address, "$(POD_IP)"]
          env:
            - { name: STRONGROOM_DIR, value: /var/lib/strongroom/deployment }
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/strongroom }
      containers:
        - name: strongroom
          image: strongroom
          env:
            - { name: STRONGROOM_DIR, value: /var/lib/strongroom/deployment }
          ports:
            - { name: hsm, containerPort: 2223 }
            - { name: kms, containerPort: 2226 }
            - { name: hsm-metrics, containerPort: 9223 }
            - { name: kms-metrics, containerPort: 9224 }
          # There is no liveness probe. The supervisor restarts processes that fail, and a restart of the pod would seal the HSM.
          readinessProbe:
            exec:
              command: [/usr/lib/strongroom/container-health]
            periodSeconds: 10
            timeoutSeconds: 15
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/strongroom }
            - { name: passphrase, mountPath: /run/secrets, readOnly: true }
      volumes:
        - name: passphrase
          secret: { secretName: strongroom, defaultMode: 288, optional: true } # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
---
# Only pods with the label strongroom-client=true reach the HSM and the KMS. Add a rule for your Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: strongroom
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: strongroom }
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: { strongroom-client: "true" }
      ports:
        - { port: hsm }
        - { port: kms }
        - { port: 5696 } # KMIP
