# For kube-apiserver --encryption-provider-config, from Kubernetes 1.29 on.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - kms:
          apiVersion: v2
          name: strongroom
          endpoint: unix:///run/strongroom-kms/kms.sock
          timeout: 10s
      # Reads the secrets that were stored before encryption was enabled. Remove it when all secrets are encrypted.
      - identity: {}
