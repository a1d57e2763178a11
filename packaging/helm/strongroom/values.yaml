# docs/operate/helm.md has the steps.

# Required. Build the image with `./package --container`, and push it to your registry.
image: ""
imagePullSecrets: []
resources:
  requests: { cpu: 250m, memory: 512Mi }
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
# If the platform chooses the ids, as OpenShift does, set these three and servers.runAsUser to null.
podSecurityContext:
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
# For the HSM's container, and for the pod for tests.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

service:
  type: ClusterIP
  annotations: {}

# One pod for tests, which accepts any access key and loses its keys when it is replaced.
dev:
  enabled: false
  # Empty values keep the defaults of `strongroom dev`.
  account: ""
  region: ""
  pin: ""
  seed: "" # the text of a seed file: --set-file dev.seed=seed.yaml

networkPolicy:
  enabled: true
  # The peers that can reach the HSMs and the KMS. An empty list allows none.
  clients:
    - namespaceSelector: {}
      podSelector:
        matchLabels: { strongroom-client: "true" }
  # The peers that can read metrics.
  monitoring: []

# The remaining values apply only to production.
# The number of HSMs. A single one stores its records on its own volume, unless etcd.endpoints is set.
replicas: 3
clusterDomain: cluster.local
# No two HSMs, and no two members of etcd, run on nodes with the same value of this label. Empty: no rule.
topologyKey: kubernetes.io/hostname
storageClass: "" # empty: the default class
storage: 20Gi

# The container of the KMS, the other servers and the console. Its user can't read the HSM's files.
servers:
  runAsUser: 998 # null: the servers run in the HSM's container
  resources:
    requests: { cpu: 250m, memory: 256Mi }
  extraEnv: []
  extraVolumeMounts: []

# What unseals new HSMs: docs/operate/roots-of-trust.md. Mount devices, modules and files with extraVolumes.
rootOfTrust:
  kind: passphrase # or shares, tpm2, tpm2+passphrase, pkcs11, kms, file
  # The holders of the shares or recovery shares, and how many of them are needed.
  holders: [ana, ben, cem]
  threshold: 2
  tpm: "" # empty: device:/dev/tpmrm0
  # For pkcs11 and kms: the key's URI or ARN, and the path of the file with its variables.
  externalKey: ""
  externalKeyEnv: ""

# Where the daily backups go. Set claim or s3.location before the ceremony. Otherwise backups stay on the pods' own volumes.
backups:
  claim: "" # a ReadWriteMany claim, which is mounted at /backups
  s3:
    location: "" # s3://BUCKET/PREFIX
    endpoint: amazon # or a URL
    region: us-east-1
    secret: "" # mounted at /etc/backups. Its key `credentials` has the format of ~/.aws/credentials
    privateCa: false # true: the secret's key `ca.crt` has the server's CA

# The answers for `strongroom init`. Changes after the setup have no effect.
setup:
  organisation: Example Ltd
  admins: [admin, alice, bob]
  applications: [app]

etcd:
  # HOST:PORT of each member of an existing etcd. The secret NAME-etcd-client must then have ca.crt, tls.crt and tls.key.
  endpoints: []
  image: registry.k8s.io/etcd:3.5.21-0
  # Set this to "existing" before you replace a member's volume.
  initialClusterState: new
  storage: 8Gi
  resources:
    requests: { cpu: 100m, memory: 256Mi }
