// The interface between Windows's ncrypt.dll and a key storage provider, version 1.0. Microsoft declares it in
// ncrypt_provider.h, which mingw-w64 lacks. Each function has the contract of the public function NCrypt<Name>.
#ifndef STRONGROOM_KSP_INTERFACE_H
#define STRONGROOM_KSP_INTERFACE_H

#include <windows.h>

#include <ncrypt.h>

#define KSP_NAME L"CloudHSM Key Storage Provider"
#define KSP_FILE L"cloudhsm_ksp.dll"

// A result in the caller's buffer of `room` bytes. If `out` is NULL, the caller asks only for the size.
#define KSP_OUTPUT BYTE *out, DWORD room, DWORD *size
#define KSP_KEY NCRYPT_HANDLE provider, NCRYPT_HANDLE handle

// clang-format off
#define KSP_FUNCTIONS(X) \
  X(open_provider, NCRYPT_HANDLE *provider, LPCWSTR name, DWORD flags) \
  X(open_key, NCRYPT_HANDLE provider, NCRYPT_HANDLE *handle, LPCWSTR name, DWORD spec, DWORD flags) \
  X(create_key, NCRYPT_HANDLE provider, NCRYPT_HANDLE *handle, LPCWSTR algorithm, LPCWSTR name, DWORD spec, \
    DWORD flags) \
  X(get_provider_property, NCRYPT_HANDLE provider, LPCWSTR name, KSP_OUTPUT, DWORD flags) \
  X(get_key_property, KSP_KEY, LPCWSTR name, KSP_OUTPUT, DWORD flags) \
  X(set_provider_property, NCRYPT_HANDLE provider, LPCWSTR name, BYTE *in, DWORD in_size, DWORD flags) \
  X(set_key_property, KSP_KEY, LPCWSTR name, BYTE *in, DWORD in_size, DWORD flags) \
  X(finalize_key, KSP_KEY, DWORD flags) \
  X(delete_key, KSP_KEY, DWORD flags) \
  X(free_provider, NCRYPT_HANDLE provider) \
  X(free_key, KSP_KEY) \
  X(free_buffer, void *buffer) \
  X(encrypt, KSP_KEY, BYTE *in, DWORD in_size, void *padding, KSP_OUTPUT, DWORD flags) \
  X(decrypt, KSP_KEY, BYTE *in, DWORD in_size, void *padding, KSP_OUTPUT, DWORD flags) \
  X(is_algorithm_supported, NCRYPT_HANDLE provider, LPCWSTR algorithm, DWORD flags) \
  X(enum_algorithms, NCRYPT_HANDLE provider, DWORD operations, DWORD *count, NCryptAlgorithmName **list, DWORD flags) \
  X(enum_keys, NCRYPT_HANDLE provider, LPCWSTR scope, NCryptKeyName **name, void **state, DWORD flags) \
  X(import_key, NCRYPT_HANDLE provider, NCRYPT_HANDLE wrapping_key, LPCWSTR type, NCryptBufferDesc *parameters, \
    NCRYPT_HANDLE *handle, BYTE *in, DWORD in_size, DWORD flags) \
  X(export_key, KSP_KEY, NCRYPT_HANDLE wrapping_key, LPCWSTR type, NCryptBufferDesc *parameters, KSP_OUTPUT, \
    DWORD flags) \
  X(sign_hash, KSP_KEY, void *padding, BYTE *hash, DWORD hash_size, KSP_OUTPUT, DWORD flags) \
  X(verify_signature, KSP_KEY, void *padding, BYTE *hash, DWORD hash_size, BYTE *signature, DWORD signature_size, \
    DWORD flags) \
  X(prompt_user, KSP_KEY, LPCWSTR operation, DWORD flags) \
  X(notify_change_key, NCRYPT_HANDLE provider, HANDLE *event, DWORD flags) \
  X(secret_agreement, KSP_KEY, NCRYPT_HANDLE public_key, NCRYPT_HANDLE *secret, DWORD flags) \
  X(derive_key, NCRYPT_HANDLE provider, NCRYPT_HANDLE secret, LPCWSTR kdf, NCryptBufferDesc *parameters, KSP_OUTPUT, \
    DWORD flags) \
  X(free_secret, NCRYPT_HANDLE provider, NCRYPT_HANDLE secret)
// clang-format on

// x86-64 has only one calling convention, so the functions need no WINAPI.
#define KSP_MEMBER(name, ...) SECURITY_STATUS (*name)(__VA_ARGS__);
struct ksp_table {
  BCRYPT_INTERFACE_VERSION version;
  KSP_FUNCTIONS(KSP_MEMBER)
};

NTSTATUS GetKeyStorageInterface(LPCWSTR name, const struct ksp_table **table, DWORD flags);

#endif
