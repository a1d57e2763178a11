// The key types and hash functions, with their names in CNG, PKCS#11 and OpenSSL.
#ifndef STRONGROOM_KSP_ALGORITHMS_H
#define STRONGROOM_KSP_ALGORITHMS_H

#include "provider.h"

enum { MAX_MODULUS = 1024, MAX_COORDINATE = 66 };  // bytes

enum {
  USE_DECRYPT = NCRYPT_ALLOW_DECRYPT_FLAG,
  USE_SIGN = NCRYPT_ALLOW_SIGNING_FLAG,
  USE_AGREE = NCRYPT_ALLOW_KEY_AGREEMENT_FLAG,
};

struct algorithm {
  LPCWSTR name, group;
  DWORD uses;
  DWORD bits;     // for RSA, the default. 0: the caller must still choose the curve
  DWORD magic;    // of the public key's blob
  LPCWSTR curve;  // NULL: none
  int nid;        // OpenSSL's number of the curve
};

// The table ends with a row without a name.
extern const struct algorithm algorithms[];

static inline bool is_rsa(const struct algorithm *a) { return a->magic == BCRYPT_RSAPUBLIC_MAGIC; }

// The lengths of new keys, in bits.
static inline NCRYPT_SUPPORTED_LENGTHS algorithm_lengths(const struct algorithm *a) {
  return (NCRYPT_SUPPORTED_LENGTHS){a->bits, is_rsa(a) ? 4096 : a->bits, is_rsa(a) ? 1024 : 0, a->bits};
}

// These functions return NULL if there is no such row.
const struct algorithm *algorithm_named(LPCWSTR name);
const struct algorithm *algorithm_with_curve(LPCWSTR group, LPCWSTR curve);

struct hash {
  LPCWSTR name;
  const char *openssl_name;
  DWORD size;
  CK_MECHANISM_TYPE mechanism;
  CK_ULONG mgf;
};

SECURITY_STATUS hash_named(LPCWSTR name, const struct hash **hash);

#endif
