#include "main.h"

#include <process.h>

static NCRYPT_HANDLE key;

static DWORD sign_often(void *status) {
  for (int i = 0; i < 20; i++) CHECK_EQUAL(sign_ecdsa(key), *(SECURITY_STATUS *)status);
  return 0;
}

static void expect_in_threads(SECURITY_STATUS status) { in_eight_threads(sign_often, &status); }

static void expect_in_new_programs(int count, SECURITY_STATUS expected) {
  intptr_t programs[count];
  for (int i = 0; i < count; i++) programs[i] = _spawnl(_P_NOWAIT, "table_test.exe", "table_test", "open", NULL);
  for (int i = 0; i < count; i++) {
    int status = -1;
    _cwait(&status, programs[i], 0);
    CHECK_EQUAL(status, expected);
  }
}

static void change_pin(char *old, char *new) {
  CHECK_EQUAL(C_SetPIN(session, (BYTE *)old, strlen(old), (BYTE *)new, strlen(new)), CKR_OK);
}

static void store_password(LPCWSTR password) {
  CHECK_EQUAL(_wspawnl(_P_WAIT, L"set_cloudhsm_credentials.exe", L"set", L"--username", L"windows", L"--password",
                       password, NULL),
              0);
}

static void threads_share_a_key(void) {
  key = make_key(L"ECDSA_P256", L"login", 0);
  expect_in_threads(ERROR_SUCCESS);
}

static void old_password_does_not_lock_the_user(void) {
  change_pin(getenv("CLOUDHSM_PIN"), "windows:second-pässword");
  expect_in_new_programs(6, NTE_INCORRECT_PASSWORD);
  expect_in_threads(NTE_INCORRECT_PASSWORD);
  CHECK_EQUAL(try_open(L"login"), NTE_INCORRECT_PASSWORD);
  store_password(L"second-pässword");
  CHECK(ImpersonateSelf(SecurityImpersonation));
  CHECK_EQUAL(try_open(L"login"), ERROR_SUCCESS);
  CHECK(OpenThreadToken(GetCurrentThread(), TOKEN_QUERY, TRUE, &(HANDLE){NULL}) && RevertToSelf());
  expect_in_threads(ERROR_SUCCESS);
}

static void stored_password_is_tried_again_after_a_refusal(void) {
  store_password(L"third-password");
  expect_in_new_programs(1, NTE_INCORRECT_PASSWORD);
  change_pin("windows:second-pässword", "windows:third-password");
  CHECK_EQUAL(try_open(L"login"), NTE_INCORRECT_PASSWORD);
  FILE *tool = _popen("set_cloudhsm_credentials.exe --username windows", "w");
  fputs("third-password\n", tool);
  CHECK_EQUAL(_pclose(tool), 0);
  CHECK_EQUAL(try_open(L"login"), 0);
}

void test_login(void) {
  RUN(threads_share_a_key);
  RUN(old_password_does_not_lock_the_user);
  RUN(stored_password_is_tried_again_after_a_refusal);
}
