#ifndef STRONGROOM_KSP_POOL_H
#define STRONGROOM_KSP_POOL_H

#include "provider.h"

typedef CK_RV pool_work(CK_SESSION_HANDLE session, void *argument);

// Runs the work in a session that is logged in. If the login has ended, logs in again and repeats the work.
// NTE_BAD_KEYSET: the key does not exist.
SECURITY_STATUS pool_run(pool_work *work, void *argument);

#endif
