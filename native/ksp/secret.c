#include "secret.h"

#include <openssl/core_names.h>

#include "key.h"
#include "pool.h"

struct agreement {
  CK_OBJECT_HANDLE key;
  BYTE point[1 + 2 * MAX_COORDINATE];
  size_t point_size;
  struct secret *secret;
};

// The shared secret becomes a session key that can be read, and is deleted at once.
static CK_RV agree(CK_SESSION_HANDLE session, void *argument) {
  struct agreement *a = argument;
  CK_ECDH1_DERIVE_PARAMS parameters = {CKD_NULL, 0, NULL, a->point_size, a->point};
  CK_MECHANISM mechanism = {CKM_ECDH1_DERIVE, &parameters, sizeof parameters};
  CK_OBJECT_CLASS class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_GENERIC_SECRET;
  CK_BBOOL yes = CK_TRUE, no = CK_FALSE;
  CK_ULONG size = a->secret->size;
  CK_ATTRIBUTE template[] = {
      {CKA_CLASS, &class, sizeof class}, {CKA_KEY_TYPE, &type, sizeof type}, {CKA_TOKEN, &no, 1},
      {CKA_SENSITIVE, &no, 1},           {CKA_EXTRACTABLE, &yes, 1},         {CKA_VALUE_LEN, &size, sizeof size}};
  CK_OBJECT_HANDLE derived;
  CK_RV rv = C_DeriveKey(session, &mechanism, a->key, template, ARRAYSIZE(template), &derived);
  if (rv != CKR_OK) return rv;
  CK_ATTRIBUTE value = {CKA_VALUE, a->secret->value, size};
  rv = C_GetAttributeValue(session, derived, &value, 1);
  if (rv == CKR_OK && value.ulValueLen != size) rv = sr_refuse(CKR_GENERAL_ERROR, "the secret is too short");
  C_DestroyObject(session, derived);
  return rv;
}

SECURITY_STATUS ksp_secret_agreement(KSP_KEY, NCRYPT_HANDLE public_key, NCRYPT_HANDLE *secret, DWORD flags) {
  struct key *key, *other;
  TRY(final_key_of(provider, handle, flags, 0, &key));
  TRY(final_key_of(provider, public_key, 0, 0, &other));
  TRY(key_check_private(key, USE_AGREE));
  if (secret == NULL) return NTE_INVALID_PARAMETER;
  if (other->algorithm->nid != key->algorithm->nid)
    return REFUSE(NTE_INVALID_PARAMETER, "ECDH needs two keys on the same curve");
  struct agreement a = {.key = key->object.handle};
  if (!EVP_PKEY_get_octet_string_param(other->public_key, OSSL_PKEY_PARAM_PUB_KEY, a.point, sizeof a.point,
                                       &a.point_size) ||
      (a.secret = malloc(sizeof *a.secret)) == NULL)
    return NTE_NO_MEMORY;
  *a.secret = (struct secret){.kind = KIND_SECRET, .size = key_bytes(key)};
  SECURITY_STATUS status = pool_run(agree, &a);
  if (status == ERROR_SUCCESS) *secret = (NCRYPT_HANDLE)a.secret;
  else ksp_free_secret(provider, (NCRYPT_HANDLE)a.secret);
  return status;
}

SECURITY_STATUS ksp_free_secret(NCRYPT_HANDLE provider, NCRYPT_HANDLE secret) {
  TRY(check_call(provider, 0, 0));
  if (!is_kind(secret, KIND_SECRET)) return NTE_INVALID_HANDLE;
  free(SecureZeroMemory((void *)secret, sizeof(struct secret)));
  return ERROR_SUCCESS;
}
