// Registers the provider with Windows, or removes it. Both can be repeated.
#include <stdbool.h>
#include <stdio.h>
#include <wchar.h>

#include "../interface.h"

// Microsoft declares these functions in bcrypt_provider.h, which mingw-w64 lacks.
NTSTATUS WINAPI BCryptRegisterProvider(LPCWSTR provider, ULONG flags, CRYPT_PROVIDER_REG *registration);
NTSTATUS WINAPI BCryptUnregisterProvider(LPCWSTR provider);
NTSTATUS WINAPI BCryptAddContextFunctionProvider(ULONG table, LPCWSTR context, ULONG type, LPCWSTR function,
                                                 LPCWSTR provider, ULONG position);
NTSTATUS WINAPI BCryptRemoveContextFunctionProvider(ULONG table, LPCWSTR context, ULONG type, LPCWSTR function,
                                                    LPCWSTR provider);

#define KEY_STORAGE CRYPT_LOCAL, NULL, NCRYPT_KEY_STORAGE_INTERFACE, NCRYPT_KEY_STORAGE_ALGORITHM

static const NTSTATUS access_denied = 0xC0000022, name_not_found = 0xC0000034, name_collision = 0xC0000035,
                      not_found = 0xC0000225;

static NTSTATUS allow_existing(NTSTATUS status) { return status == name_collision ? 0 : status; }

static NTSTATUS allow_missing(NTSTATUS status) { return status == not_found || status == name_not_found ? 0 : status; }

// With the lowest priority, Microsoft's provider remains the default.
static NTSTATUS add_provider(void) {
  PWSTR function = NCRYPT_KEY_STORAGE_ALGORITHM;
  CRYPT_INTERFACE_REG storage = {NCRYPT_KEY_STORAGE_INTERFACE, CRYPT_LOCAL, 1, &function}, *interfaces = &storage;
  CRYPT_IMAGE_REG image = {KSP_FILE, 1, &interfaces};
  NTSTATUS status = BCryptRegisterProvider(KSP_NAME, CRYPT_OVERWRITE, &(CRYPT_PROVIDER_REG){.pUM = &image});
  if (status >= 0) status = allow_existing(BCryptAddContextFunction(KEY_STORAGE, CRYPT_PRIORITY_BOTTOM));
  if (status >= 0)
    status = allow_existing(BCryptAddContextFunctionProvider(KEY_STORAGE, KSP_NAME, CRYPT_PRIORITY_BOTTOM));
  return status;
}

// The function KEY_STORAGE must remain, because all other providers use it.
static NTSTATUS remove_provider(void) {
  NTSTATUS status = allow_missing(BCryptRemoveContextFunctionProvider(KEY_STORAGE, KSP_NAME));
  return status >= 0 ? allow_missing(BCryptUnregisterProvider(KSP_NAME)) : status;
}

int wmain(int count, WCHAR **arguments) {
  bool removes = count == 2 && wcscmp(arguments[1], L"--remove") == 0;
  if (count > 1 && !removes) {
    bool asks = wcscmp(arguments[1], L"--help") == 0;
    fprintf(asks ? stdout : stderr, "Usage: register-ksp [--remove]\nRegisters or removes the %ls.\n", KSP_NAME);
    return asks ? 0 : 2;
  }
  if (!removes && LoadLibraryExW(KSP_FILE, NULL, LOAD_LIBRARY_SEARCH_SYSTEM32) == NULL) {
    fprintf(stderr, "Cannot load %ls: error %lu. Copy it to %%SystemRoot%%\\System32 first.\n", KSP_FILE,
            GetLastError());
    return 1;
  }
  NTSTATUS status = removes ? remove_provider() : add_provider();
  if (status < 0) {
    fprintf(stderr, "Cannot %s the provider: status 0x%08lX. %s\n", removes ? "remove" : "register", status,
            status == access_denied ? "Run this program as an administrator."
                                    : "certutil -error STATUS explains the status.");
    return 1;
  }
  printf("The %ls is %s.\n", KSP_NAME, removes ? "removed" : "registered");
  return 0;
}
