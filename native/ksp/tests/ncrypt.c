// A substitute for Windows's ncrypt.dll, because Wine's does not load providers. It forwards to the provider's table,
// whichever provider the caller names. All objects belong to one provider handle, which stays open.
#include "../provider.h"

#define EXPORT __declspec(dllexport) SECURITY_STATUS WINAPI

static const struct ksp_table *ksp;
static NCRYPT_HANDLE provider;

EXPORT NCryptOpenStorageProvider(NCRYPT_HANDLE *handle, LPCWSTR name, DWORD flags) {
  if (ksp == NULL) TRY(GetKeyStorageInterface(name, &ksp, 0));
  if (provider == 0) TRY(ksp->open_provider(&provider, name, flags));
  *handle = provider;
  return ERROR_SUCCESS;
}

EXPORT NCryptFreeObject(NCRYPT_HANDLE handle) {
  if (handle == provider) return ERROR_SUCCESS;
  return (is_kind(handle, KIND_KEY) ? ksp->free_key : ksp->free_secret)(provider, handle);
}

EXPORT NCryptGetProperty(NCRYPT_HANDLE handle, LPCWSTR name, KSP_OUTPUT, DWORD flags) {
  if (handle == provider) return ksp->get_provider_property(provider, name, out, room, size, flags);
  if (!is(name, NCRYPT_PROVIDER_HANDLE_PROPERTY))
    return ksp->get_key_property(provider, handle, name, out, room, size, flags);
  *size = sizeof provider;
  if (room >= sizeof provider) memcpy(out, &provider, sizeof provider);
  return ERROR_SUCCESS;
}

EXPORT NCryptSetProperty(NCRYPT_HANDLE key, LPCWSTR name, BYTE *in, DWORD in_size, DWORD flags) {
  return ksp->set_key_property(provider, key, name, in, in_size, flags);
}

EXPORT NCryptOpenKey(NCRYPT_HANDLE owner, NCRYPT_HANDLE *key, LPCWSTR name, DWORD spec, DWORD flags) {
  return ksp->open_key(owner, key, name, spec, flags);
}

EXPORT NCryptCreatePersistedKey(NCRYPT_HANDLE owner, NCRYPT_HANDLE *key, LPCWSTR algorithm, LPCWSTR name, DWORD spec,
                                DWORD flags) {
  return ksp->create_key(owner, key, algorithm, name, spec, flags);
}

EXPORT NCryptFinalizeKey(NCRYPT_HANDLE key, DWORD flags) { return ksp->finalize_key(provider, key, flags); }

EXPORT NCryptDeleteKey(NCRYPT_HANDLE key, DWORD flags) { return ksp->delete_key(provider, key, flags); }

EXPORT NCryptImportKey(NCRYPT_HANDLE owner, NCRYPT_HANDLE wrapping, LPCWSTR type, NCryptBufferDesc *parameters,
                       NCRYPT_HANDLE *key, BYTE *in, DWORD in_size, DWORD flags) {
  return ksp->import_key(owner, wrapping, type, parameters, key, in, in_size, flags);
}

EXPORT NCryptExportKey(NCRYPT_HANDLE key, NCRYPT_HANDLE wrapping, LPCWSTR type, NCryptBufferDesc *parameters,
                       KSP_OUTPUT, DWORD flags) {
  return ksp->export_key(provider, key, wrapping, type, parameters, out, room, size, flags);
}

EXPORT NCryptSignHash(NCRYPT_HANDLE key, void *padding, BYTE *hash, DWORD hash_size, KSP_OUTPUT, DWORD flags) {
  return ksp->sign_hash(provider, key, padding, hash, hash_size, out, room, size, flags);
}

EXPORT NCryptVerifySignature(NCRYPT_HANDLE key, void *padding, BYTE *hash, DWORD hash_size, BYTE *in, DWORD in_size,
                             DWORD flags) {
  return ksp->verify_signature(provider, key, padding, hash, hash_size, in, in_size, flags);
}

EXPORT NCryptEncrypt(NCRYPT_HANDLE key, BYTE *in, DWORD in_size, void *padding, KSP_OUTPUT, DWORD flags) {
  return ksp->encrypt(provider, key, in, in_size, padding, out, room, size, flags);
}

EXPORT NCryptDecrypt(NCRYPT_HANDLE key, BYTE *in, DWORD in_size, void *padding, KSP_OUTPUT, DWORD flags) {
  return ksp->decrypt(provider, key, in, in_size, padding, out, room, size, flags);
}

EXPORT NCryptSecretAgreement(NCRYPT_HANDLE key, NCRYPT_HANDLE other, NCRYPT_HANDLE *secret, DWORD flags) {
  return ksp->secret_agreement(provider, key, other, secret, flags);
}

EXPORT NCryptDeriveKey(NCRYPT_HANDLE secret, LPCWSTR kdf, NCryptBufferDesc *parameters, KSP_OUTPUT, DWORD flags) {
  return ksp->derive_key(provider, secret, kdf, parameters, out, room, size, flags);
}
