// The provider's generic credentials in Windows's Credential Manager.
#ifndef STRONGROOM_KSP_CREDENTIALS_H
#define STRONGROOM_KSP_CREDENTIALS_H

#include <windows.h>

#include <wincred.h>

// The crypto user's name, and its password in UTF-16, as `cmdkey /generic` stores them.
#define CREDENTIAL_PIN L"CLOUDHSM_PIN"

// Hashes of the PINs that an HSM has refused.
#define CREDENTIAL_REFUSED L"CLOUDHSM_REFUSED_PINS"

enum { MAX_PIN = 256 };  // bytes of user:password in UTF-8

#endif
