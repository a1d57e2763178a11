#include "config.h"

// The file that `configure-pkcs11` writes.
const char sr_default_config[] = "/opt/cloudhsm/etc/cloudhsm-pkcs11.cfg";
