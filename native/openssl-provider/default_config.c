#include "config.h"

// What `configure-openssl-provider` writes.
const char sr_default_config[] = "/opt/cloudhsm/etc/cloudhsm-openssl-provider.cfg";
