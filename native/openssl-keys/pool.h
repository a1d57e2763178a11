// Work in a session that is logged in. For the functions of hsm.h.
#ifndef STRONGROOM_KEYS_POOL_H
#define STRONGROOM_KEYS_POOL_H

#include "pkcs11.h"

typedef CK_RV hsm_work(CK_SESSION_HANDLE session, void *argument);

// Takes a session from the pool for one piece of work. If the login has ended, logs in again and repeats the work.
CK_RV hsm_in_session(hsm_work *done, void *argument);

// The first cluster: a PIN must not be tried, and count as a wrong one, on others.
CK_RV hsm_first_slot(CK_SLOT_ID *slot);

#endif
