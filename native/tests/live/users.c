// Users and their PINs (PKCS#11 3.2, sections 5.5.8 and 5.5.9).
#include "live.h"

static CK_RV set_pin(CK_SESSION_HANDLE h, const char *old, const char *new) {
  return f->C_SetPIN(h, (CK_UTF8CHAR_PTR)old, strlen(old), (CK_UTF8CHAR_PTR) new, strlen(new));
}

static CK_RV init_pin(const char *new) { return f->C_InitPIN(session, (CK_UTF8CHAR_PTR) new, strlen(new)); }

static void An_admin_creates_a_user_and_gives_it_a_new_password(void) {
  expect_refusal(init_pin("live_user:live-password-1"), CKR_USER_NOT_LOGGED_IN, "C_InitPIN by a crypto user");
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  expect_refusal(init_pin("live_user:live-password-1"), CKR_USER_NOT_LOGGED_IN, "C_InitPIN without a login");
  CHECK_EQUAL(login(session, CKU_SO, admin_pin), CKR_OK);
  expect_refusal(init_pin("live-password-1"), CKR_PIN_INVALID, "a PIN without a user name");
  expect_refusal(init_pin("live_user:short"), CKR_PIN_LEN_RANGE, "a short password");
  CHECK_EQUAL(init_pin("live_user:live-password-1"), CKR_OK);
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, "live_user:live-password-1"), CKR_OK);
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  for (int i = 0; i < 5; i++) CHECK_EQUAL(login(session, CKU_USER, "live_user:wrong-password"), CKR_PIN_INCORRECT);
  expect_refusal(login(session, CKU_USER, "live_user:live-password-1"), CKR_PIN_LOCKED, "after five wrong passwords");
  CHECK_EQUAL(login(session, CKU_SO, admin_pin), CKR_OK);
  CHECK_EQUAL(init_pin("live_user:live-password-2"), CKR_OK);
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, "live_user:live-password-1"), CKR_PIN_INCORRECT);
  const char name[] = "live_user", password[] = "live-password-2";
  CHECK_EQUAL(f32->C_LoginUser(session, CKU_USER, (CK_UTF8CHAR_PTR)password, strlen(password), (CK_UTF8CHAR_PTR)name,
                               strlen(name)),
              CKR_OK);
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, pin), CKR_OK);
}

static void A_user_changes_its_own_password_with_or_without_a_login(void) {
  CK_SESSION_HANDLE reads = 0;
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  expect_refusal(set_pin(session, "live_user:wrong-password", "live_user:live-password-3"), CKR_PIN_INCORRECT,
                 "a wrong old PIN");
  expect_refusal(set_pin(session, "live_user:live-password-2", "another:live-password-3"), CKR_PIN_INCORRECT,
                 "a new PIN with another user name");
  expect_refusal(set_pin(session, "live_user:live-password-2", "live_user:short"), CKR_PIN_LEN_RANGE,
                 "a short new password");
  CHECK_EQUAL(set_pin(session, "live_user:live-password-2", "live_user:live-password-3"), CKR_OK);
  CHECK_EQUAL(state_of(session), CKS_RW_PUBLIC_SESSION);
  CHECK_EQUAL(login(session, CKU_USER, "live_user:live-password-3"), CKR_OK);
  CHECK_EQUAL(f->C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &reads), CKR_OK);
  expect_refusal(set_pin(reads, "live-password-3", "live-password-4"), CKR_SESSION_READ_ONLY, "a read-only session");
  CHECK_EQUAL(f->C_CloseSession(reads), CKR_OK);
  CHECK_EQUAL(set_pin(session, "live-password-3", "live-password-4"), CKR_OK);
  CHECK_EQUAL(state_of(session), CKS_RW_USER_FUNCTIONS);
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, "live_user:live-password-4"), CKR_OK);
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, pin), CKR_OK);
}

void test_users(void) {
  RUN(An_admin_creates_a_user_and_gives_it_a_new_password);
  RUN(A_user_changes_its_own_password_with_or_without_a_login);
}
