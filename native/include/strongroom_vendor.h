// Strongroom's own functions and numbers. C_GetInterface("Vendor Strongroom", NULL, …, 0) returns the functions.
#ifndef STRONGROOM_VENDOR_H
#define STRONGROOM_VENDOR_H

#include "pkcs11.h"

#ifdef _WIN32
#pragma pack(push, 1)
#endif
typedef struct SR_FUNCTION_LIST {
  CK_VERSION version;
  // Sends at most 1 MiB of data to the HSM, which returns it unchanged. Measures the time of a request without
  // cryptography. Returns CKR_DATA_LEN_RANGE, CKR_BUFFER_TOO_SMALL, or any error that a request can have.
  CK_RV (*SR_Echo)
  (CK_SESSION_HANDLE hSession, CK_BYTE_PTR pData, CK_ULONG ulDataLen, CK_BYTE_PTR pEcho, CK_ULONG_PTR pulEchoLen);
  // Returns why the last refused call of this thread was refused, as text without a terminating zero. If pText is NULL,
  // returns only its length.
  CK_RV (*SR_LastCause)(CK_UTF8CHAR_PTR pText, CK_ULONG_PTR pulTextLen);
  // Like C_Initialize(NULL), with this configuration file instead of the one that the environment names. Libraries
  // whose version of this list is 1.0 do not have this function.
  CK_RV (*SR_Initialize)(const char *pConfigurationPath);
} SR_FUNCTION_LIST;
#ifdef _WIN32
#pragma pack(pop)
#endif

// RSAES-PKCS1-v1_5 decryption with implicit rejection (draft-irtf-cfrg-rsa-guidance). For wrong padding, it returns a
// pseudo-random message that depends only on key and ciphertext. It has no parameter.
#define CKM_SR_RSA_PKCS_IMPLICIT_REJECTION 0xD3520001UL

// ML-DSA (FIPS 204) signature of a message representative mu of 64 bytes, which the caller has computed. The parameter
// is absent, or CK_SIGN_ADDITIONAL_CONTEXT without a context.
#define CKM_SR_ML_DSA_EXTERNAL_MU 0xD352001DUL

// CK_BBOOL, only in the template of a new key. By default, a use that the template does not mention (CKA_SIGN,
// CKA_ENCRYPT …) is not allowed. If this attribute is true, such uses have SoftHSM's defaults: all are allowed except
// CKA_DERIVE. The library adds it to every such template if the configuration says so (configure-pkcs11
// --enable-default-key-uses).
#define CKA_SR_DEFAULT_USES 0x93520001UL

// CK_BBOOL, only for C_GetAttributeValue: whether the logged-in user owns the object.
#define CKA_SR_OWNED 0x93520002UL

// CK_TRUE, only in the template of a token key for C_CreateObject or C_UnwrapKey. The call fails with
// CKR_ATTRIBUTE_VALUE_INVALID if the user owns a token key with the same class, type, label, id and public or check
// value. HSMs before 0.12.0 lack it.
#define CKA_SR_UNIQUE 0x93520003UL

// A user's name, only as the last attribute of a search. A search without label and id then finds only own objects:
// those of the logged-in user, or before a login the public objects of the named user. The library adds it by itself
// (docs/reference/pkcs11.md). HSMs before 0.12.0 lack it.
#define CKA_SR_FOR_USER 0x93520004UL

// For C_Login, like CKU_USER. A wrong PIN counts only once towards the lockout, however often programs start with it.
#define CKU_SR_UNATTENDED_USER 0xD3520001UL

#define SR_VENDOR_INTERFACE "Vendor Strongroom"

#endif
