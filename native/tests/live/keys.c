// Which keys can be used, and when.
#include "live.h"

static void A_secret_keys_value_can_not_be_read(void) {
  CK_OBJECT_HANDLE key = make_aes(32, &no);
  CK_BYTE value[32];
  CK_OBJECT_CLASS class = 99;
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_VALUE, value), ATTRIBUTE(CKA_CLASS, class)};
  CHECK_EQUAL(f->C_GetAttributeValue(session, key, t, 2), CKR_ATTRIBUTE_SENSITIVE);
  CHECK_EQUAL(t[0].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(class, CKO_SECRET_KEY);
}

static void A_destroyed_key_is_refused_although_its_permission_was_cached(void) {
  CK_OBJECT_HANDLE public_key = 0, private_key = 0;
  make_ec(p256, sizeof p256, &public_key, &private_key);
  CK_MECHANISM ecdsa = {CKM_ECDSA, NULL, 0};
  CK_BYTE digest[32] = {1}, signature[64];
  CK_ULONG size = sizeof signature;
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_OK);
  CHECK_EQUAL(f->C_Sign(session, digest, 32, signature, &size), CKR_OK);
  CHECK_EQUAL(f->C_DestroyObject(session, private_key), CKR_OK);
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_KEY_HANDLE_INVALID);
}

// The data is short, so the library collects it and sends it only at the end, after the key was destroyed.
static void An_operation_finishes_after_its_key_is_destroyed(void) {
  CK_OBJECT_HANDLE public_key = 0, private_key = 0, aes = make_aes(32, &no);
  make_ec(p256, sizeof p256, &public_key, &private_key);
  CK_MECHANISM ecdsa = {CKM_ECDSA_SHA256, NULL, 0};
  CK_BYTE data[100] = {1}, signature[64], iv[12] = {7}, cipher[116], plain[116];
  CK_GCM_PARAMS gcm_params = {iv, 12, 96, NULL, 0, 128};
  CK_MECHANISM gcm = {CKM_AES_GCM, &gcm_params, sizeof gcm_params};
  CK_ULONG size = sizeof signature, cipher_size = sizeof cipher, some = sizeof plain, plain_size = sizeof plain;
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_OK);
  CHECK_EQUAL(f->C_SignUpdate(session, data, 50), CKR_OK);
  CHECK_EQUAL(f->C_DestroyObject(session, private_key), CKR_OK);
  CHECK_EQUAL(f->C_SignUpdate(session, data + 50, 50), CKR_OK);
  CHECK_EQUAL(f->C_SignFinal(session, signature, &size), CKR_OK);
  CHECK_EQUAL(f->C_VerifyInit(session, &ecdsa, public_key), CKR_OK);
  CHECK_EQUAL(f->C_DestroyObject(session, public_key), CKR_OK);
  CHECK_EQUAL(f->C_Verify(session, data, 100, signature, size), CKR_OK);

  CHECK_EQUAL(f->C_EncryptInit(session, &gcm, aes), CKR_OK);
  CHECK_EQUAL(f->C_Encrypt(session, data, 100, cipher, &cipher_size), CKR_OK);
  CHECK_EQUAL(f->C_DecryptInit(session, &gcm, aes), CKR_OK);
  CHECK_EQUAL(f->C_DecryptUpdate(session, cipher, cipher_size, plain, &some), CKR_OK);
  CHECK_EQUAL(f->C_DestroyObject(session, aes), CKR_OK);
  plain_size -= some;
  CHECK_EQUAL(f->C_DecryptFinal(session, plain + some, &plain_size), CKR_OK);
  CHECK(some + plain_size == 100 && memcmp(plain, data, 100) == 0);
}

static void A_key_that_ended_with_its_session_is_refused_although_its_permission_was_cached(void) {
  CK_SESSION_HANDLE first = session, other = 0;
  CHECK_EQUAL(f->C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &other), CKR_OK);
  CK_OBJECT_HANDLE public_key = 0, private_key = 0;
  session = other;
  make_ec(p256, sizeof p256, &public_key, &private_key);
  session = first;
  CK_MECHANISM ecdsa = {CKM_ECDSA, NULL, 0};
  CK_BYTE digest[32] = {1}, signature[64];
  CK_ULONG size = sizeof signature;
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_OK);
  CHECK_EQUAL(f->C_Sign(session, digest, 32, signature, &size), CKR_OK);
  CHECK_EQUAL(f->C_CloseSession(other), CKR_OK);
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_KEY_HANDLE_INVALID);
}

static void The_wrong_key_for_a_mechanism_is_refused(void) {
  CK_OBJECT_HANDLE aes = make_aes(32, &no), public_key = 0, private_key = 0;
  make_ec(p256, sizeof p256, &public_key, &private_key);
  CK_MECHANISM ecdsa = {CKM_ECDSA, NULL, 0}, rsa = {CKM_RSA_PKCS, NULL, 0}, unknown = {0x12345, NULL, 0};
  CHECK_EQUAL(f->C_SignInit(session, &rsa, private_key), CKR_KEY_TYPE_INCONSISTENT);
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, 0x7FFFFFFF), CKR_KEY_HANDLE_INVALID);
  CHECK_EQUAL(f->C_SignInit(session, &unknown, private_key), CKR_MECHANISM_INVALID);
  CK_RV rv = f->C_SignInit(session, &ecdsa, aes);
  CHECK(rv == CKR_KEY_TYPE_INCONSISTENT || rv == CKR_KEY_FUNCTION_NOT_PERMITTED);
  CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_OK);  // no refusal has left an operation open
  CHECK_EQUAL(f->C_SignInit(session, NULL, 0), CKR_OK);
}

static void A_key_with_CKA_ALWAYS_AUTHENTICATE_needs_a_login_for_each_use(void) {
  CK_MECHANISM generate = {CKM_EC_KEY_PAIR_GEN, NULL, 0}, ecdsa = {CKM_ECDSA, NULL, 0};
  CK_ATTRIBUTE p[] = {{CKA_EC_PARAMS, (void *)p256, sizeof p256}},
               s[] = {ATTRIBUTE(CKA_SIGN, yes), ATTRIBUTE(CKA_ALWAYS_AUTHENTICATE, yes)};
  CK_OBJECT_HANDLE public_key = 0, private_key = 0;
  CK_BYTE digest[32] = {7}, signature[64];
  CK_ULONG size = sizeof signature;
  CHECK_EQUAL(f->C_GenerateKeyPair(session, &generate, p, 1, s, 2, &public_key, &private_key), CKR_OK);
  for (int i = 0; i < 2; i++) {
    CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_OK);
    expect_refusal(f->C_Sign(session, digest, 32, signature, &size), CKR_USER_NOT_LOGGED_IN, "without a second login");
    CHECK_EQUAL(f->C_SignInit(session, &ecdsa, private_key), CKR_OK);
    CHECK_EQUAL(login(session, CKU_CONTEXT_SPECIFIC, "crypto_user:wrong-password"), CKR_PIN_INCORRECT);
    CHECK_EQUAL(login(session, CKU_CONTEXT_SPECIFIC, pin), CKR_OK);
    CHECK_EQUAL(f->C_Sign(session, digest, 32, signature, &size), CKR_OK);
  }
}

void test_keys(void) {
  RUN(A_secret_keys_value_can_not_be_read);
  RUN(A_destroyed_key_is_refused_although_its_permission_was_cached);
  RUN(An_operation_finishes_after_its_key_is_destroyed);
  RUN(A_key_that_ended_with_its_session_is_refused_although_its_permission_was_cached);
  RUN(The_wrong_key_for_a_mechanism_is_refused);
  RUN(A_key_with_CKA_ALWAYS_AUTHENTICATE_needs_a_login_for_each_use);
}
