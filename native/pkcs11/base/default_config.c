#include "base/config.h"

// The file that `configure-pkcs11` writes.
const char sr_default_config[] = "cloudhsm-pkcs11.cfg";
