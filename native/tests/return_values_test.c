// A function may return only values that the standard lists for it, whatever the HSM returns.
#include "api/return_values.h"
#include "application.h"
#include "check.h"
#include "every_function.h"
#include "base/log.h"

// The values that functions return if the standard does not list the HSM's return value for them.
static const struct {
  const char *name;
  CK_RV hsm, expected;
} translated[] = {
    // The key was destroyed, or the user may no longer use it.
    {"C_Encrypt", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_EncryptUpdate", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_EncryptFinal", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_Decrypt", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_DecryptUpdate", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_Sign", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_SignFinal", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_Verify", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_VerifyFinal", CKR_KEY_HANDLE_INVALID, CKR_FUNCTION_FAILED},
    {"C_Sign", CKR_KEY_FUNCTION_NOT_PERMITTED, CKR_FUNCTION_FAILED},
    // The login has ended, and with it the operations that were started under it.
    {"C_Encrypt", CKR_USER_NOT_LOGGED_IN, CKR_OPERATION_NOT_INITIALIZED},
    {"C_EncryptFinal", CKR_USER_NOT_LOGGED_IN, CKR_OPERATION_NOT_INITIALIZED},
    {"C_Verify", CKR_USER_NOT_LOGGED_IN, CKR_OPERATION_NOT_INITIALIZED},
    {"C_Sign", CKR_USER_NOT_LOGGED_IN, CKR_USER_NOT_LOGGED_IN},
    {"C_Decrypt", CKR_USER_NOT_LOGGED_IN, CKR_USER_NOT_LOGGED_IN},
    {"C_DestroyObject", CKR_USER_NOT_LOGGED_IN, CKR_OBJECT_HANDLE_INVALID},
    {"C_DigestKey", CKR_USER_NOT_LOGGED_IN, CKR_KEY_HANDLE_INVALID},
    {"C_Decrypt", CKR_AEAD_DECRYPT_FAILED, CKR_ENCRYPTED_DATA_INVALID},
    {"C_Encrypt", CKR_ENCRYPTED_DATA_LEN_RANGE, CKR_DATA_LEN_RANGE},
};

// Calls a function while the HSM refuses everything with `rv`. If it continues an operation, one is started before.
static CK_RV call_refused(const struct function *f, CK_SESSION_HANDLE h, CK_RV rv) {
  static CK_BYTE buffers[PARAMETERS][64];
  uintptr_t p[PARAMETERS] = {0}, start[PARAMETERS];
  for (size_t kind = 0; kind < KINDS; kind++)
    if (continues_kind(kind, f->name)) CHECK_EQUAL(call(start_of_kind(kind, h, start), start), CKR_OK);
  fill(f, p, buffers, h);
  // Templates are empty, and buffers have room for every result.
  for (int i = 1; i < PARAMETERS; i++)
    if (p[i] == 16 && strstr(f->parameters, "pTemplate") != NULL) p[i] = 0;
    else if (p[i] > 64 && buffers[i][0] == 16) memcpy(buffers[i], &(CK_ULONG){64}, sizeof(CK_ULONG));
  atomic_store(&hsm.control->refuse_with, rv);
  CK_RV answer = call(f, p);
  atomic_store(&hsm.control->refuse_with, 0);
  C_SessionCancel(h, ~0ul);
  return answer;
}

static void Functions_return_only_what_the_standard_lists_for_them(void) {
#define VALUE(name) name,
  static const CK_RV values[] = {PKCS11_RETURN_VALUES(VALUE)};
  initialize();
  CK_SESSION_HANDLE h = open_session();
  for (size_t i = 0; i < sizeof translated / sizeof translated[0]; i++)
    expect(named(translated[i].name, ""), call_refused(named(translated[i].name, ""), h, translated[i].hsm),
           translated[i].expected, sr_rv_name(translated[i].hsm));
  unsigned passed_on = 0;  // return values of the HSM that the function has returned unchanged
  for (size_t i = 0; i < function_count; i++)
    for (size_t v = 1; v < sizeof values / sizeof values[0]; v++) {
      if (!takes(&functions[i], "CK_SESSION_HANDLE ") || strcmp(functions[i].name, "C_CloseSession") == 0) continue;
      CK_RV rv = call_refused(&functions[i], h, values[v]);
      passed_on += rv == values[v];
      if (sr_may_return(functions[i].name, rv)) continue;
      fprintf(stderr, "    %s: %s\n", functions[i].name, sr_rv_name(rv));
      CHECK(!"a return value that the standard does not list for the function");
    }
  CHECK(passed_on > 500);
  finalize();
}

int main(void) {
  mock_retry_seconds = 50;  // handshakes take long on a busy machine
  start_hsm();
  RUN(Functions_return_only_what_the_standard_lists_for_them);
  mock_stop(&hsm);
  return CHECK_END();
}
