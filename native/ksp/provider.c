#include "provider.h"

#include "base/config.h"
#include "base/fork.h"

// The file that `configure-ksp` writes.
const char sr_default_config[] = "cloudhsm-ksp.cfg";

#define KSP_ADDRESS(name, ...) ksp_##name,
static const struct ksp_table functions = {{1, 0}, KSP_FUNCTIONS(KSP_ADDRESS)};

NTSTATUS GetKeyStorageInterface(LPCWSTR name, const struct ksp_table **table, DWORD flags) {
  (void)name, (void)flags;
  if (table == NULL) return STATUS_INVALID_PARAMETER;
  // Windows may unload a provider after its last handle. The connections and the login last as long as the process.
  HMODULE self;
  if (!GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_PIN | GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS, (LPCWSTR)&functions,
                          &self))
    return STATUS_DLL_INIT_FAILED;
  *table = &functions;
  return 0;
}

SECURITY_STATUS ksp_open_provider(NCRYPT_HANDLE *provider, LPCWSTR name, DWORD flags) {
  (void)name;  // Windows has chosen this DLL by the name
  if (provider == NULL) return NTE_INVALID_PARAMETER;
  if (flags & ~NCRYPT_SILENT_FLAG) return NTE_BAD_FLAGS;
  CK_RV rv = C_Initialize(NULL);
  if (rv != CKR_OK && rv != CKR_CRYPTOKI_ALREADY_INITIALIZED) return NTE_PROVIDER_DLL_FAIL;
  struct provider *p = calloc(1, sizeof *p);
  if (p == NULL) return NTE_NO_MEMORY;
  p->kind = KIND_PROVIDER;
  *provider = (NCRYPT_HANDLE)p;
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_free_provider(NCRYPT_HANDLE provider) {
  TRY(check_call(provider, 0, 0));
  free(SecureZeroMemory((void *)provider, sizeof(struct provider)));
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_free_buffer(void *buffer) {
  free(buffer);
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_prompt_user(KSP_KEY, LPCWSTR operation, DWORD flags) {
  (void)provider, (void)handle, (void)operation, (void)flags;
  return NTE_NOT_SUPPORTED;
}

SECURITY_STATUS ksp_notify_change_key(NCRYPT_HANDLE provider, HANDLE *event, DWORD flags) {
  (void)provider, (void)event, (void)flags;
  return NTE_NOT_SUPPORTED;
}

SECURITY_STATUS check_call(NCRYPT_HANDLE provider, DWORD flags, DWORD allowed) {
  if (!is_kind(provider, KIND_PROVIDER)) return NTE_INVALID_HANDLE;
  // This makes the core free OpenSSL's data when the thread ends. Windows has no fork, so no lock is needed later.
  sr_openssl_enter();
  sr_openssl_leave();
  DWORD unknown = flags & ~(allowed | NCRYPT_SILENT_FLAG);
  return unknown == 0 ? ERROR_SUCCESS : REFUSE(NTE_BAD_FLAGS, "the function does not support the flags 0x%lx", unknown);
}

SECURITY_STATUS output_size(size_t needed, KSP_OUTPUT) {
  if (size == NULL) return NTE_INVALID_PARAMETER;
  *size = (DWORD)needed;
  return out != NULL && room < needed ? NTE_BUFFER_TOO_SMALL : ERROR_SUCCESS;
}

SECURITY_STATUS output_bytes(const void *value, size_t value_size, KSP_OUTPUT) {
  TRY(output_size(value_size, out, room, size));
  if (out != NULL) memcpy(out, value, value_size);
  return ERROR_SUCCESS;
}

bool input_text(const void *in, DWORD in_size, WCHAR *text, size_t room) {
  if (in == NULL || in_size % sizeof *text != 0 || in_size / sizeof *text >= room) return false;
  memcpy(text, in, in_size);
  text[in_size / sizeof *text] = 0;
  return true;
}
