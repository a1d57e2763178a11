package com.amazonaws.cloudhsm.jce.provider;

import java.util.Collections;
import java.util.UUID;
import strongroom.jce.encoding.JsonObject;

/** A configuration in code, for programs that use several clusters or users. */
public final class CloudHsmProviderConfig {
    final String providerName;
    /** The text of a configuration file. */
    final String text;

    private CloudHsmProviderConfig(String providerName, String text) {
        this.providerName = providerName;
        this.text = text;
    }

    public static CloudHsmProviderConfigBuilder builder() {
        return new CloudHsmProviderConfigBuilder();
    }

    public static final class CloudHsmProviderConfigBuilder {
        private CloudHsmCluster cluster;
        private CloudHsmLoggingConfig logging;

        public CloudHsmProviderConfigBuilder withCluster(CloudHsmCluster cluster) {
            this.cluster = cluster;
            return this;
        }

        public CloudHsmProviderConfigBuilder withCloudHsmLogging(CloudHsmLoggingConfig logging) {
            this.logging = logging;
            return this;
        }

        public CloudHsmProviderConfig build() {
            if (cluster == null) {
                throw new IllegalStateException("The configuration has no cluster. Call withCluster()");
            }
            JsonObject file = new JsonObject()
                    .put("clusters", Collections.singletonList(new JsonObject().put("cluster", cluster.settings)))
                    .put("logging", logging == null ? null : logging.settings);
            return new CloudHsmProviderConfig(cluster.identifier == null ? "CloudHSM-" + UUID.randomUUID() : cluster.identifier, file.toString());
        }
    }
}
