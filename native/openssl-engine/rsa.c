// RSA keys: generation, PKCS#1 v1.5 signatures and decryption in the HSM. OpenSSL itself computes the paddings of PSS
// (RFC 8017, section 9.1) and OAEP (section 7.1), and requests the raw RSA operation.
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <string.h>

#include "errors.h"
#include "hsm.h"
#include "methods.h"
#include "reference.h"

// OpenSSL 3.2 and later hide wrong padding. This is how they ask for an error instead.
#ifndef RSA_PKCS1_NO_IMPLICIT_REJECT_PADDING
#define RSA_PKCS1_NO_IMPLICIT_REJECT_PADDING 8
#endif
enum { HIDES_WRONG_PADDING = 0x30200000 };  // OpenSSL_version_num()

static int checked = -1;  // index of the mark "this key's public half is the one in the HSM"

// Returns 1 if the object refers to a key in the HSM (checked once for each RSA object), 0 for a software key, and -1
// if it is refused.
static int find_reference(RSA *rsa, CK_OBJECT_HANDLE *key) {
  if (!reference_read(RSA_get0_d(rsa), key)) return 0;
  if (RSA_get_ex_data(rsa, checked) != NULL) return 1;
  unsigned char *info = NULL;
  int size = i2d_RSA_PUBKEY(rsa, &info);
  bool good = size > 0 && hsm_has_public_key(*key, info, (size_t)size);
  OPENSSL_free(info);
  if (good) RSA_set_ex_data(rsa, checked, &checked);
  return good ? 1 : -1;
}

static int use(bool decrypt, int size, const unsigned char *from, unsigned char *to, RSA *rsa, CK_OBJECT_HANDLE key,
               int padding) {
  bool hides = decrypt && padding == RSA_PKCS1_PADDING && OpenSSL_version_num() >= HIDES_WRONG_PADDING;
  if (decrypt && padding == RSA_PKCS1_NO_IMPLICIT_REJECT_PADDING) padding = RSA_PKCS1_PADDING;
  if (padding != RSA_PKCS1_PADDING && padding != RSA_NO_PADDING) {
    key_error(CLOUDHSM_R_PADDING_NOT_SUPPORTED, "RSA padding %d with key 0x%016lx", padding, key);
    return -1;
  }
  size_t room = (size_t)RSA_size(rsa);
  const CK_MECHANISM mechanism = {padding == RSA_PKCS1_PADDING ? CKM_RSA_PKCS : CKM_RSA_X_509, NULL, 0};
  if (size < 0 || (!decrypt && padding == RSA_NO_PADDING && (size_t)size != room)) {
    key_error(CLOUDHSM_R_INPUT_LENGTH, "the input has %d bytes, but RSA without padding needs %zu", size, room);
    return -1;
  }
  bool good = hides ? hsm_decrypt_with_implicit_rejection(key, from, (size_t)size, to, &room)
                    : hsm_use(decrypt, &mechanism, key, from, (size_t)size, to, &room);
  return good ? (int)room : -1;
}

static int private_encrypt(int size, const unsigned char *from, unsigned char *to, RSA *rsa, int padding) {
  CK_OBJECT_HANDLE key;
  int found = find_reference(rsa, &key);
  if (found == 0) return RSA_meth_get_priv_enc(RSA_PKCS1_OpenSSL())(size, from, to, rsa, padding);
  return found == 1 ? use(false, size, from, to, rsa, key, padding) : -1;
}

static int private_decrypt(int size, const unsigned char *from, unsigned char *to, RSA *rsa, int padding) {
  CK_OBJECT_HANDLE key;
  int found = find_reference(rsa, &key);
  if (found == 0) return RSA_meth_get_priv_dec(RSA_PKCS1_OpenSSL())(size, from, to, rsa, padding);
  return found == 1 ? use(true, size, from, to, rsa, key, padding) : -1;
}

// Generates the key pair in the HSM. The RSA object becomes a reference to it, in the same format as in
// src/programs/Strongroom.CloudHsmCli/Keys/ReferencePem.cs.
static int generate(RSA *rsa, int bits, BIGNUM *exponent, BN_GENCB *progress) {
  (void)progress;
  uint8_t e[64], info[HSM_MAX_PUBLIC_KEY];
  size_t info_size;
  CK_OBJECT_HANDLE key;
  if (BN_num_bytes(exponent) > (int)sizeof e || !hsm_generate_rsa(bits, e, (size_t)BN_bn2bin(exponent, e), &key) ||
      !hsm_read_public_key(key, info, &info_size))
    return 0;
  const unsigned char *der = info;
  RSA *made = d2i_RSA_PUBKEY(NULL, &der, (long)info_size);
  static const BN_ULONG even_primes[] = {4, 4, 1, 1, 1};
  BIGNUM *n = made != NULL ? BN_dup(RSA_get0_n(made)) : NULL, *d = reference_to(key), *numbers[5];
  for (int i = 0; i < 5; i++)
    if ((numbers[i] = BN_new()) != NULL) BN_set_word(numbers[i], even_primes[i]);
  RSA_free(made);
  return RSA_set0_key(rsa, n, BN_dup(exponent), d) && RSA_set0_factors(rsa, numbers[0], numbers[1]) &&
         RSA_set0_crt_params(rsa, numbers[2], numbers[3], numbers[4]);
}

void rsa_generate_in_hsm(RSA_METHOD *method) { RSA_meth_set_keygen(method, generate); }

RSA_METHOD *rsa_method_new(void) {
  if (checked < 0) checked = RSA_get_ex_new_index(0, NULL, NULL, NULL, NULL);
  RSA_METHOD *method = checked < 0 ? NULL : RSA_meth_dup(RSA_PKCS1_OpenSSL());
  if (method == NULL) return NULL;
  RSA_meth_set1_name(method, "CloudHSM RSA");
  RSA_meth_set_priv_enc(method, private_encrypt);
  RSA_meth_set_priv_dec(method, private_decrypt);
  return method;
}
