# docs/operate/helm.md has the steps.

# Required. Build the image with `./package --container`, and push it to your registry.
image: ""
imagePullSecrets: []
resources:
  requests: { cpu: 250m, memory: 512Mi }
nodeSelector: {}
tolerations: []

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
clusterDomain: cluster.local
# No two HSMs, and no two members of etcd, run on nodes with the same value of this label. Empty: no rule.
topologyKey: kubernetes.io/hostname
storageClass: "" # empty: the default class
storage: 20Gi

# The answers for `strongroom init`. Changes after the setup have no effect.
setup:
  organisation: Example Ltd
  admins: [admin, alice, bob]
  applications: [app]

etcd:
  image: registry.k8s.io/etcd:3.5.21-0
  # Set this to "existing" before you replace a member's volume.
  initialClusterState: new
  storage: 8Gi
  resources:
    requests: { cpu: 100m, memory: 256Mi }
