#include "padding.h"

enum { MAX_OAEP_LABEL = 1 << 16 };

SECURITY_STATUS padding_of_signature(const struct key *key, const void *info, DWORD flags, DWORD hash_size,
                                     struct padding *padding) {
  *padding = (struct padding){0};
  flags &= SIGNATURE_PADDINGS;
  if (hash_size == 0 || hash_size > MAX_MODULUS) return NTE_INVALID_PARAMETER;
  // Some programs pass the flag for PKCS#1 with every key.
  if (!is_rsa(key->algorithm)) return flags & NCRYPT_PAD_PSS_FLAG ? NTE_BAD_FLAGS : ERROR_SUCCESS;
  if (flags == 0 || flags == SIGNATURE_PADDINGS) return NTE_BAD_FLAGS;
  if (info == NULL) return NTE_INVALID_PARAMETER;
  if (flags == NCRYPT_PAD_PKCS1_FLAG) {
    const BCRYPT_PKCS1_PADDING_INFO *pkcs1 = info;
    padding->mode = RSA_PKCS1_PADDING;
    if (pkcs1->pszAlgId == NULL) return ERROR_SUCCESS;  // no DigestInfo, as in TLS 1.0 and 1.1
    TRY(hash_named(pkcs1->pszAlgId, &padding->hash));
  } else {
    const BCRYPT_PSS_PADDING_INFO *pss = info;
    if (pss->cbSalt > key_bytes(key)) return NTE_INVALID_PARAMETER;
    padding->mode = RSA_PKCS1_PSS_PADDING;
    padding->salt_size = pss->cbSalt;
    TRY(hash_named(pss->pszAlgId, &padding->hash));
  }
  return hash_size == padding->hash->size ? ERROR_SUCCESS : NTE_INVALID_PARAMETER;
}

SECURITY_STATUS padding_of_cipher(const struct key *key, const void *info, DWORD flags, struct padding *padding) {
  *padding = (struct padding){.mode = RSA_PKCS1_PADDING};
  flags &= CIPHER_PADDINGS;
  if (!is_rsa(key->algorithm)) return NTE_NOT_SUPPORTED;
  if (flags == NCRYPT_PAD_PKCS1_FLAG) return ERROR_SUCCESS;
  if (flags != NCRYPT_PAD_OAEP_FLAG) return NTE_BAD_FLAGS;
  const BCRYPT_OAEP_PADDING_INFO *oaep = info;
  if (oaep == NULL || oaep->cbLabel > (oaep->pbLabel != NULL ? MAX_OAEP_LABEL : 0)) return NTE_INVALID_PARAMETER;
  padding->mode = RSA_PKCS1_OAEP_PADDING;
  padding->label = oaep->cbLabel > 0 ? oaep->pbLabel : NULL;
  padding->label_size = oaep->cbLabel;
  return hash_named(oaep->pszAlgId, &padding->hash);
}
