package com.amazonaws.cloudhsm.jce.provider;

import strongroom.jce.encoding.JsonObject;

/** The log of a provider that is configured in code. Without a file, the log is standard error. */
public final class CloudHsmLoggingConfig {
    final JsonObject settings;

    private CloudHsmLoggingConfig(JsonObject settings) {
        this.settings = settings;
    }

    public static CloudHsmLoggingConfigBuilder builder() {
        return new CloudHsmLoggingConfigBuilder();
    }

    public static final class CloudHsmLoggingConfigBuilder {
        private String file;
        private String type;
        private String level;
        private String interval;

        public CloudHsmLoggingConfigBuilder withLogFile(String file) {
            this.file = file;
            return this;
        }

        /** file or term. */
        public CloudHsmLoggingConfigBuilder withLogType(String type) {
            this.type = type;
            return this;
        }

        /** error, warn, info, debug or trace. */
        public CloudHsmLoggingConfigBuilder withLogLevel(String level) {
            this.level = level;
            return this;
        }

        /** never, hourly, daily or weekly. */
        public CloudHsmLoggingConfigBuilder withLogInterval(String interval) {
            this.interval = interval;
            return this;
        }

        public CloudHsmLoggingConfig build() {
            return new CloudHsmLoggingConfig(new JsonObject().put("log_file", file).put("log_type", type).put("log_level", level).put("log_interval", interval));
        }
    }
}
