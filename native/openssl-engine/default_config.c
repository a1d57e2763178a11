#include "config.h"

// The file that `configure-dyn` writes.
const char sr_default_config[] = "/opt/cloudhsm/etc/cloudhsm-dyn.cfg";
