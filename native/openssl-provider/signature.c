// SIGNATURE (provider-signature(7)). A private key of the HSM signs there; everything else, and all parameters, are the
// default provider's. For a signature in the HSM it prepares a verification with the public half, which checks and
// remembers the same parameters.
#include <stdlib.h>
#include <string.h>

#include "algorithms.h"
#include "errors.h"
#include "sign.h"

enum { DIGEST_NAME = 64 };

struct signature {
  struct key *key;
  EVP_MD_CTX *whole;       // of messages that OpenSSL hashes; NULL: it is given a hash
  EVP_PKEY_CTX *settings;  // belongs to `whole` if there is one
  EVP_MD_CTX *hash;        // of a message whose hash the HSM signs
  char digest[DIGEST_NAME];
  struct sign_options options;
  bool signs_in_hsm;
};

static void *new (void *context, const char *properties) {
  (void)context, (void)properties;
  return calloc(1, sizeof(struct signature));
}

static void clear(struct signature *s) {
  if (s->whole != NULL) host.EVP_MD_CTX_free(s->whole);
  else host.EVP_PKEY_CTX_free(s->settings);
  host.EVP_MD_CTX_free(s->hash);
  s->whole = s->hash = NULL;
  s->settings = NULL;
  s->options = (struct sign_options){0};
  s->signs_in_hsm = false;
}

static void release(void *argument) {
  struct signature *s = argument;
  if (s == NULL) return;
  clear(s);
  key_release(s->key);
  free(s);
}

// A key of NULL means the one from before.
static bool take_key(struct signature *s, void *key) {
  clear(s);
  if (key != NULL) {
    key_keep(key);
    key_release(s->key);
    s->key = key;
  }
  return s->key != NULL && s->key->pkey != NULL;
}

typedef int initialise(EVP_PKEY_CTX *context, const OSSL_PARAM params[]);

static int begin(struct signature *s, void *key, const OSSL_PARAM params[], initialise *of_key, initialise *of_hsm) {
  if (!take_key(s, key)) return 0;
  s->settings = host.EVP_PKEY_CTX_new_from_pkey(host_library(), s->key->pkey, host_properties());
  return s->settings != NULL && (s->key->handle != 0 ? of_hsm : of_key)(s->settings, params) == 1;
}

static int read_options(struct signature *s, const OSSL_PARAM params[]) {
  return !s->signs_in_hsm || read_sign_options(s->key, params, &s->options);
}

static int sign_init(void *argument, void *key, const OSSL_PARAM params[]) {
  struct signature *s = argument;
  if (!begin(s, key, params, host.EVP_PKEY_sign_init_ex, host.EVP_PKEY_verify_init_ex)) return 0;
  s->signs_in_hsm = s->key->handle != 0;
  return read_options(s, params);
}

static int verify_init(void *s, void *key, const OSSL_PARAM params[]) {
  return begin(s, key, params, host.EVP_PKEY_verify_init_ex, host.EVP_PKEY_verify_init_ex);
}

static int verify_recover_init(void *s, void *key, const OSSL_PARAM params[]) {
  return begin(s, key, params, host.EVP_PKEY_verify_recover_init_ex, host.EVP_PKEY_verify_recover_init_ex);
}

static int sign(void *argument, unsigned char *out, size_t *size, size_t room, const unsigned char *in,
                size_t in_size) {
  struct signature *s = argument;
  if (s->key->handle != 0)
    return (out == NULL || check_hash_size(s->settings, in_size)) &&
           sign_hash(s->key, s->settings, in, in_size, out, size, room);
  *size = room;
  return host.EVP_PKEY_sign(s->settings, out, size, in, in_size) == 1;
}

static int verify(void *argument, const unsigned char *signature, size_t size, const unsigned char *in,
                  size_t in_size) {
  struct signature *s = argument;
  return host.EVP_PKEY_verify(s->settings, signature, size, in, in_size) == 1;
}

static int verify_recover(void *argument, unsigned char *out, size_t *size, size_t room, const unsigned char *in,
                          size_t in_size) {
  struct signature *s = argument;
  *size = room;
  return host.EVP_PKEY_verify_recover(s->settings, out, size, in, in_size) == 1;
}

static bool begin_hash(struct signature *s) {
  EVP_MD *digest = host.EVP_MD_fetch(host_library(), s->digest, host_properties());
  s->hash = host.EVP_MD_CTX_new();
  bool good = digest != NULL && s->hash != NULL && host.EVP_DigestInit_ex2(s->hash, digest, NULL) == 1;
  host.EVP_MD_free(digest);
  return good;
}

static int begin_message(struct signature *s, const char *digest, void *key, const OSSL_PARAM params[], bool signs) {
  if (!take_key(s, key) || (digest != NULL && strlen(digest) >= DIGEST_NAME)) return 0;
  if (digest != NULL) strcpy(s->digest, digest);
  const char *name = s->digest[0] != '\0' ? s->digest : NULL;
  s->signs_in_hsm = signs && s->key->handle != 0;
  s->whole = host.EVP_MD_CTX_new();
  if (s->whole == NULL) return 0;
  int good = (signs && !s->signs_in_hsm ? host.EVP_DigestSignInit_ex : host.EVP_DigestVerifyInit_ex)(
      s->whole, &s->settings, name, host_library(), host_properties(), s->key->pkey, params);
  if (good != 1 || !read_options(s, params)) return 0;
  return !s->signs_in_hsm || signs_message(s->key) || (name != NULL && begin_hash(s));
}

static int digest_sign_init(void *s, const char *digest, void *key, const OSSL_PARAM params[]) {
  return begin_message(s, digest, key, params, true);
}

static int digest_verify_init(void *s, const char *digest, void *key, const OSSL_PARAM params[]) {
  return begin_message(s, digest, key, params, false);
}

static int digest_sign_update(void *argument, const unsigned char *data, size_t size) {
  struct signature *s = argument;
  return (s->hash != NULL ? host.EVP_DigestUpdate(s->hash, data, size)
                          : host.EVP_DigestSignUpdate(s->whole, data, size)) == 1;
}

static int digest_sign_final(void *argument, unsigned char *out, size_t *size, size_t room) {
  struct signature *s = argument;
  unsigned char hash[EVP_MAX_MD_SIZE];
  unsigned int hash_size = 0;
  if (s->hash == NULL) {
    *size = room;
    return host.EVP_DigestSignFinal(s->whole, out, size) == 1;
  }
  if (out != NULL && host.EVP_DigestFinal_ex(s->hash, hash, &hash_size) != 1) return 0;
  return sign_hash(s->key, s->settings, hash, hash_size, out, size, room);
}

static int digest_verify_update(void *argument, const unsigned char *data, size_t size) {
  struct signature *s = argument;
  return host.EVP_DigestVerifyUpdate(s->whole, data, size) == 1;
}

static int digest_verify_final(void *argument, const unsigned char *signature, size_t size) {
  struct signature *s = argument;
  return host.EVP_DigestVerifyFinal(s->whole, signature, size) == 1;
}

static int digest_sign(void *argument, unsigned char *out, size_t *size, size_t room, const unsigned char *in,
                       size_t in_size) {
  struct signature *s = argument;
  if (s->key->handle != 0) return sign_message(s->key, &s->options, in, in_size, out, size, room);
  *size = room;
  return host.EVP_DigestSign(s->whole, out, size, in, in_size) == 1;
}

static int digest_verify(void *argument, const unsigned char *signature, size_t size, const unsigned char *in,
                         size_t in_size) {
  struct signature *s = argument;
  return host.EVP_DigestVerify(s->whole, signature, size, in, in_size) == 1;
}

static void *duplicate(void *argument) {
  const struct signature *s = argument;
  struct signature *copy = malloc(sizeof *copy);
  if (copy == NULL) return NULL;
  *copy = *s;
  if (s->key != NULL) key_keep(s->key);
  copy->whole = s->whole != NULL ? host.EVP_MD_CTX_new() : NULL;
  copy->hash = s->hash != NULL ? host.EVP_MD_CTX_new() : NULL;
  copy->settings = s->whole == NULL && s->settings != NULL ? host.EVP_PKEY_CTX_dup(s->settings) : NULL;
  bool good = (s->whole == NULL || host.EVP_MD_CTX_copy_ex(copy->whole, s->whole) == 1) &&
              (s->hash == NULL || host.EVP_MD_CTX_copy_ex(copy->hash, s->hash) == 1);
  if (good && s->whole != NULL) copy->settings = host.EVP_MD_CTX_get_pkey_ctx(copy->whole);
  if (good && (s->settings == NULL) == (copy->settings == NULL)) return copy;
  release(copy);
  return NULL;
}

static int get_params(void *argument, OSSL_PARAM params[]) {
  struct signature *s = argument;
  return s->settings != NULL && host.EVP_PKEY_CTX_get_params(s->settings, params) == 1;
}

static int set_params(void *argument, const OSSL_PARAM params[]) {
  struct signature *s = argument;
  if (params == NULL) return 1;
  return s->settings != NULL && read_options(s, params) && host.EVP_PKEY_CTX_set_params(s->settings, params) == 1;
}

static const OSSL_PARAM nothing[] = {{0}};

static const OSSL_PARAM *gettable(void *argument, void *context) {
  (void)context;
  const struct signature *s = argument;
  return s != NULL && s->settings != NULL ? host.EVP_PKEY_CTX_gettable_params(s->settings) : nothing;
}

static const OSSL_PARAM *settable(void *argument, void *context) {
  (void)context;
  const struct signature *s = argument;
  return s != NULL && s->settings != NULL ? host.EVP_PKEY_CTX_settable_params(s->settings) : nothing;
}

#define SHARED                                                                                   \
  {OSSL_FUNC_SIGNATURE_NEWCTX, FUNCTION(new)}, {OSSL_FUNC_SIGNATURE_FREECTX, FUNCTION(release)}, \
      {OSSL_FUNC_SIGNATURE_DUPCTX, FUNCTION(duplicate)},                                         \
      {OSSL_FUNC_SIGNATURE_DIGEST_SIGN_INIT, FUNCTION(digest_sign_init)},                        \
      {OSSL_FUNC_SIGNATURE_DIGEST_VERIFY_INIT, FUNCTION(digest_verify_init)},                    \
      {OSSL_FUNC_SIGNATURE_GET_CTX_PARAMS, FUNCTION(get_params)},                                \
      {OSSL_FUNC_SIGNATURE_GETTABLE_CTX_PARAMS, FUNCTION(gettable)},                             \
      {OSSL_FUNC_SIGNATURE_SET_CTX_PARAMS, FUNCTION(set_params)}, {                              \
    OSSL_FUNC_SIGNATURE_SETTABLE_CTX_PARAMS, FUNCTION(settable)                                  \
  }

const OSSL_DISPATCH signature_functions_of_hash[] = {
    SHARED,
    {OSSL_FUNC_SIGNATURE_SIGN_INIT, FUNCTION(sign_init)},
    {OSSL_FUNC_SIGNATURE_SIGN, FUNCTION(sign)},
    {OSSL_FUNC_SIGNATURE_VERIFY_INIT, FUNCTION(verify_init)},
    {OSSL_FUNC_SIGNATURE_VERIFY, FUNCTION(verify)},
    {OSSL_FUNC_SIGNATURE_VERIFY_RECOVER_INIT, FUNCTION(verify_recover_init)},
    {OSSL_FUNC_SIGNATURE_VERIFY_RECOVER, FUNCTION(verify_recover)},
    {OSSL_FUNC_SIGNATURE_DIGEST_SIGN_UPDATE, FUNCTION(digest_sign_update)},
    {OSSL_FUNC_SIGNATURE_DIGEST_SIGN_FINAL, FUNCTION(digest_sign_final)},
    {OSSL_FUNC_SIGNATURE_DIGEST_VERIFY_UPDATE, FUNCTION(digest_verify_update)},
    {OSSL_FUNC_SIGNATURE_DIGEST_VERIFY_FINAL, FUNCTION(digest_verify_final)},
    {0, NULL}};

const OSSL_DISPATCH signature_functions_of_message[] = {SHARED,
                                                        {OSSL_FUNC_SIGNATURE_DIGEST_SIGN, FUNCTION(digest_sign)},
                                                        {OSSL_FUNC_SIGNATURE_DIGEST_VERIFY, FUNCTION(digest_verify)},
                                                        {0, NULL}};
