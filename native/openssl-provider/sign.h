// Signatures by a key of the HSM. Each function returns 1, or 0 with the error set. If `out` is NULL, only the size is set.
#ifndef STRONGROOM_PROVIDER_SIGN_H
#define STRONGROOM_PROVIDER_SIGN_H

#include "key.h"

enum { MAX_CONTEXT = 255 };  // FIPS 204, 5.2

// What ML-DSA signs besides the message.
struct sign_options {
  uint8_t context[MAX_CONTEXT];
  size_t context_size;
  bool is_deterministic;
};

// Whether the key signs messages, and no hashes that OpenSSL makes of them.
bool signs_message(const struct key *key);

// RSA and EC. `settings` has the padding and the digest.
int sign_hash(struct key *key, EVP_PKEY_CTX *settings, const uint8_t *hash, size_t hash_size, uint8_t *out,
              size_t *out_size, size_t room);

// Checks that a caller's hash is as long as the digest in `settings`, if there is one.
int check_hash_size(EVP_PKEY_CTX *settings, size_t size);

// Ed25519 and ML-DSA.
int sign_message(struct key *key, const struct sign_options *options, const uint8_t *message, size_t size,
                 uint8_t *out, size_t *out_size, size_t room);

// Changes what the parameters name. 0, with the error set, if the HSM can't do it.
int read_sign_options(const struct key *key, const OSSL_PARAM params[], struct sign_options *options);

#endif
