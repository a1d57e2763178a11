// ASYM_CIPHER (provider-asym_cipher(7)): RSA. A private key of the HSM decrypts there. As in signature.c, the default
// provider checks and remembers the parameters, here in a prepared encryption.
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "algorithms.h"
#include "digests.h"
#include "errors.h"
#include "hsm.h"

enum { MAX_MODULUS = 2048, NAME = 64, PREMASTER = 48 };  // bytes
enum { HIDES_WRONG_PADDING = 0x30200000 };               // OpenSSL_version_num()

struct cipher {
  struct key *key;
  EVP_PKEY_CTX *settings;
  unsigned client_version, negotiated_version;  // of TLS
  bool hides_wrong_padding;
};

static void *new (void *context) { return (void)context, calloc(1, sizeof(struct cipher)); }

static void release(void *argument) {
  struct cipher *c = argument;
  if (c == NULL) return;
  host.EVP_PKEY_CTX_free(c->settings);
  key_release(c->key);
  free(c);
}

static int set_params(void *argument, const OSSL_PARAM params[]) {
  struct cipher *c = argument;
  if (params == NULL) return 1;
  if (c->settings == NULL || host.EVP_PKEY_CTX_set_params(c->settings, params) != 1) return 0;
  const OSSL_PARAM *client = host.OSSL_PARAM_locate_const(params, OSSL_ASYM_CIPHER_PARAM_TLS_CLIENT_VERSION),
                   *negotiated = host.OSSL_PARAM_locate_const(params, OSSL_ASYM_CIPHER_PARAM_TLS_NEGOTIATED_VERSION),
                   *hides = host.OSSL_PARAM_locate_const(params, "implicit-rejection");
  unsigned rejects = 1;
  if ((client != NULL && host.OSSL_PARAM_get_uint(client, &c->client_version) != 1) ||
      (negotiated != NULL && host.OSSL_PARAM_get_uint(negotiated, &c->negotiated_version) != 1) ||
      (hides != NULL && host.OSSL_PARAM_get_uint(hides, &rejects) != 1))
    return 0;
  if (hides != NULL) c->hides_wrong_padding = rejects != 0;
  return 1;
}

static int begin(struct cipher *c, void *key, const OSSL_PARAM params[], bool decrypts) {
  host.EVP_PKEY_CTX_free(c->settings);
  key_release(c->key);
  c->key = key_keep(key);
  c->hides_wrong_padding = host.OpenSSL_version_num() >= HIDES_WRONG_PADDING;
  c->settings =
      c->key->pkey != NULL ? host.EVP_PKEY_CTX_new_from_pkey(host_library(), c->key->pkey, host_properties()) : NULL;
  if (c->settings == NULL) return 0;
  return (decrypts && c->key->handle == 0 ? host.EVP_PKEY_decrypt_init_ex : host.EVP_PKEY_encrypt_init_ex)(c->settings,
                                                                                                           NULL) == 1 &&
         set_params(c, params);
}

static int encrypt_init(void *c, void *key, const OSSL_PARAM params[]) { return begin(c, key, params, false); }

static int decrypt_init(void *c, void *key, const OSSL_PARAM params[]) { return begin(c, key, params, true); }

static int encrypt(void *argument, unsigned char *out, size_t *size, size_t room, const unsigned char *in,
                   size_t in_size) {
  struct cipher *c = argument;
  *size = room;
  return host.EVP_PKEY_encrypt(c->settings, out, size, in, in_size) == 1;
}

static int decrypt_oaep(struct cipher *c, const uint8_t *in, size_t in_size, uint8_t *out, size_t *size) {
  char name[NAME] = "", mgf_name[NAME] = "";
  unsigned char *label = NULL;
  OSSL_PARAM params[] = {host.OSSL_PARAM_construct_utf8_string(OSSL_ASYM_CIPHER_PARAM_OAEP_DIGEST, name, NAME),
                         host.OSSL_PARAM_construct_utf8_string(OSSL_ASYM_CIPHER_PARAM_MGF1_DIGEST, mgf_name, NAME),
                         host.OSSL_PARAM_construct_octet_ptr(OSSL_ASYM_CIPHER_PARAM_OAEP_LABEL, (void **)&label, 0),
                         host.OSSL_PARAM_construct_end()};
  struct digest digest, mgf;
  if (host.EVP_PKEY_CTX_get_params(c->settings, params) != 1 || !digest_find(name[0] != '\0' ? name : "SHA1", &digest))
    return 0;
  mgf = digest;
  if (mgf_name[0] != '\0' && !digest_find(mgf_name, &mgf)) return 0;
  CK_RSA_PKCS_OAEP_PARAMS parameters = {digest.hash, mgf.mgf, CKZ_DATA_SPECIFIED, label,
                                        label != NULL ? params[2].return_size : 0};
  const CK_MECHANISM oaep = {CKM_RSA_PKCS_OAEP, &parameters, sizeof parameters};
  return hsm_use(true, &oaep, c->key->handle, in, in_size, out, size);
}

// The secret of a TLS 1.2 client (RFC 5246, 7.4.7.1): a wrong one is replaced by a random one, so that the client
// learns nothing but that the handshake fails.
static int decrypt_premaster(struct cipher *c, const uint8_t *in, size_t in_size, uint8_t *out, size_t *size) {
  uint8_t secret[MAX_MODULUS] = {0}, other[PREMASTER];
  size_t secret_size = (size_t)host.EVP_PKEY_get_size(c->key->pkey);
  if (secret_size > sizeof secret || getrandom(other, sizeof other, 0) != sizeof other) return 0;
  if (!hsm_decrypt_with_implicit_rejection(c->key->handle, in, in_size, secret, &secret_size)) return 0;
  // No branch may depend on the secret. `volatile` keeps the compiler from turning the mask into one.
  unsigned version = (unsigned)secret[0] << 8 | secret[1];
  int has_version =
      (version == c->client_version) | ((c->negotiated_version != 0) & (version == c->negotiated_version));
  volatile uint8_t good = (uint8_t)(0 - ((secret_size == PREMASTER) & has_version));
  for (int i = 0; i < PREMASTER; i++) out[i] = (uint8_t)((secret[i] & good) | (other[i] & ~good));
  *size = PREMASTER;
  explicit_bzero(secret, sizeof secret);
  return 1;
}

static int decrypt_pkcs1(struct cipher *c, const uint8_t *in, size_t in_size, uint8_t *out, size_t *size) {
  const CK_MECHANISM pkcs1 = {CKM_RSA_PKCS, NULL, 0};
  return c->hides_wrong_padding ? hsm_decrypt_with_implicit_rejection(c->key->handle, in, in_size, out, size)
                                : hsm_use(true, &pkcs1, c->key->handle, in, in_size, out, size);
}

static int decrypt_in_hsm(struct cipher *c, unsigned char *out, size_t *size, size_t room, const unsigned char *in,
                          size_t in_size) {
  int mode = 0;
  OSSL_PARAM params[] = {host.OSSL_PARAM_construct_int(OSSL_ASYM_CIPHER_PARAM_PAD_MODE, &mode),
                         host.OSSL_PARAM_construct_end()};
  if (host.EVP_PKEY_CTX_get_params(c->settings, params) != 1) return 0;
  bool is_tls = mode == RSA_PKCS1_WITH_TLS_PADDING;
  size_t longest = is_tls ? PREMASTER : (size_t)host.EVP_PKEY_get_size(c->key->pkey);
  *size = longest;
  if (out == NULL) return 1;
  if (room < longest || !key_check(c->key)) return 0;
  if (is_tls) return decrypt_premaster(c, in, in_size, out, size);
  if (mode == RSA_PKCS1_PADDING) return decrypt_pkcs1(c, in, in_size, out, size);
  if (mode == RSA_PKCS1_OAEP_PADDING) return decrypt_oaep(c, in, in_size, out, size);
  const CK_MECHANISM raw = {CKM_RSA_X_509, NULL, 0};
  if (mode == RSA_NO_PADDING) return hsm_use(true, &raw, c->key->handle, in, in_size, out, size);
  key_error(CLOUDHSM_R_PADDING_NOT_SUPPORTED, "RSA padding %d with key 0x%016lx", mode, c->key->handle);
  return 0;
}

static int decrypt(void *argument, unsigned char *out, size_t *size, size_t room, const unsigned char *in,
                   size_t in_size) {
  struct cipher *c = argument;
  if (c->key->handle != 0) return decrypt_in_hsm(c, out, size, room, in, in_size);
  *size = room;
  return host.EVP_PKEY_decrypt(c->settings, out, size, in, in_size) == 1;
}

static void *duplicate(void *argument) {
  const struct cipher *c = argument;
  struct cipher *copy = malloc(sizeof *copy);
  if (copy == NULL) return NULL;
  *copy = *c;
  if (c->key != NULL) key_keep(c->key);
  if (c->settings != NULL) copy->settings = host.EVP_PKEY_CTX_dup(c->settings);
  if ((c->settings == NULL) == (copy->settings == NULL)) return copy;
  release(copy);
  return NULL;
}

static int get_params(void *argument, OSSL_PARAM params[]) {
  struct cipher *c = argument;
  return c->settings != NULL && host.EVP_PKEY_CTX_get_params(c->settings, params) == 1;
}

static const OSSL_PARAM nothing[] = {{0}};

static const OSSL_PARAM *gettable(void *argument, void *context) {
  (void)context;
  const struct cipher *c = argument;
  return c != NULL && c->settings != NULL ? host.EVP_PKEY_CTX_gettable_params(c->settings) : nothing;
}

static const OSSL_PARAM *settable(void *argument, void *context) {
  (void)context;
  const struct cipher *c = argument;
  return c != NULL && c->settings != NULL ? host.EVP_PKEY_CTX_settable_params(c->settings) : nothing;
}

const OSSL_DISPATCH cipher_functions[] = {{OSSL_FUNC_ASYM_CIPHER_NEWCTX, FUNCTION(new)},
                                          {OSSL_FUNC_ASYM_CIPHER_FREECTX, FUNCTION(release)},
                                          {OSSL_FUNC_ASYM_CIPHER_DUPCTX, FUNCTION(duplicate)},
                                          {OSSL_FUNC_ASYM_CIPHER_ENCRYPT_INIT, FUNCTION(encrypt_init)},
                                          {OSSL_FUNC_ASYM_CIPHER_ENCRYPT, FUNCTION(encrypt)},
                                          {OSSL_FUNC_ASYM_CIPHER_DECRYPT_INIT, FUNCTION(decrypt_init)},
                                          {OSSL_FUNC_ASYM_CIPHER_DECRYPT, FUNCTION(decrypt)},
                                          {OSSL_FUNC_ASYM_CIPHER_GET_CTX_PARAMS, FUNCTION(get_params)},
                                          {OSSL_FUNC_ASYM_CIPHER_GETTABLE_CTX_PARAMS, FUNCTION(gettable)},
                                          {OSSL_FUNC_ASYM_CIPHER_SET_CTX_PARAMS, FUNCTION(set_params)},
                                          {OSSL_FUNC_ASYM_CIPHER_SETTABLE_CTX_PARAMS, FUNCTION(settable)},
                                          {0, NULL}};
