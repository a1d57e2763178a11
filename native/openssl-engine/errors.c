#include "errors.h"

#include <openssl/err.h>
#include <stdarg.h>
#include <stdio.h>

#include "engine_errors.h"
#include "base/log.h"

const char key_user[] = "OpenSSL engine";

static int library;

#define REASON(name, text) {ERR_PACK(0, 0, name), text},
static ERR_STRING_DATA reasons[] = {KEY_ERRORS(REASON){0, NULL}};
static ERR_STRING_DATA name[] = {{0, "cloudhsm engine"}, {0, NULL}};

void engine_errors_load(void) {
  if (library != 0) return;
  library = ERR_get_next_error_library();
  ERR_load_strings(library, reasons);
  name[0].error = ERR_PACK(library, 0, 0);
  ERR_load_strings(0, name);
}

static const char *reason_text(enum key_error_reason reason) {
  for (const ERR_STRING_DATA *r = reasons; r->string != NULL; r++)
    if (ERR_GET_REASON(r->error) == (int)reason) return r->string;
  return "";
}

void key_error_at(const char *file, int line, const char *function, enum key_error_reason reason, const char *format,
                  ...) {
  char text[512];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(text, sizeof text, format, arguments);
  va_end(arguments);
  ERR_new();
  ERR_set_debug(file, line, function);
  ERR_set_error(library, reason, "%s", text);
  sr_log(SR_LOG_WARN, "%s: %s: %s", key_user, reason_text(reason), text);
}
