package com.amazonaws.cloudhsm.jce.provider;

import strongroom.jce.encoding.JsonObject;

/** The address of an HSM. */
public final class CloudHsmServer {
    final JsonObject settings;

    private CloudHsmServer(JsonObject settings) {
        this.settings = settings;
    }

    public static CloudHsmServerBuilder builder() {
        return new CloudHsmServerBuilder();
    }

    public static final class CloudHsmServerBuilder {
        private String host;
        private Integer port;

        public CloudHsmServerBuilder withHostIP(String host) {
            this.host = host;
            return this;
        }

        /** The default is 2223. */
        public CloudHsmServerBuilder withPort(Integer port) {
            this.port = port;
            return this;
        }

        public CloudHsmServer build() {
            return new CloudHsmServer(new JsonObject().put("hostname", host).put("port", port));
        }
    }
}
