#include "key.h"

#include <stdlib.h>

#include "errors.h"
#include "hsm.h"

const struct key_type key_types[KEY_TYPES] = {
    {"RSA", FAMILY_RSA},          {"EC", FAMILY_EC},
    {"ED25519", FAMILY_ED25519},  {"ML-DSA-44", FAMILY_ML_DSA},
    {"ML-DSA-65", FAMILY_ML_DSA}, {"ML-DSA-87", FAMILY_ML_DSA},
};

struct key *key_new(const struct key_type *type) {
  struct key *key = calloc(1, sizeof *key);
  if (key == NULL) return NULL;
  atomic_init(&key->references, 1);
  key->type = type;
  return key;
}

struct key *key_keep(struct key *key) {
  atomic_fetch_add(&key->references, 1);
  return key;
}

void key_release(struct key *key) {
  if (key == NULL || atomic_fetch_sub(&key->references, 1) != 1) return;
  host.EVP_PKEY_free(key->pkey);
  free(key);
}

static const struct key_type *type_of(const EVP_PKEY *pkey) {
  for (int i = 0; i < KEY_TYPES; i++)
    if (host.EVP_PKEY_is_a(pkey, key_types[i].name)) return &key_types[i];
  return NULL;
}

// Servers load their keys before they start workers, which often have neither the environment nor the right to read the
// configuration. So both are read now. If that fails, the log says why, and so does the key's first use.
static void read_settings(void) {
  host.ERR_set_mark();
  hsm_start();
  host.ERR_pop_to_mark();
}

struct key *key_of_hsm(CK_OBJECT_HANDLE handle, const uint8_t *info, size_t size) {
  EVP_PKEY *pkey = host.d2i_PUBKEY_ex(NULL, &info, (long)size, host_library(), host_properties());
  const struct key_type *type = pkey != NULL ? type_of(pkey) : NULL;
  struct key *key = type != NULL ? key_new(type) : NULL;
  if (key == NULL) {
    key_error(CLOUDHSM_R_OPERATION_NOT_SUPPORTED, "the type of key 0x%016lx, by this version of OpenSSL", handle);
    host.EVP_PKEY_free(pkey);
    return NULL;
  }
  key->pkey = pkey;
  key->handle = handle;
  if (handle != 0) read_settings();
  key->parts = handle != 0 ? OSSL_KEYMGMT_SELECT_KEYPAIR : OSSL_KEYMGMT_SELECT_PUBLIC_KEY;
  return key;
}

// Compares keys and not their encodings, because a program can choose compressed points or explicit parameters.
bool key_check(struct key *key) {
  if (atomic_load(&key->is_checked)) return true;
  uint8_t info[HSM_MAX_PUBLIC_KEY];
  const uint8_t *der = info;
  size_t size;
  if (!hsm_read_public_key(key->handle, info, &size)) return false;
  EVP_PKEY *found = host.d2i_PUBKEY_ex(NULL, &der, (long)size, host_library(), host_properties());
  bool good = found != NULL && host.EVP_PKEY_eq(found, key->pkey) == 1;
  host.EVP_PKEY_free(found);
  if (!good)
    key_error(CLOUDHSM_R_OTHER_KEY, "the public key in the file does not belong to key 0x%016lx in the HSM",
              key->handle);
  atomic_store(&key->is_checked, good);
  return good;
}
