// KEYEXCH (provider-keyexch(7)): ECDH. With a key of the HSM, the HSM computes the shared secret. The function that
// makes a key of it (ANSI X9.63, for CMS) is OpenSSL's.
#include <stdlib.h>
#include <string.h>

#include "algorithms.h"
#include "errors.h"
#include "hsm.h"

enum { MAX_COORDINATE = 66, DIGEST_NAME = 64 };

struct exchange {
  struct key *key, *peer;
  EVP_PKEY_CTX *settings;
};

static void *new (void *context) { return (void)context, calloc(1, sizeof(struct exchange)); }

static void release(void *argument) {
  struct exchange *x = argument;
  if (x == NULL) return;
  host.EVP_PKEY_CTX_free(x->settings);
  key_release(x->key);
  key_release(x->peer);
  free(x);
}

static int begin(void *argument, void *key, const OSSL_PARAM params[]) {
  struct exchange *x = argument;
  host.EVP_PKEY_CTX_free(x->settings);
  key_release(x->key);
  x->key = key_keep(key);
  x->settings =
      x->key->pkey != NULL ? host.EVP_PKEY_CTX_new_from_pkey(host_library(), x->key->pkey, host_properties()) : NULL;
  return x->settings != NULL && host.EVP_PKEY_derive_init_ex(x->settings, params) == 1;
}

static int set_peer(void *argument, void *peer) {
  struct exchange *x = argument;
  const struct key *other = peer;
  if (other->pkey == NULL || host.EVP_PKEY_derive_set_peer(x->settings, other->pkey) != 1) return 0;
  key_release(x->peer);
  x->peer = key_keep(peer);
  return 1;
}

struct kdf {
  int type;
  char digest[DIGEST_NAME];
  size_t size;
  unsigned char *shared_info;  // "user keying material"; OpenSSL's memory
  size_t shared_info_size;
};

static bool read_kdf(EVP_PKEY_CTX *settings, struct kdf *kdf) {
  char type[DIGEST_NAME] = "";
  OSSL_PARAM params[] = {
      host.OSSL_PARAM_construct_utf8_string(OSSL_EXCHANGE_PARAM_KDF_TYPE, type, sizeof type),
      host.OSSL_PARAM_construct_utf8_string(OSSL_EXCHANGE_PARAM_KDF_DIGEST, kdf->digest, DIGEST_NAME),
      host.OSSL_PARAM_construct_size_t(OSSL_EXCHANGE_PARAM_KDF_OUTLEN, &kdf->size),
      host.OSSL_PARAM_construct_octet_ptr(OSSL_EXCHANGE_PARAM_KDF_UKM, (void **)&kdf->shared_info, 0),
      host.OSSL_PARAM_construct_end()};
  if (host.EVP_PKEY_CTX_get_params(settings, params) != 1) return false;
  kdf->type = type[0] != '\0';
  kdf->shared_info_size = params[3].return_size != OSSL_PARAM_UNMODIFIED ? params[3].return_size : 0;
  return true;
}

static bool use_kdf(struct kdf *kdf, uint8_t *secret, size_t secret_size, uint8_t *out) {
  EVP_KDF *x963 = host.EVP_KDF_fetch(host_library(), OSSL_KDF_NAME_X963KDF, host_properties());
  EVP_KDF_CTX *context = x963 != NULL ? host.EVP_KDF_CTX_new(x963) : NULL;
  OSSL_PARAM params[] = {
      host.OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, kdf->digest, 0),
      host.OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_KEY, secret, secret_size),
      host.OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_INFO, kdf->shared_info, kdf->shared_info_size),
      host.OSSL_PARAM_construct_end()};
  if (kdf->shared_info_size == 0) params[2] = host.OSSL_PARAM_construct_end();
  bool good = context != NULL && host.EVP_KDF_derive(context, out, kdf->size, params) == 1;
  host.EVP_KDF_CTX_free(context);
  host.EVP_KDF_free(x963);
  return good;
}

static int derive_in_hsm(struct exchange *x, unsigned char *out, size_t *size, size_t room) {
  uint8_t secret[MAX_COORDINATE];
  struct kdf kdf = {0};
  size_t length = (size_t)(host.EVP_PKEY_get_bits(x->key->pkey) + 7) / 8;
  if (x->peer == NULL || length > sizeof secret || !read_kdf(x->settings, &kdf)) return 0;
  *size = kdf.type != 0 ? kdf.size : length;
  if (out == NULL) return 1;
  if (*size > room || !key_check(x->key)) return 0;
  unsigned char *point = NULL;
  size_t point_size = host.EVP_PKEY_get1_encoded_public_key(x->peer->pkey, &point);
  bool good = point_size > 0 && hsm_agree(x->key->handle, point, point_size, secret, length);
  host_free(point);
  if (good && kdf.type != 0) good = use_kdf(&kdf, secret, length, out);
  else if (good) memcpy(out, secret, length);
  explicit_bzero(secret, sizeof secret);
  return good;
}

static int derive(void *argument, unsigned char *out, size_t *size, size_t room) {
  struct exchange *x = argument;
  if (x->key->handle != 0) return derive_in_hsm(x, out, size, room);
  *size = room;
  return host.EVP_PKEY_derive(x->settings, out, size) == 1;
}

static void *duplicate(void *argument) {
  const struct exchange *x = argument;
  struct exchange *copy = calloc(1, sizeof *copy);
  if (copy == NULL) return NULL;
  if (x->key != NULL) copy->key = key_keep(x->key);
  if (x->peer != NULL) copy->peer = key_keep(x->peer);
  if (x->settings != NULL) copy->settings = host.EVP_PKEY_CTX_dup(x->settings);
  if ((x->settings == NULL) == (copy->settings == NULL)) return copy;
  release(copy);
  return NULL;
}

static int get_params(void *argument, OSSL_PARAM params[]) {
  struct exchange *x = argument;
  return x->settings != NULL && host.EVP_PKEY_CTX_get_params(x->settings, params) == 1;
}

static int set_params(void *argument, const OSSL_PARAM params[]) {
  struct exchange *x = argument;
  return params == NULL || (x->settings != NULL && host.EVP_PKEY_CTX_set_params(x->settings, params) == 1);
}

static const OSSL_PARAM nothing[] = {{0}};

static const OSSL_PARAM *gettable(void *argument, void *context) {
  (void)context;
  const struct exchange *x = argument;
  return x != NULL && x->settings != NULL ? host.EVP_PKEY_CTX_gettable_params(x->settings) : nothing;
}

static const OSSL_PARAM *settable(void *argument, void *context) {
  (void)context;
  const struct exchange *x = argument;
  return x != NULL && x->settings != NULL ? host.EVP_PKEY_CTX_settable_params(x->settings) : nothing;
}

const OSSL_DISPATCH exchange_functions[] = {{OSSL_FUNC_KEYEXCH_NEWCTX, FUNCTION(new)},
                                            {OSSL_FUNC_KEYEXCH_FREECTX, FUNCTION(release)},
                                            {OSSL_FUNC_KEYEXCH_DUPCTX, FUNCTION(duplicate)},
                                            {OSSL_FUNC_KEYEXCH_INIT, FUNCTION(begin)},
                                            {OSSL_FUNC_KEYEXCH_SET_PEER, FUNCTION(set_peer)},
                                            {OSSL_FUNC_KEYEXCH_DERIVE, FUNCTION(derive)},
                                            {OSSL_FUNC_KEYEXCH_GET_CTX_PARAMS, FUNCTION(get_params)},
                                            {OSSL_FUNC_KEYEXCH_GETTABLE_CTX_PARAMS, FUNCTION(gettable)},
                                            {OSSL_FUNC_KEYEXCH_SET_CTX_PARAMS, FUNCTION(set_params)},
                                            {OSSL_FUNC_KEYEXCH_SETTABLE_CTX_PARAMS, FUNCTION(settable)},
                                            {0, NULL}};
