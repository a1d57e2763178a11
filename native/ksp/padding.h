// Reads the padding of a call from its flags and its BCRYPT_…_PADDING_INFO.
#ifndef STRONGROOM_KSP_PADDING_H
#define STRONGROOM_KSP_PADDING_H

#include "key.h"

#include <openssl/rsa.h>

enum {
  SIGNATURE_PADDINGS = NCRYPT_PAD_PKCS1_FLAG | NCRYPT_PAD_PSS_FLAG,
  CIPHER_PADDINGS = NCRYPT_PAD_PKCS1_FLAG | NCRYPT_PAD_OAEP_FLAG,
};

struct padding {
  int mode;                 // OpenSSL's RSA_…_PADDING. 0: ECDSA
  const struct hash *hash;  // NULL: none
  DWORD salt_size;
  BYTE *label;
  DWORD label_size;
};

SECURITY_STATUS padding_of_signature(const struct key *key, const void *info, DWORD flags, DWORD hash_size,
                                     struct padding *padding);
SECURITY_STATUS padding_of_cipher(const struct key *key, const void *info, DWORD flags, struct padding *padding);

#endif
