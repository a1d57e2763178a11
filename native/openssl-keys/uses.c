#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "base/log.h"
#include "errors.h"
#include "hsm.h"
#include "pool.h"
#include "strongroom_vendor.h"

static bool refused(const char *what, CK_OBJECT_HANDLE key, CK_RV rv) {
  key_error(CLOUDHSM_R_HSM_REFUSED, "%s with key 0x%016lx: %s: %s", what, key, sr_rv_name(rv), sr_last_cause());
  return false;
}

struct use {
  bool decrypt;
  CK_MECHANISM mechanism;
  CK_OBJECT_HANDLE key;
  CK_BYTE_PTR in, out;
  CK_ULONG in_size, out_size;
};

static CK_RV use_key(CK_SESSION_HANDLE session, void *argument) {
  struct use *u = argument;
  CK_RV rv = u->decrypt ? C_DecryptInit(session, &u->mechanism, u->key) : C_SignInit(session, &u->mechanism, u->key);
  if (rv != CKR_OK) return rv;
  CK_ULONG size = u->out_size;
  rv = u->decrypt ? C_Decrypt(session, u->in, u->in_size, u->out, &size)
                  : C_Sign(session, u->in, u->in_size, u->out, &size);
  if (rv == CKR_OK) u->out_size = size;
  if (rv == CKR_BUFFER_TOO_SMALL) C_SessionCancel(session, u->decrypt ? CKF_DECRYPT : CKF_SIGN);
  return rv;
}

bool hsm_use(bool decrypt, const CK_MECHANISM *mechanism, CK_OBJECT_HANDLE key, const uint8_t *in, size_t in_size,
             uint8_t *out, size_t *out_size) {
  struct use u = {decrypt, *mechanism, key, (CK_BYTE_PTR)in, out, in_size, *out_size};
  CK_RV rv = hsm_in_session(use_key, &u);
  if (rv != CKR_OK) return refused(decrypt ? "decryption" : "signature", key, rv);
  *out_size = u.out_size;
  return true;
}

bool hsm_decrypt_with_implicit_rejection(CK_OBJECT_HANDLE key, const uint8_t *in, size_t in_size, uint8_t *out,
                                         size_t *out_size) {
  enum { MAX_MODULUS = 2048 };  // bytes
  struct use u = {true, {CKM_SR_RSA_PKCS_IMPLICIT_REJECTION, NULL, 0}, key, (CK_BYTE_PTR)in, out, in_size, *out_size};
  // Unlike PKCS#11, OpenSSL accepts a ciphertext without its leading zeros.
  uint8_t padded[MAX_MODULUS] = {0};
  if (in_size > 0 && in_size < *out_size && *out_size <= sizeof padded) {
    memcpy(padded + *out_size - in_size, in, in_size);
    u.in = padded;
    u.in_size = *out_size;
  }
  CK_RV rv = hsm_in_session(use_key, &u);
  if (rv != CKR_OK) return refused("decryption", key, rv);
  *out_size = u.out_size;
  return true;
}

struct agreement {
  CK_OBJECT_HANDLE key;
  CK_ECDH1_DERIVE_PARAMS parameters;
  uint8_t *secret;
  CK_ULONG size;
};

// The shared secret becomes a session key that can be read, and is deleted at once.
static CK_RV agree(CK_SESSION_HANDLE session, void *argument) {
  struct agreement *a = argument;
  CK_MECHANISM mechanism = {CKM_ECDH1_DERIVE, &a->parameters, sizeof a->parameters};
  CK_OBJECT_CLASS class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_GENERIC_SECRET;
  CK_BBOOL yes = CK_TRUE, no = CK_FALSE;
  CK_ATTRIBUTE template[] = {
      {CKA_CLASS, &class, sizeof class}, {CKA_KEY_TYPE, &type, sizeof type}, {CKA_TOKEN, &no, 1},
      {CKA_SENSITIVE, &no, 1},           {CKA_EXTRACTABLE, &yes, 1},         {CKA_VALUE_LEN, &a->size, sizeof a->size}};
  CK_OBJECT_HANDLE derived;
  CK_RV rv = C_DeriveKey(session, &mechanism, a->key, template, sizeof template / sizeof *template, &derived);
  if (rv != CKR_OK) return rv;
  CK_ATTRIBUTE value = {CKA_VALUE, a->secret, a->size};
  rv = C_GetAttributeValue(session, derived, &value, 1);
  if (rv == CKR_OK && value.ulValueLen != a->size) rv = sr_refuse(CKR_GENERAL_ERROR, "the secret is too short");
  C_DestroyObject(session, derived);
  return rv;
}

bool hsm_agree(CK_OBJECT_HANDLE key, const uint8_t *point, size_t point_size, uint8_t *secret, size_t size) {
  struct agreement a = {key, {CKD_NULL, 0, NULL, point_size, (CK_BYTE_PTR)point}, secret, size};
  CK_RV rv = hsm_in_session(agree, &a);
  return rv == CKR_OK || refused("key agreement", key, rv);
}

struct finding {
  const struct hsm_search *search;
  CK_OBJECT_HANDLE *keys;
  CK_ULONG room, count;
  bool is_ambiguous;
};

// PKCS#11 pads a token's texts with blanks.
static bool is_text(const char *wanted, const CK_UTF8CHAR *text, size_t size) {
  while (size > 0 && text[size - 1] == ' ') size--;
  return wanted == NULL || (strlen(wanted) == size && memcmp(wanted, text, size) == 0);
}

static CK_RV check_token(const struct hsm_search *s, bool *is_right) {
  CK_SLOT_ID slot;
  CK_TOKEN_INFO token = {0};
  *is_right = s->token == NULL && s->serial == NULL;
  if (*is_right) return CKR_OK;
  CK_RV rv = hsm_first_slot(&slot);
  if (rv == CKR_OK) rv = C_GetTokenInfo(slot, &token);
  *is_right = is_text(s->token, token.label, sizeof token.label) &&
              is_text(s->serial, token.serialNumber, sizeof token.serialNumber);
  return rv;
}

// A user can't see who owns another user's key, so all such keys count as keys of different owners.
static CK_RV check_owners(CK_SESSION_HANDLE session, struct finding *f) {
  const struct hsm_search *s = f->search;
  bool is_named = (s->label != NULL && s->label[0] != '\0') || s->id_size > 0;
  f->is_ambiguous = false;
  if (!is_named || f->count < 2) return CKR_OK;
  for (CK_ULONG i = 0; i < f->count && !f->is_ambiguous; i++) {
    CK_BBOOL is_owned = CK_FALSE;
    CK_RV rv = C_GetAttributeValue(session, f->keys[i], &(CK_ATTRIBUTE){CKA_SR_OWNED, &is_owned, sizeof is_owned}, 1);
    if (rv != CKR_OK) return rv;
    f->is_ambiguous = !is_owned;
  }
  return CKR_OK;
}

static CK_RV find(CK_SESSION_HANDLE session, void *argument) {
  struct finding *f = argument;
  const struct hsm_search *s = f->search;
  bool is_right;
  f->count = 0;
  CK_RV rv = check_token(s, &is_right);
  if (rv != CKR_OK || !is_right) return rv;
  CK_ATTRIBUTE template[3] = {{CKA_CLASS, (void *)&s->class, sizeof s->class}};
  CK_ULONG size = 1;
  if (s->label != NULL) template[size++] = (CK_ATTRIBUTE){CKA_LABEL, (void *)s->label, strlen(s->label)};
  if (s->id != NULL) template[size++] = (CK_ATTRIBUTE){CKA_ID, (void *)s->id, s->id_size};
  rv = C_FindObjectsInit(session, template, size);
  if (rv == CKR_OK) rv = C_FindObjects(session, f->keys, f->room, &f->count);
  C_FindObjectsFinal(session);
  // Private keys are also missing when the login has ended, so in_session logs in and searches again.
  if (rv == CKR_OK && f->count == 0) return sr_refuse(CKR_OBJECT_HANDLE_INVALID, "no key matches");
  return rv == CKR_OK ? check_owners(session, f) : rv;
}

bool hsm_find(const struct hsm_search *search, CK_OBJECT_HANDLE *keys, size_t room, size_t *count) {
  struct finding f = {search, keys, room, 0, false};
  CK_RV rv = hsm_in_session(find, &f);
  *count = rv == CKR_OK ? f.count : 0;
  if (rv == CKR_OBJECT_HANDLE_INVALID) return true;
  if (rv == CKR_OK && f.is_ambiguous) {
    key_error(CLOUDHSM_R_AMBIGUOUS,
              "several keys match, and another user owns at least one. `cloudhsm-cli key list --verbose` shows them. "
              "Use a file from `cloudhsm-cli key generate-file --filter key-reference=REFERENCE`");
    return false;
  }
  if (rv != CKR_OK) key_error(CLOUDHSM_R_HSM_REFUSED, "the search for keys: %s: %s", sr_rv_name(rv), sr_last_cause());
  return rv == CKR_OK;
}

struct reading {
  CK_OBJECT_HANDLE key;
  CK_ATTRIBUTE info;
};

static CK_RV read_info(CK_SESSION_HANDLE session, void *argument) {
  struct reading *r = argument;
  r->info.ulValueLen = HSM_MAX_PUBLIC_KEY;  // a failed attempt may have changed it
  return C_GetAttributeValue(session, r->key, &r->info, 1);
}

bool hsm_read_public_key(CK_OBJECT_HANDLE key, uint8_t info[HSM_MAX_PUBLIC_KEY], size_t *info_size) {
  struct reading r = {key, {CKA_PUBLIC_KEY_INFO, info, HSM_MAX_PUBLIC_KEY}};
  CK_RV rv = hsm_in_session(read_info, &r);
  if (rv != CKR_OK) return refused("reading the public key", key, rv);
  *info_size = r.info.ulValueLen;
  return true;
}

bool hsm_has_public_key(CK_OBJECT_HANDLE key, const uint8_t *info, size_t info_size) {
  uint8_t found[HSM_MAX_PUBLIC_KEY];
  size_t found_size;
  if (!hsm_read_public_key(key, found, &found_size)) return false;
  if (found_size == info_size && memcmp(found, info, info_size) == 0) return true;
  key_error(CLOUDHSM_R_OTHER_KEY, "the public key in the file does not belong to key 0x%016lx in the HSM", key);
  return false;
}

struct generation {
  CK_ULONG bits;
  CK_ATTRIBUTE exponent, label;
  CK_OBJECT_HANDLE key;
};

// The key is a token object: it must exist as long as the file that will refer to it. Sessions for using keys are
// read-only, so this needs another one.
static CK_RV generate(CK_SESSION_HANDLE session, void *argument) {
  (void)session;
  struct generation *g = argument;
  CK_BBOOL yes = CK_TRUE, no = CK_FALSE;
  CK_ATTRIBUTE public_key[] = {{CKA_TOKEN, &yes, 1},
                               {CKA_VERIFY, &yes, 1},
                               {CKA_ENCRYPT, &yes, 1},
                               {CKA_MODULUS_BITS, &g->bits, sizeof g->bits},
                               g->exponent,
                               g->label};
  CK_ATTRIBUTE private_key[] = {{CKA_TOKEN, &yes, 1},
                                {CKA_PRIVATE, &yes, 1},
                                {CKA_SENSITIVE, &yes, 1},
                                {CKA_SIGN, &yes, 1},
                                {CKA_DECRYPT, &yes, 1},
                                {CKA_EXTRACTABLE, &no, 1},
                                g->label};
  CK_MECHANISM mechanism = {CKM_RSA_PKCS_KEY_PAIR_GEN, NULL, 0};
  CK_SESSION_HANDLE writable;
  CK_OBJECT_HANDLE other_half;
  CK_SLOT_ID slot;
  CK_RV rv = hsm_first_slot(&slot);
  if (rv == CKR_OK) rv = C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &writable);
  if (rv != CKR_OK) return rv;
  rv = C_GenerateKeyPair(writable, &mechanism, public_key, sizeof public_key / sizeof *public_key, private_key,
                         sizeof private_key / sizeof *private_key, &other_half, &g->key);
  C_CloseSession(writable);
  return rv;
}

bool hsm_generate_rsa(int bits, const uint8_t *exponent, size_t exponent_size, CK_OBJECT_HANDLE *key) {
  uint8_t random[8];
  char label[sizeof "openssl-" + 2 * sizeof random] = "openssl-";
  if (getrandom(random, sizeof random, 0) != sizeof random) return false;
  for (size_t i = 0; i < sizeof random; i++) snprintf(label + strlen(label), 3, "%02x", random[i]);
  struct generation g = {
      (CK_ULONG)bits, {CKA_PUBLIC_EXPONENT, (void *)exponent, exponent_size}, {CKA_LABEL, label, strlen(label)}, 0};
  CK_RV rv = hsm_in_session(generate, &g);
  if (rv != CKR_OK) {
    key_error(CLOUDHSM_R_HSM_REFUSED, "an RSA key of %d bits: %s: %s", bits, sr_rv_name(rv), sr_last_cause());
    return false;
  }
  sr_log(SR_LOG_INFO, "%s: generated key 0x%016lx, label %s", key_user, g.key, label);
  *key = g.key;
  return true;
}
