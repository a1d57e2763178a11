// Replaces Windows's functions for registration in register-ksp, because Wine's do nothing. Each one prints its call.
// Those that can meet an earlier run return the status in $STATUS.
#include <stdio.h>
#include <stdlib.h>

#include "../interface.h"

static NTSTATUS answer(void) { return strtoul(getenv("STATUS"), NULL, 16); }

NTSTATUS BCryptRegisterProvider(LPCWSTR provider, ULONG flags, CRYPT_PROVIDER_REG *registration) {
  printf("register %ls %lx %ls\n", provider, flags, registration->pUM->pszImage);
  return 0;
}

NTSTATUS BCryptUnregisterProvider(LPCWSTR provider) {
  printf("unregister %ls\n", provider);
  return answer();
}

NTSTATUS BCryptAddContextFunctionProvider(ULONG table, LPCWSTR context, ULONG type, LPCWSTR function, LPCWSTR provider,
                                          ULONG position) {
  printf("add %lx %d %lx %ls %ls %lx\n", table, context != NULL, type, function, provider, position);
  return answer();
}

NTSTATUS BCryptRemoveContextFunctionProvider(ULONG table, LPCWSTR context, ULONG type, LPCWSTR function,
                                             LPCWSTR provider) {
  printf("remove %lx %d %lx %ls %ls\n", table, context != NULL, type, function, provider);
  return answer();
}
