#include "main.h"

const struct ksp_table *ksp;
NCRYPT_HANDLE provider;
CK_SESSION_HANDLE session;

NCRYPT_HANDLE begin_key(LPCWSTR algorithm, LPCWSTR name, DWORD flags) {
  NCRYPT_HANDLE key = 0;
  OK(create_key, &key, algorithm, name, 0, flags);
  return key;
}

NCRYPT_HANDLE make_key(LPCWSTR algorithm, LPCWSTR name, DWORD flags) {
  NCRYPT_HANDLE key = begin_key(algorithm, name, flags);
  OK(finalize_key, key, 0);
  return key;
}

NCRYPT_HANDLE open_key(LPCWSTR name) {
  NCRYPT_HANDLE key = 0;
  OK(open_key, &key, name, 0, NCRYPT_SILENT_FLAG | NCRYPT_MACHINE_KEY_FLAG);
  return key;
}

SECURITY_STATUS try_open(LPCWSTR name) {
  NCRYPT_HANDLE key;
  TRY(CALL(open_key, &key, name, 0, 0));
  return CALL(free_key, key);
}

SECURITY_STATUS sign_ecdsa(NCRYPT_HANDLE key) {
  BYTE hash[32] = {1}, signature[132];
  DWORD size;
  TRY(CALL(sign_hash, key, NULL, hash, sizeof hash, signature, sizeof signature, &size, 0));
  return CALL(verify_signature, key, NULL, hash, sizeof hash, signature, size, 0);
}

void in_eight_threads(LPTHREAD_START_ROUTINE work, void *argument) {
  HANDLE threads[8];
  for (int i = 0; i < 8; i++) threads[i] = CreateThread(NULL, 0, work, argument, 0, NULL);
  CHECK_EQUAL(WaitForMultipleObjects(8, threads, TRUE, INFINITE), WAIT_OBJECT_0);
}

// With the argument `open`, the program only opens the key of login_test.c, and exits with the status.
int main(int count, char **arguments) {
  TRY(GetKeyStorageInterface(KSP_NAME, &ksp, 0));
  TRY(ksp->open_provider(&provider, KSP_NAME, 0));
  if (count > 1 && strcmp(arguments[1], "open") == 0) return try_open(L"login");
  CK_SLOT_ID slot;
  char *pin = getenv("CLOUDHSM_PIN");
  if (C_Initialize(NULL) || C_GetSlotList(CK_TRUE, &slot, &(CK_ULONG){1}) ||
      C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &session) ||
      C_Login(session, CKU_USER, (BYTE *)pin, strlen(pin)))
    return EXIT_FAILURE;
  test_names();
  test_properties();
  test_operations();
  test_login();
  TRY(ksp->free_provider(provider));
  return CHECK_END();
}
