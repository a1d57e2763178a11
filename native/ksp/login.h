// Logs in with a PIN that nobody types. Five wrong attempts lock the user in the HSM, so all programs of a Windows
// account together try a wrong PIN only once.
#ifndef STRONGROOM_KSP_LOGIN_H
#define STRONGROOM_KSP_LOGIN_H

#include "pkcs11.h"

// Returns CKR_USER_NOT_LOGGED_IN if the process is not logged in.
CK_RV login_check(CK_SESSION_HANDLE session);

// Logs in, unless the process is logged in.
CK_RV login_ensure(CK_SESSION_HANDLE session);

#endif
