// STORE (provider-storemgmt(7)): keys by PKCS#11 URIs, as in `openssl req -key pkcs11:object=web`.
#include <stdlib.h>
#include <string.h>

#include "algorithms.h"
#include "find.h"
#include "hsm.h"

struct store {
  CK_OBJECT_HANDLE handles[MAX_FOUND];
  size_t count, next;
  bool are_private;
};

static void *open_uri(void *context, const char *uri) {
  (void)context;
  // OSSL_STORE_open_ex has set a mark and tried the URI as a file name. That error quotes the URI with its password.
  host.ERR_pop_to_mark();
  host.ERR_set_mark();
  struct store *s = calloc(1, sizeof *s);
  if (s == NULL) return NULL;
  if (find_handles(uri, s->handles, &s->count, &s->are_private)) return s;
  free(s);
  return NULL;
}

static struct key *read_key(CK_OBJECT_HANDLE handle, bool is_private) {
  uint8_t info[HSM_MAX_PUBLIC_KEY];
  size_t size;
  return hsm_read_public_key(handle, info, &size) ? key_of_hsm(is_private ? handle : 0, info, size) : NULL;
}

// A URI may name many keys. Those of types that this OpenSSL does not have are left out.
static struct key *read_next(struct store *s) {
  struct key *key = NULL;
  while (key == NULL && s->next < s->count) {
    host.ERR_set_mark();
    key = read_key(s->handles[s->next++], s->are_private);
    if (key != NULL || s->count > 1) host.ERR_pop_to_mark();
    else host.ERR_clear_last_mark();
  }
  return key;
}

static int load(void *argument, OSSL_CALLBACK *callback, void *callback_argument, OSSL_PASSPHRASE_CALLBACK *passphrase,
                void *passphrase_argument) {
  (void)passphrase, (void)passphrase_argument;
  struct key *key = read_next(argument);
  if (key == NULL) return 0;
  atomic_store(&key->is_checked, true);
  int type = OSSL_OBJECT_PKEY;
  OSSL_PARAM params[] = {host.OSSL_PARAM_construct_int(OSSL_OBJECT_PARAM_TYPE, &type),
                         host.OSSL_PARAM_construct_utf8_string(OSSL_OBJECT_PARAM_DATA_TYPE, (char *)key->type->name, 0),
                         host.OSSL_PARAM_construct_octet_string(OSSL_OBJECT_PARAM_REFERENCE, &key, sizeof key),
                         host.OSSL_PARAM_construct_end()};
  int good = callback(params, callback_argument);
  key_release(key);  // NULL if it was taken
  return good;
}

static int is_at_end(void *argument) {
  const struct store *s = argument;
  return s->next >= s->count;
}

static int close_uri(void *store) { return free(store), 1; }

const OSSL_DISPATCH store_functions[] = {{OSSL_FUNC_STORE_OPEN, FUNCTION(open_uri)},
                                         {OSSL_FUNC_STORE_LOAD, FUNCTION(load)},
                                         {OSSL_FUNC_STORE_EOF, FUNCTION(is_at_end)},
                                         {OSSL_FUNC_STORE_CLOSE, FUNCTION(close_uri)},
                                         {0, NULL}};
