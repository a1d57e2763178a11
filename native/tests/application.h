// Common steps of an application: initialise the library, open a session, log in, sign.
#ifndef STRONGROOM_TEST_APPLICATION_H
#define STRONGROOM_TEST_APPLICATION_H

#include <stdbool.h>

#include "mock_hsm.h"
#include "pkcs11.h"

static const CK_SLOT_ID slot = (CK_SLOT_ID)0x2000000000000001;  // the first cluster in the configuration

extern CK_MECHANISM ecdsa, ecdsa_sha256, sha256, generate_aes;

extern struct mock_hsm hsm;  // the mock HSM that these functions use

// Starts the mock HSM and makes the library use its configuration.
void start_hsm(void);

// If one of these functions fails, a failed check is reported.
void initialize(void);                    // also resets the faults that the previous test has set
CK_SESSION_HANDLE open_session(void);     // read-write, without a login
CK_SESSION_HANDLE open_and_log_in(void);  // read-write, logged in as the mock's user
void finalize(void);

// C_SignInit and C_Sign with CKM_ECDSA. `signature` must have space for 64 bytes.
CK_RV sign_data(CK_SESSION_HANDLE session, CK_OBJECT_HANDLE key, const void *data, CK_ULONG size, CK_BYTE *signature);
// Signs one byte of data and ignores the signature.
CK_RV sign(CK_SESSION_HANDLE session, CK_OBJECT_HANDLE key);

// Whether a line of the library's log contains both texts.
bool is_logged(const char *first, const char *second);

#endif
