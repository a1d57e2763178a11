#include "config.h"

// The file that `configure-dyn` writes.
const char sr_usual_config[] = "/opt/cloudhsm/etc/cloudhsm-dyn.cfg";
