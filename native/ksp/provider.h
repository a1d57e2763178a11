// The provider's functions, and the checks and results that they share.
#ifndef STRONGROOM_KSP_PROVIDER_H
#define STRONGROOM_KSP_PROVIDER_H

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

#include "interface.h"
#include "base/log.h"

#define KSP_DECLARE(name, ...) SECURITY_STATUS ksp_##name(__VA_ARGS__);
KSP_FUNCTIONS(KSP_DECLARE)

// Returns from the function if the call fails. Use it only where nothing needs to be released.
#define TRY(call)                             \
  do {                                        \
    SECURITY_STATUS tried = (call);           \
    if (tried != ERROR_SUCCESS) return tried; \
  } while (0)

// Windows shows only a status, so the cause goes to the log.
#define REFUSE(status, ...) (sr_log_function("KSP"), sr_log(SR_LOG_WARN, __VA_ARGS__), (status))

// A handle is the address of a structure that begins with its kind. Callers must not free a handle that is in use.
enum kind { KIND_PROVIDER = 0x53524b01, KIND_KEY, KIND_SECRET };

static inline bool is_kind(NCRYPT_HANDLE handle, enum kind kind) { return handle != 0 && *(enum kind *)handle == kind; }

static inline bool is(LPCWSTR text, LPCWSTR wanted) {
  return text != NULL && wanted != NULL && wcscmp(text, wanted) == 0;
}

// Properties for a provider that shows dialogs. This one shows none, but Windows's programs set them anyway.
struct dialog {
  WCHAR context[1024];
  HWND window;
};

struct provider {
  enum kind kind;
  SRWLOCK lock;  // protects `dialog`
  struct dialog dialog;
};

// Checks the handle and the flags of a call. NCRYPT_SILENT_FLAG is always allowed.
SECURITY_STATUS check_call(NCRYPT_HANDLE provider, DWORD flags, DWORD allowed);

// Reports the size of a result, and checks that it fits if there is a buffer.
SECURITY_STATUS output_size(size_t needed, KSP_OUTPUT);
SECURITY_STATUS output_bytes(const void *value, size_t value_size, KSP_OUTPUT);

// Copies a caller's text, which may lack its terminator. `room` counts characters. False: `text` is unchanged.
bool input_text(const void *in, DWORD in_size, WCHAR *text, size_t room);

#endif
