// Verifies and encrypts in this process. The HSM does not have a public key object for every private key.
#include "padding.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>

// Returns NULL if OpenSSL refuses. Signatures and ciphers have the same names for their parameters.
static EVP_PKEY_CTX *begin(int (*init)(EVP_PKEY_CTX *, const OSSL_PARAM *), const struct key *key, struct padding *p) {
  int salt_size = p->salt_size;
  OSSL_PARAM values[5] = {0}, *next = values;
  if (p->mode != 0) *next++ = OSSL_PARAM_construct_int(OSSL_PKEY_PARAM_PAD_MODE, &p->mode);
  if (p->hash != NULL)
    *next++ = OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_DIGEST, (char *)p->hash->openssl_name, 0);
  if (p->mode == RSA_PKCS1_PSS_PADDING)
    *next++ = OSSL_PARAM_construct_int(OSSL_SIGNATURE_PARAM_PSS_SALTLEN, &salt_size);
  if (p->label != NULL)
    *next++ = OSSL_PARAM_construct_octet_string(OSSL_ASYM_CIPHER_PARAM_OAEP_LABEL, p->label, p->label_size);
  EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_pkey(NULL, key->public_key, NULL);
  if (context != NULL && init(context, values) == 1) return context;
  EVP_PKEY_CTX_free(context);
  return NULL;
}

// Converts r and s, of `half` bytes each, to DER. Returns the length, or at most 0 if there is no memory.
static int encode_ecdsa(const BYTE *signature, int half, BYTE *out) {
  ECDSA_SIG *pair = ECDSA_SIG_new();
  BIGNUM *r = BN_bin2bn(signature, half, NULL), *s = BN_bin2bn(signature + half, half, NULL);
  int size = 0;
  if (pair != NULL && ECDSA_SIG_set0(pair, r, s)) {
    size = i2d_ECDSA_SIG(pair, &out);
  } else {
    BN_free(r);
    BN_free(s);
  }
  ECDSA_SIG_free(pair);
  return size;
}

SECURITY_STATUS ksp_verify_signature(KSP_KEY, void *padding, BYTE *hash, DWORD hash_size, BYTE *signature,
                                     DWORD signature_size, DWORD flags) {
  struct key *key;
  struct padding p;
  TRY(final_key_of(provider, handle, flags, SIGNATURE_PADDINGS, &key));
  if (hash == NULL || signature == NULL) return NTE_INVALID_PARAMETER;
  TRY(padding_of_signature(key, padding, flags, hash_size, &p));
  if (signature_size != key_signature_size(key)) return NTE_BAD_SIGNATURE;
  BYTE der[3 * MAX_COORDINATE];
  if (!is_rsa(key->algorithm)) {
    int length = encode_ecdsa(signature, key_bytes(key), der);
    if (length <= 0) return NTE_NO_MEMORY;
    signature = der;
    signature_size = length;
  }
  EVP_PKEY_CTX *context = begin(EVP_PKEY_verify_init_ex, key, &p);
  if (context == NULL) return NTE_FAIL;
  bool is_valid = EVP_PKEY_verify(context, signature, signature_size, hash, hash_size) == 1;
  EVP_PKEY_CTX_free(context);
  return is_valid ? ERROR_SUCCESS : NTE_BAD_SIGNATURE;
}

SECURITY_STATUS ksp_encrypt(KSP_KEY, BYTE *in, DWORD in_size, void *padding, KSP_OUTPUT, DWORD flags) {
  struct key *key;
  struct padding p;
  TRY(final_key_of(provider, handle, flags, CIPHER_PADDINGS, &key));
  TRY(padding_of_cipher(key, padding, flags, &p));
  if (in_size > (in != NULL ? key_bytes(key) : 0)) return NTE_INVALID_PARAMETER;
  TRY(output_size(key_bytes(key), out, room, size));
  if (out == NULL) return ERROR_SUCCESS;
  EVP_PKEY_CTX *context = begin(EVP_PKEY_encrypt_init_ex, key, &p);
  if (context == NULL) return NTE_FAIL;
  size_t length = room;
  bool good = EVP_PKEY_encrypt(context, out, &length, in, in_size) == 1;
  EVP_PKEY_CTX_free(context);
  return good ? ERROR_SUCCESS : NTE_INVALID_PARAMETER;
}
