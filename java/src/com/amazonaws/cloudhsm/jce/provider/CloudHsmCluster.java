package com.amazonaws.cloudhsm.jce.provider;

import java.util.ArrayList;
import java.util.List;
import strongroom.jce.encoding.JsonObject;
import strongroom.jce.library.Connection;

/** A cluster that is configured in code. */
public final class CloudHsmCluster {
    /** The provider's name, or null. */
    final String identifier;
    final JsonObject settings;

    private CloudHsmCluster(String identifier, JsonObject settings) {
        this.identifier = identifier;
        this.settings = settings;
    }

    public static CloudHsmClusterBuilder builder() {
        return new CloudHsmClusterBuilder();
    }

    public static final class CloudHsmClusterBuilder {
        private final List<JsonObject> servers = new ArrayList<>();
        private String identifier;
        private String caFile;
        private String keyHash;
        private String clientCertificate;
        private String clientKey;
        private boolean allowsExtraction;
        private boolean allowsLocalSocket = true;

        /** Becomes the name of the provider. */
        public CloudHsmClusterBuilder withClusterUniqueIdentifier(String identifier) {
            this.identifier = identifier;
            return this;
        }

        public CloudHsmClusterBuilder withHsmCAFilePath(String path) {
            caFile = path;
            return this;
        }

        /** Only in Strongroom: accepts only the cluster with this key. By default, the first server with a certificate from the CA is trusted. */
        public CloudHsmClusterBuilder withClusterKeySha256(String hexadecimal) {
            keyHash = hexadecimal;
            return this;
        }

        /** For clusters that enforce mTLS. */
        public CloudHsmClusterBuilder withClientCertPath(String path) {
            clientCertificate = path;
            return this;
        }

        public CloudHsmClusterBuilder withClientKeyPath(String path) {
            clientKey = path;
            return this;
        }

        /** Both of CloudHSM's types mean the same here. */
        public CloudHsmClusterBuilder withClusterType(String type) {
            if (!"hsm1".equals(type) && !"hsm2m".equals(type)) {
                throw new IllegalArgumentException("Unknown cluster type " + type + ". Known types: hsm1, hsm2m");
            }
            return this;
        }

        public CloudHsmClusterBuilder withOptions(OptionalParameters option, boolean value) {
            if (option == OptionalParameters.CLEAR_KEY_EXTRACTION_IN_SOFTWARE) {
                allowsExtraction = value;
            } else if (option == OptionalParameters.LOCAL_SOCKET) {
                allowsLocalSocket = value;
            }
            return this;
        }

        /** Adds an HSM. One is enough, because the cluster names the others. */
        public CloudHsmClusterBuilder withServer(CloudHsmServer server) {
            servers.add(server.settings);
            return this;
        }

        public CloudHsmCluster build() {
            JsonObject settings = new JsonObject()
                    .put("hsm_ca_file", caFile == null ? "/opt/cloudhsm/etc/customerCA.crt" : caFile)
                    .put("cluster_key_sha256", keyHash)
                    .put("client_cert_hsm_tls_path", clientCertificate)
                    .put("client_key_hsm_tls_path", clientKey)
                    .put("servers", servers)
                    .put("options", new JsonObject().put(Connection.EXTRACTION_OPTION, allowsExtraction).put("disable_local_socket", !allowsLocalSocket));
            return new CloudHsmCluster(identifier, settings);
        }
    }
}
