# docs/operate/helm.md has the steps.

# Required. Build the image with `./package --container`, and push it to your registry.
image: ""
imagePullPolicy: "" # empty: the default of Kubernetes
imagePullSecrets: []
# For a parent chart whose dependency has `condition: strongroom.enabled`.
enabled: true
# Set these two only when you install. The volumes, the secrets and the certificates depend on the name.
nameOverride: ""
fullnameOverride: ""
commonLabels: {} # for the chart's objects and pods
podLabels: {}
# The pods never call the API of Kubernetes, so they get no token.
serviceAccount:
  create: false
  name: ""
  annotations: {}
resources:
  requests: { cpu: 250m, memory: 512Mi }
nodeSelector: {}
tolerations: []
affinity: {} # applies in addition to topologyKey
topologySpreadConstraints: [] # without a labelSelector, the HSMs and the members of etcd are spread separately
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
# More DNS names or IP addresses for the KMS's certificate, such as those of a load balancer.
extraNames: []
# How long a deleted pod keeps serving. Raise it if your load balancer needs longer to stop using a pod.
drainSeconds: 5
# How long a new pod must be ready before it counts as available.
minReadySeconds: 15
# The upgrade to this revision of the release may stop the last HSM that serves. Later upgrades are checked again.
allowDowntimeInRevision: 0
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

# Where the daily backups go. Set claim, s3.location or none.
backups:
  none: false # true: backups stay on the pods' own volumes, and are lost with them
  claim: "" # a ReadWriteMany claim, which is mounted at /backups. The group runAsGroup must be able to write to it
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
  # These protections are on, unless rootOfTrust.kind is file: docs/operate/settings.md. To decline one, set it to false.
  # wrap_with_trusted: true
  # named_approvals: true
  # approve_rights: true

etcd:
  # HOST:PORT of each member of an existing etcd. The secret NAME-etcd-client must then have ca.crt, tls.crt and tls.key.
  endpoints: []
  # An upgrade does not restart etcd. Each of its pods gets changed values when it is next replaced.
  # Before you change to 3.6, all three pods must have run 3.5.26 or a later 3.5.
  image: registry.k8s.io/etcd:3.5.26-0
  storage: 8Gi
  resources:
    requests: { cpu: 100m, memory: 256Mi }
