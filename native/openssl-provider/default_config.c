#include "base/config.h"

// What `configure-openssl-provider` writes.
const char sr_default_config[] = "cloudhsm-openssl-provider.cfg";
