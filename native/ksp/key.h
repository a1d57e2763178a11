#ifndef STRONGROOM_KSP_KEY_H
#define STRONGROOM_KSP_KEY_H

#include <stdatomic.h>

#include "objects.h"

#include <openssl/evp.h>

enum { MAX_NAME = 256 };  // UTF-16 characters

// Names of properties that mingw-w64 lacks.
#define CURVE_NAME L"ECCCurveName"
#define CLR_IS_EPHEMERAL L"CLR IsEphemeral"

struct key {
  enum kind kind;
  SRWLOCK lock;  // held while properties are read or set, and while the key is finalized
  struct dialog dialog;
  BYTE clr_is_ephemeral;  // .NET's mark on keys without a name
  atomic_bool is_final;   // once it is set, the fields below are constant and need no lock
  const struct algorithm *algorithm;
  DWORD bits, uses;
  DWORD spec;                // CryptoAPI's key spec, for a new key
  DWORD flags;               // of the call that returned the handle
  WCHAR name[MAX_NAME + 1];  // empty: a temporary or imported key
  struct object object;      // an imported public key has no handle
  EVP_PKEY *public_key;
};

// The length of the modulus, or of one coordinate.
static inline DWORD key_bytes(const struct key *key) { return (key->bits + 7) / 8; }

static inline DWORD key_signature_size(const struct key *key) {
  return key_bytes(key) * (is_rsa(key->algorithm) ? 1 : 2);
}

// Returns NULL if there is no memory.
struct key *key_new(DWORD flags);

// Gives the key to the caller if `status` is a success, and frees it otherwise. Returns `status`.
SECURITY_STATUS key_return(SECURITY_STATUS status, struct key *key, NCRYPT_HANDLE *handle);

// Like check_call, for a function with a key.
SECURITY_STATUS key_of(KSP_KEY, DWORD flags, DWORD allowed, struct key **key);
SECURITY_STATUS final_key_of(KSP_KEY, DWORD flags, DWORD allowed, struct key **key);

// Checks that the key has a private part whose algorithm has this use. The HSM checks the permission.
SECURITY_STATUS key_check_private(const struct key *key, DWORD use);

#endif
