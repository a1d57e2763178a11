#include "base/config.h"

// The file that `configure-dyn` writes.
const char sr_default_config[] = "cloudhsm-dyn.cfg";
