#include "config.h"

// The file that `configure-pkcs11` writes.
const char sr_usual_config[] = "/opt/cloudhsm/etc/cloudhsm-pkcs11.cfg";
