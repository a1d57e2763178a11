// How the OpenSSL engine and the OpenSSL provider reach the C core: through its PKCS#11 functions, with a pool of
// sessions, the login, and a new start in each forked child. C_Finalize is never called: the HSM notices when the
// process ends.
#ifndef STRONGROOM_KEYS_HSM_H
#define STRONGROOM_KEYS_HSM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "pkcs11.h"

// Must be called once for each process. Returns false if the system refuses.
bool hsm_prepare(void);

// Reads the configuration and the PIN, and resolves the HSMs' names, before the program can change its root or clear
// its environment. It reports nothing: problems appear at the first use of a key. `pin_source` is NULL, or a file with
// the PIN for a program without $CLOUDHSM_PIN.
void hsm_preload(const char *pin_source);

// Reads the configuration, and the PIN if there is one. Returns false and sets an OpenSSL error if there is no
// configuration. Does not contact the HSM, because servers also start engines when they need no key (nginx -s stop) or
// while the HSM is unavailable.
bool hsm_start(void);

// Makes sure that the following calls use a login with this PIN (NULL: the PIN that was given before, or else that of
// the environment). A process has one login, so another PIN is accepted only after that login has ended. A given PIN
// must also be for the same user, because keys that are already loaded need that user. False: the error is set.
bool hsm_require_pin(const char *given);

// The same with the PIN in the first line of a file. `pin_source` is a path, with or without "file:" (RFC 7512, 2.4).
bool hsm_require_pin_from(const char *pin_source);

// Logs in now, so that a wrong PIN is known before it is needed; it is tried even if it was refused before. False: the
// OpenSSL error is set.
bool hsm_log_in(void);

// One signature (decrypt: one decryption) by a private key. *out_size: room, then length. False: the error is set.
bool hsm_use(bool decrypt, const CK_MECHANISM *mechanism, CK_OBJECT_HANDLE key, const uint8_t *in, size_t in_size,
             uint8_t *out, size_t *out_size);

// RSA PKCS#1 v1.5 decryption that returns a pseudo-random message for wrong padding, as OpenSSL 3.2 and later do.
// *out_size: the length of the modulus, then of the message. False: the error is set.
bool hsm_decrypt_with_implicit_rejection(CK_OBJECT_HANDLE key, const uint8_t *in, size_t in_size, uint8_t *out,
                                         size_t *out_size);

// ECDH (SP 800-56A, 5.7.1.2) of a private key and a public point. `size` is the length of the curve's x coordinate.
// False: the error is set.
bool hsm_agree(CK_OBJECT_HANDLE key, const uint8_t *point, size_t point_size, uint8_t *secret, size_t size);

// Which keys to look for. A NULL label or id matches every key.
struct hsm_search {
  CK_OBJECT_CLASS class;
  const char *label;
  const uint8_t *id;
  size_t id_size;
  const char *token, *serial;  // NULL, or what the token must be called
};

// Finds at most `room` keys. A label or id must belong to only one key, or only to keys of the user. False: the error
// is set.
bool hsm_find(const struct hsm_search *search, CK_OBJECT_HANDLE *keys, size_t room, size_t *count);

enum { HSM_MAX_PUBLIC_KEY = 3072 };

// Returns the key's SubjectPublicKeyInfo (RFC 5280, section 4.1; CKA_PUBLIC_KEY_INFO). If this returns false, the error
// is set.
bool hsm_read_public_key(CK_OBJECT_HANDLE key, uint8_t info[HSM_MAX_PUBLIC_KEY], size_t *info_size);

// Whether the key has this public key. If this returns false, the error is set.
bool hsm_has_public_key(CK_OBJECT_HANDLE key, const uint8_t *info, size_t info_size);

// Generates a key pair in the HSM. If this returns false, the error is set.
bool hsm_generate_rsa(int bits, const uint8_t *exponent, size_t exponent_size, CK_OBJECT_HANDLE *key);

#endif
