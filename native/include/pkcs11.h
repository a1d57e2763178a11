// The names and numbers of the OASIS standards "PKCS #11 Cryptographic Token Interface" 2.40, 3.0, 3.1 and 3.2 that
// Strongroom's library supports. Structures are packed on Windows, and naturally aligned elsewhere. CK_ULONG is
// `unsigned long`, which has 32 bits on Windows.
#ifndef STRONGROOM_PKCS11_H
#define STRONGROOM_PKCS11_H

#ifdef __cplusplus
extern "C" {
#endif

#ifdef _WIN32
#pragma pack(push, 1)
#endif

// Each file needs the previous one.
#include "pkcs11_types.h"

#include "pkcs11_values.h"

#include "pkcs11_mechanisms.h"

#include "pkcs11_functions.h"

#ifdef _WIN32
#pragma pack(pop)
#endif

#ifdef __cplusplus
}
#endif

#endif
