#include "key_file.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>

#include "errors.h"
#include "reference.h"
#include "base/text.h"

enum { MAX_KEY_FILE = 64 << 10 };

static EVP_PKEY *bind_rsa(ENGINE *engine, const RSA *read) {
  EVP_PKEY *key = EVP_PKEY_new();
  RSA *rsa = RSA_new_method(engine);
  BIGNUM *n = BN_dup(RSA_get0_n(read)), *e = BN_dup(RSA_get0_e(read)), *d = BN_dup(RSA_get0_d(read));
  if (rsa != NULL && n != NULL && e != NULL && d != NULL && RSA_set0_key(rsa, n, e, d)) n = e = d = NULL;
  BN_free(n);
  BN_free(e);
  BN_free(d);
  if (key != NULL && n == NULL && rsa != NULL && EVP_PKEY_assign_RSA(key, rsa)) return key;
  RSA_free(rsa);
  EVP_PKEY_free(key);
  return NULL;
}

static EVP_PKEY *bind_ec(ENGINE *engine, const EC_KEY *read, CK_OBJECT_HANDLE handle) {
  EVP_PKEY *key = EVP_PKEY_new();
  EC_KEY *ec = EC_KEY_new_method(engine);
  BIGNUM *number = reference_to(handle);
  bool good = key != NULL && ec != NULL && number != NULL && EC_KEY_set_group(ec, EC_KEY_get0_group(read)) &&
              EC_KEY_set_public_key(ec, EC_KEY_get0_public_key(read)) && EC_KEY_set_private_key(ec, number) &&
              EVP_PKEY_assign_EC_KEY(key, ec);
  BN_free(number);
  if (good) return key;
  EC_KEY_free(ec);
  EVP_PKEY_free(key);
  return NULL;
}

// OpenSSL can't convert a provider's key to an EC_KEY if the private number is longer than the curve's order. So this
// parses an EC PRIVATE KEY directly.
static EVP_PKEY *read_key(BIO *file) {
  ERR_set_mark();
  EC_KEY *ec = PEM_ASN1_read_bio((d2i_of_void *)d2i_ECPrivateKey, PEM_STRING_ECPRIVATEKEY, file, NULL, NULL, NULL);
  ERR_pop_to_mark();
  if (ec == NULL) return BIO_reset(file) == 1 ? PEM_read_bio_PrivateKey(file, NULL, NULL, NULL) : NULL;
  EVP_PKEY *key = EVP_PKEY_new();
  if (key != NULL && EVP_PKEY_assign_EC_KEY(key, ec)) return key;
  EC_KEY_free(ec);
  EVP_PKEY_free(key);
  return NULL;
}

EVP_PKEY *key_file_load(ENGINE *engine, const char *path, UI_METHOD *ui, void *data) {
  (void)ui, (void)data;
  char error[256] = "it does not contain a private key in PEM";
  size_t size = 0;
  char *text = sr_text_read(path, MAX_KEY_FILE, &size, error, sizeof error);
  BIO *file = text != NULL ? BIO_new_mem_buf(text, (int)size) : NULL;
  EVP_PKEY *read = file != NULL ? read_key(file) : NULL, *bound = NULL;
  BIO_free(file);
  sr_text_free(text, size);
  if (read == NULL) {
    if (strcasestr(path, "pkcs11:") != NULL || strcasestr(path, "pin-value") != NULL)
      key_error(CLOUDHSM_R_FILE, "the engine reads only key files. For a PKCS#11 URI, use the OpenSSL provider");
    else key_error(CLOUDHSM_R_FILE, "%s: %s", path, error);
    return NULL;
  }
  const RSA *rsa = EVP_PKEY_get_base_id(read) == EVP_PKEY_RSA ? EVP_PKEY_get0_RSA(read) : NULL;
  const EC_KEY *ec = EVP_PKEY_get_base_id(read) == EVP_PKEY_EC ? EVP_PKEY_get0_EC_KEY(read) : NULL;
  CK_OBJECT_HANDLE key;
  if (rsa != NULL && reference_read(RSA_get0_d(rsa), &key)) bound = bind_rsa(engine, rsa);
  else if (ec != NULL && reference_read(EC_KEY_get0_private_key(ec), &key)) bound = bind_ec(engine, ec, key);
  else
    key_error(CLOUDHSM_R_NO_REFERENCE,
              "%s contains a private key, not a reference to a key in the HSM. Create the file with: key "
              "generate-file --encoding reference-pem",
              path);
  EVP_PKEY_free(read);
  return bound;
}
