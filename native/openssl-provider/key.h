// A key object of the provider. OpenSSL brings it keys of the HSM, from reference files and URIs, and, if it prefers
// this provider to its own, also ordinary keys: certificates' public keys and the temporary keys of TLS.
#ifndef STRONGROOM_PROVIDER_KEY_H
#define STRONGROOM_PROVIDER_KEY_H

#include <stdatomic.h>
#include <stdint.h>

#include "host.h"
#include "pkcs11.h"

enum key_family { FAMILY_RSA, FAMILY_EC, FAMILY_ED25519, FAMILY_ML_DSA };

struct key_type {
  const char *name;  // OpenSSL's
  enum key_family family;
};

enum { KEY_TYPES = 6 };
extern const struct key_type key_types[KEY_TYPES];

struct key {
  atomic_uint references;
  const struct key_type *type;
  EVP_PKEY *pkey;           // the key; of one in the HSM the public half. NULL: not filled yet
  CK_OBJECT_HANDLE handle;  // the private key's in the HSM; 0: this is an ordinary key
  int parts;                // OSSL_KEYMGMT_SELECT_…: which halves there are
  atomic_bool is_checked;   // the public half is the one in the HSM
};

struct key *key_new(const struct key_type *type);
struct key *key_keep(struct key *key);
void key_release(struct key *key);

// The key of the HSM with this public half (SubjectPublicKeyInfo, DER). A handle of 0 makes a public key. NULL: the
// error is set.
struct key *key_of_hsm(CK_OBJECT_HANDLE handle, const uint8_t *info, size_t size);

// Whether the HSM's key has this public half, which it is asked once. False: the error is set.
bool key_check(struct key *key);

#endif
