// Creates, opens, lists and deletes keys.
#include "key.h"

#include <openssl/x509.h>

#include "names.h"

struct key *key_new(DWORD flags) {
  struct key *key = calloc(1, sizeof *key);
  if (key == NULL) return NULL;
  key->kind = KIND_KEY;
  key->flags = flags;
  return key;
}

static void release(struct key *key) {
  EVP_PKEY_free(key->public_key);
  free(SecureZeroMemory(key, sizeof *key));
}

SECURITY_STATUS key_return(SECURITY_STATUS status, struct key *key, NCRYPT_HANDLE *handle) {
  *handle = status == ERROR_SUCCESS ? (NCRYPT_HANDLE)key : 0;
  if (status != ERROR_SUCCESS) release(key);
  return status;
}

SECURITY_STATUS key_of(KSP_KEY, DWORD flags, DWORD allowed, struct key **key) {
  *key = (struct key *)handle;
  return is_kind(handle, KIND_KEY) ? check_call(provider, flags, allowed) : NTE_INVALID_HANDLE;
}

SECURITY_STATUS final_key_of(KSP_KEY, DWORD flags, DWORD allowed, struct key **key) {
  TRY(key_of(provider, handle, flags, allowed, key));
  return (*key)->is_final ? ERROR_SUCCESS
                          : REFUSE(NTE_INVALID_HANDLE, "the key is not finished. Call NCryptFinalizeKey");
}

SECURITY_STATUS key_check_private(const struct key *key, DWORD use) {
  if (!(key->algorithm->uses & use)) return NTE_NOT_SUPPORTED;
  return key->object.handle != CK_INVALID_HANDLE ? ERROR_SUCCESS : NTE_NO_KEY;
}

static SECURITY_STATUS set_name(struct key *key, LPCWSTR name) {
  size_t length = wcsnlen(name, MAX_NAME + 1);
  if (length <= MAX_NAME)
    key->object.label_size =
        WideCharToMultiByte(CP_UTF8, WC_ERR_INVALID_CHARS, name, (int)length, key->object.label, MAX_LABEL, NULL, NULL);
  if (key->object.label_size == 0)
    return REFUSE(NTE_INVALID_PARAMETER, "a name must have 1 to %d valid characters", MAX_NAME);
  wmemcpy(key->name, name, length);
  return ERROR_SUCCESS;
}

static const struct algorithm *algorithm_of(EVP_PKEY *public_key, bool derives) {
  char curve[64];
  if (public_key == NULL) return NULL;
  if (EVP_PKEY_is_a(public_key, "RSA"))
    return EVP_PKEY_get_size(public_key) <= MAX_MODULUS ? algorithm_named(L"RSA") : NULL;
  if (!EVP_PKEY_get_group_name(public_key, curve, sizeof curve, NULL)) return NULL;
  for (const struct algorithm *a = algorithms; a->name != NULL; a++)
    if (a->curve != NULL && a->nid == OBJ_sn2nid(curve) && derives == ((a->uses & USE_AGREE) != 0)) return a;
  return NULL;
}

static EVP_PKEY *public_key_of(const struct object *object) {
  const BYTE *der = object->public_key;
  return d2i_PUBKEY(NULL, &der, object->public_key_size);
}

// Completes the key from its object.
static SECURITY_STATUS finish(struct key *key) {
  const struct object *o = &key->object;
  key->public_key = public_key_of(o);
  const struct algorithm *algorithm = algorithm_of(key->public_key, o->derives);
  if (algorithm == NULL) return REFUSE(NTE_NOT_SUPPORTED, "the key's type is not RSA, P-256, P-384 or P-521");
  key->algorithm = algorithm;
  key->bits = EVP_PKEY_get_bits(key->public_key);
  key->uses =
      algorithm->uses & ((o->signs ? USE_SIGN : 0) | (o->decrypts ? USE_DECRYPT : 0) | (o->derives ? USE_AGREE : 0));
  key->is_final = true;
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_open_key(NCRYPT_HANDLE provider, NCRYPT_HANDLE *handle, LPCWSTR name, DWORD spec, DWORD flags) {
  (void)spec;  // CloudHSM also ignores CryptoAPI's key spec
  TRY(check_call(provider, flags, NCRYPT_MACHINE_KEY_FLAG));
  if (handle == NULL || name == NULL) return NTE_INVALID_PARAMETER;
  struct key *key = key_new(flags);
  if (key == NULL) return NTE_NO_MEMORY;
  SECURITY_STATUS status = set_name(key, name);
  if (status == ERROR_SUCCESS) status = name_open(&key->object);
  return key_return(status == ERROR_SUCCESS ? finish(key) : status, key, handle);
}

SECURITY_STATUS ksp_create_key(NCRYPT_HANDLE provider, NCRYPT_HANDLE *handle, LPCWSTR algorithm, LPCWSTR name,
                               DWORD spec, DWORD flags) {
  TRY(check_call(provider, flags, NCRYPT_MACHINE_KEY_FLAG | NCRYPT_OVERWRITE_KEY_FLAG));
  TRY(ksp_is_algorithm_supported(provider, algorithm, 0));
  if (handle == NULL) return NTE_INVALID_PARAMETER;
  struct key *key = key_new(flags);
  if (key == NULL) return NTE_NO_MEMORY;
  key->algorithm = algorithm_named(algorithm);
  key->bits = key->algorithm->bits;
  key->uses = key->algorithm->uses;
  key->spec = spec;
  if (name == NULL) return key_return(ERROR_SUCCESS, key, handle);
  SECURITY_STATUS status = set_name(key, name);
  if (status == ERROR_SUCCESS && !(flags & NCRYPT_OVERWRITE_KEY_FLAG)) status = name_check_free(&key->object);
  return key_return(status, key, handle);
}

static SECURITY_STATUS generate(struct key *key) {
  if (key->is_final) return NTE_INVALID_HANDLE;
  if (key->bits == 0) return REFUSE(NTE_INVALID_PARAMETER, "the key has no curve. Set the property ECCCurveName");
  struct object object = key->object;  // after a failure, the handle must not refer to a key in the HSM
  object.signs = (key->uses & USE_SIGN) != 0;
  object.decrypts = (key->uses & USE_DECRYPT) != 0;
  object.derives = (key->uses & USE_AGREE) != 0;
  if (key->name[0] != 0) {
    TRY(name_create(&object, key->algorithm, key->bits, key->flags & NCRYPT_OVERWRITE_KEY_FLAG));
  } else {
    TRY(object_generate(&object, key->algorithm, key->bits));
    TRY(object_read(object.handle, &object));
  }
  key->object = object;
  return finish(key);
}

SECURITY_STATUS ksp_finalize_key(KSP_KEY, DWORD flags) {
  struct key *key;
  TRY(key_of(provider, handle, flags, NCRYPT_NO_KEY_VALIDATION | NCRYPT_WRITE_KEY_TO_LEGACY_STORE_FLAG, &key));
  if (flags & NCRYPT_WRITE_KEY_TO_LEGACY_STORE_FLAG)
    return REFUSE(NTE_NOT_SUPPORTED, "a key in the HSM can't be copied to CryptoAPI's store");
  AcquireSRWLockExclusive(&key->lock);
  SECURITY_STATUS status = generate(key);
  ReleaseSRWLockExclusive(&key->lock);
  return status;
}

// The handle remains valid if the deletion fails.
SECURITY_STATUS ksp_delete_key(KSP_KEY, DWORD flags) {
  struct key *key;
  TRY(key_of(provider, handle, flags, 0, &key));
  if (key->object.handle != CK_INVALID_HANDLE)
    TRY(key->name[0] != 0 ? name_delete(&key->object) : object_delete(&key->object));
  release(key);
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_free_key(KSP_KEY) {
  struct key *key;
  TRY(key_of(provider, handle, 0, 0, &key));
  if (key->name[0] == 0 && key->object.handle != CK_INVALID_HANDLE) object_delete(&key->object);
  release(key);
  return ERROR_SUCCESS;
}

// NTE_BAD_KEYSET: the key was deleted meanwhile, or its type or label does not fit CNG.
static SECURITY_STATUS describe(CK_OBJECT_HANDLE handle, DWORD flags, NCryptKeyName **entry) {
  struct object o;
  TRY(object_read(handle, &o));
  EVP_PKEY *public_key = public_key_of(&o);
  const struct algorithm *algorithm = algorithm_of(public_key, o.derives);
  EVP_PKEY_free(public_key);
  WCHAR name[MAX_NAME + 1] = L"";
  size_t length = MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, o.label, o.label_size, name, MAX_NAME);
  if (algorithm == NULL || length == 0 || wcslen(name) != length) return NTE_BAD_KEYSET;
  if ((*entry = malloc(sizeof **entry + sizeof name)) == NULL) return NTE_NO_MEMORY;
  **entry = (NCryptKeyName){memcpy(*entry + 1, name, sizeof name), (LPWSTR)algorithm->name, 0,
                            flags & NCRYPT_MACHINE_KEY_FLAG};
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_enum_keys(NCRYPT_HANDLE provider, LPCWSTR scope, NCryptKeyName **name, void **state, DWORD flags) {
  TRY(check_call(provider, flags, NCRYPT_MACHINE_KEY_FLAG));
  if (scope != NULL || name == NULL || state == NULL) return NTE_INVALID_PARAMETER;
  struct found *found = *state;
  if (found == NULL) TRY(objects_find(NULL, &found));
  *state = found;
  while (found->next < found->count) {
    SECURITY_STATUS status = describe(found->handles[found->next++], flags, name);
    if (status != NTE_BAD_KEYSET) return status;
  }
  return NTE_NO_MORE_ITEMS;
}
