#include "algorithms.h"

#include <openssl/obj_mac.h>

const struct algorithm algorithms[] = {
    {L"RSA", L"RSA", USE_SIGN | USE_DECRYPT, 2048, BCRYPT_RSAPUBLIC_MAGIC, NULL, 0},
    {L"ECDSA_P256", L"ECDSA", USE_SIGN, 256, BCRYPT_ECDSA_PUBLIC_P256_MAGIC, L"nistP256", NID_X9_62_prime256v1},
    {L"ECDSA_P384", L"ECDSA", USE_SIGN, 384, BCRYPT_ECDSA_PUBLIC_P384_MAGIC, L"nistP384", NID_secp384r1},
    {L"ECDSA_P521", L"ECDSA", USE_SIGN, 521, BCRYPT_ECDSA_PUBLIC_P521_MAGIC, L"nistP521", NID_secp521r1},
    {L"ECDSA", L"ECDSA", USE_SIGN, 0, BCRYPT_ECDSA_PUBLIC_GENERIC_MAGIC, NULL, 0},
    // An ECDH key signs its certificate request.
    {L"ECDH_P256", L"ECDH", USE_SIGN | USE_AGREE, 256, BCRYPT_ECDH_PUBLIC_P256_MAGIC, L"nistP256",
     NID_X9_62_prime256v1},
    {L"ECDH_P384", L"ECDH", USE_SIGN | USE_AGREE, 384, BCRYPT_ECDH_PUBLIC_P384_MAGIC, L"nistP384", NID_secp384r1},
    {L"ECDH_P521", L"ECDH", USE_SIGN | USE_AGREE, 521, BCRYPT_ECDH_PUBLIC_P521_MAGIC, L"nistP521", NID_secp521r1},
    {L"ECDH", L"ECDH", USE_SIGN | USE_AGREE, 0, BCRYPT_ECDH_PUBLIC_GENERIC_MAGIC, NULL, 0},
    {0},
};

static const struct hash hashes[] = {
    {L"SHA1", "SHA1", 20, CKM_SHA_1, CKG_MGF1_SHA1},
    {L"SHA256", "SHA256", 32, CKM_SHA256, CKG_MGF1_SHA256},
    {L"SHA384", "SHA384", 48, CKM_SHA384, CKG_MGF1_SHA384},
    {L"SHA512", "SHA512", 64, CKM_SHA512, CKG_MGF1_SHA512},
};

const struct algorithm *algorithm_named(LPCWSTR name) {
  for (const struct algorithm *a = algorithms; a->name != NULL; a++)
    if (is(name, a->name)) return a;
  return NULL;
}

const struct algorithm *algorithm_with_curve(LPCWSTR group, LPCWSTR curve) {
  for (const struct algorithm *a = algorithms; a->name != NULL; a++)
    if (is(group, a->group) && a->curve != NULL && _wcsicmp(curve, a->curve) == 0) return a;
  return NULL;
}

SECURITY_STATUS hash_named(LPCWSTR name, const struct hash **hash) {
  if (name == NULL) return NTE_INVALID_PARAMETER;
  for (*hash = hashes; *hash < hashes + ARRAYSIZE(hashes); ++*hash)
    if (_wcsicmp(name, (*hash)->name) == 0) return ERROR_SUCCESS;
  return REFUSE(NTE_NOT_SUPPORTED, "unknown hash %.32ls. Use SHA1, SHA256, SHA384 or SHA512", name);
}

SECURITY_STATUS ksp_is_algorithm_supported(NCRYPT_HANDLE provider, LPCWSTR algorithm, DWORD flags) {
  TRY(check_call(provider, flags, 0));
  if (algorithm == NULL) return NTE_INVALID_PARAMETER;
  return algorithm_named(algorithm) != NULL ? ERROR_SUCCESS : NTE_NOT_SUPPORTED;
}

static NCryptAlgorithmName describe(const struct algorithm *a) {
  NCryptAlgorithmName entry = {(LPWSTR)a->name, NCRYPT_SIGNATURE_INTERFACE, NCRYPT_SIGNATURE_OPERATION, 0};
  if (a->uses & USE_DECRYPT) {
    entry.dwClass = NCRYPT_ASYMMETRIC_ENCRYPTION_INTERFACE;
    entry.dwAlgOperations |= NCRYPT_ASYMMETRIC_ENCRYPTION_OPERATION;
  } else if (a->uses & USE_AGREE) {
    entry.dwClass = NCRYPT_SECRET_AGREEMENT_INTERFACE;
    entry.dwAlgOperations |= NCRYPT_SECRET_AGREEMENT_OPERATION;
  }
  return entry;
}

SECURITY_STATUS ksp_enum_algorithms(NCRYPT_HANDLE provider, DWORD operations, DWORD *count, NCryptAlgorithmName **list,
                                    DWORD flags) {
  TRY(check_call(provider, flags, 0));
  if (count == NULL || list == NULL) return NTE_INVALID_PARAMETER;
  if ((*list = calloc(ARRAYSIZE(algorithms), sizeof **list)) == NULL) return NTE_NO_MEMORY;
  *count = 0;
  for (const struct algorithm *a = algorithms; a->name != NULL; a++) {
    NCryptAlgorithmName entry = describe(a);
    if (a->bits != 0 && (operations == 0 || (operations & entry.dwAlgOperations))) (*list)[(*count)++] = entry;
  }
  return ERROR_SUCCESS;
}
