# The volume, and a pod in which you set up the cluster once. docs/operate/kubernetes.md has the steps.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-strongroom-0 # the StatefulSet uses the claim of this name
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: strongroom-setup
data:
  answers.json: |
    {
      "organisation": "Example Ltd",
      "ceremony": "/media/vault/roots",
      "ca": "/media/vault/ca",
      "admin_keys": "/media/vault/admins",
      "mode": "NON_FIPS",
      "root_of_trust": "passphrase",
      "hsm_passphrase_file": "/run/secrets/passphrase",
      "hsms": ["local"],
      "admins": ["admin", "alice", "bob"],
      "applications": ["app"],
      "kms": "0.0.0.0",
      "backups": "none"
    }
---
apiVersion: v1
kind: Pod
metadata:
  name: strongroom-setup
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  shareProcessNamespace: true # then the pod's process 1 collects the processes that have ended
  securityContext:
    runAsNonRoot: true
    runAsUser: 999
    runAsGroup: 999
    fsGroup: 999
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: setup
      image: strongroom
      args: [sleep, infinity]
      env:
        - { name: STRONGROOM_DIR, value: /var/lib/strongroom/deployment }
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /var/lib/strongroom }
        - { name: passphrase, mountPath: /run/secrets, readOnly: true }
        - { name: answers, mountPath: /etc/setup, readOnly: true }
        - { name: vault, mountPath: /media/vault }
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-strongroom-0 }
    - name: passphrase
      secret: { secretName: strongroom, defaultMode: 288 } # 0440
    - name: answers
      configMap: { name: strongroom-setup }
    - name: vault # the roots, the CA and the admins' keys must not stay on the volume
      emptyDir: { medium: Memory }
