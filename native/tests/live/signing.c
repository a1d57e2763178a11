// Signatures, and data that is recovered from signatures.
#include "live.h"

// `parts`: whether the mechanism supports multi-part operations.
static void sign_and_verify(CK_MECHANISM mechanism, CK_OBJECT_HANDLE public_key, CK_OBJECT_HANDLE private_key,
                            CK_ULONG data_size, int parts) {
  static CK_BYTE data[200000];
  for (size_t i = 0; i < sizeof data; i++) data[i] = (CK_BYTE)(i * 7);
  CK_BYTE signature[512];
  CK_ULONG size = 0;
  CHECK_EQUAL(f->C_SignInit(session, &mechanism, private_key), CKR_OK);
  CHECK_EQUAL(f->C_Sign(session, data, data_size, NULL, &size), CKR_OK);
  CHECK(size > 0 && size <= sizeof signature);
  size--;
  CHECK_EQUAL(f->C_Sign(session, data, data_size, signature, &size), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(f->C_Sign(session, data, data_size, signature, &size), CKR_OK);
  CHECK_EQUAL(f->C_VerifyInit(session, &mechanism, public_key), CKR_OK);
  CHECK_EQUAL(f->C_Verify(session, data, data_size, signature, size), CKR_OK);
  signature[size / 2] ^= 1;
  CHECK_EQUAL(f->C_VerifyInit(session, &mechanism, public_key), CKR_OK);
  CHECK_EQUAL(f->C_Verify(session, data, data_size, signature, size), CKR_SIGNATURE_INVALID);
  if (!parts) return;
  // Signs in small parts, and verifies in one part that is so long that the library sends it in several requests.
  size = sizeof signature;
  CHECK_EQUAL(f->C_SignInit(session, &mechanism, private_key), CKR_OK);
  for (CK_ULONG at = 0; at < sizeof data; at += 1000) CHECK_EQUAL(f->C_SignUpdate(session, data + at, 1000), CKR_OK);
  CHECK_EQUAL(f->C_SignFinal(session, signature, &size), CKR_OK);
  CHECK_EQUAL(f->C_VerifyInit(session, &mechanism, public_key), CKR_OK);
  CHECK_EQUAL(f->C_VerifyUpdate(session, data, sizeof data), CKR_OK);
  CHECK_EQUAL(f->C_VerifyFinal(session, signature, size), CKR_OK);
}

static void Ecdsa_signs_and_verifies(void) {
  CK_OBJECT_HANDLE public_key = 0, private_key = 0;
  make_ec(p256, sizeof p256, &public_key, &private_key);
  sign_and_verify((CK_MECHANISM){CKM_ECDSA, NULL, 0}, public_key, private_key, 32, 0);
  sign_and_verify((CK_MECHANISM){CKM_ECDSA_SHA256, NULL, 0}, public_key, private_key, 1000, 1);
  make_ec(p384, sizeof p384, &public_key, &private_key);
  sign_and_verify((CK_MECHANISM){CKM_ECDSA, NULL, 0}, public_key, private_key, 48, 0);
}

static void Rsa_signs_and_verifies(void) {
  CK_OBJECT_HANDLE public_key = 0, private_key = 0;
  make_rsa(&public_key, &private_key);
  sign_and_verify((CK_MECHANISM){CKM_RSA_PKCS, NULL, 0}, public_key, private_key, 51, 0);
  sign_and_verify((CK_MECHANISM){CKM_SHA256_RSA_PKCS, NULL, 0}, public_key, private_key, 1000, 1);
  CK_RSA_PKCS_PSS_PARAMS pss = {CKM_SHA256, CKG_MGF1_SHA256, 32};
  sign_and_verify((CK_MECHANISM){CKM_RSA_PKCS_PSS, &pss, sizeof pss}, public_key, private_key, 32, 0);
  sign_and_verify((CK_MECHANISM){CKM_SHA256_RSA_PKCS_PSS, &pss, sizeof pss}, public_key, private_key, 1000, 1);
}

static void Signed_data_is_recovered_from_its_signature(void) {
  CK_MECHANISM generate = {CKM_RSA_PKCS_KEY_PAIR_GEN, NULL, 0}, pkcs = {CKM_RSA_PKCS, NULL, 0},
               raw = {CKM_RSA_X_509, NULL, 0}, hashing = {CKM_SHA256_RSA_PKCS, NULL, 0};
  CK_ULONG bits = 2048, size, got;
  CK_OBJECT_HANDLE public_key = 0, private_key = 0;
  CK_ATTRIBUTE p[] = {ATTRIBUTE(CKA_MODULUS_BITS, bits), ATTRIBUTE(CKA_VERIFY_RECOVER, yes),
                      ATTRIBUTE(CKA_VERIFY, yes)};
  CK_ATTRIBUTE s[] = {ATTRIBUTE(CKA_SIGN_RECOVER, yes)};
  CK_BYTE data[] = "what was signed", signature[256], back[256];
  CHECK_EQUAL(f->C_GenerateKeyPair(session, &generate, p, COUNT(p), s, COUNT(s), &public_key, &private_key), CKR_OK);
  for (int i = 0; i < 2; i++) {
    CK_MECHANISM *m = i ? &raw : &pkcs;
    size = sizeof signature;
    CHECK_EQUAL(f->C_SignRecoverInit(session, m, private_key), CKR_OK);
    CHECK_EQUAL(f->C_SignRecover(session, data, sizeof data, signature, &size), CKR_OK);
    CHECK_EQUAL(size, 256);
    CHECK_EQUAL(f->C_VerifyRecoverInit(session, m, public_key), CKR_OK);
    got = 1;
    CHECK_EQUAL(f->C_VerifyRecover(session, signature, size, back, &got), CKR_BUFFER_TOO_SMALL);
    CHECK_EQUAL(f->C_VerifyRecover(session, signature, size, back, &got), CKR_OK);
    CHECK_EQUAL(got, i ? 256 : sizeof data);
    CHECK(memcmp(back + got - sizeof data, data, sizeof data) == 0);
    CHECK_EQUAL(f->C_VerifyInit(session, m, public_key), CKR_OK);  // C_Verify accepts the signature too
    CHECK_EQUAL(f->C_Verify(session, data, sizeof data, signature, size), CKR_OK);
  }
  signature[100] ^= 1;
  got = sizeof back;
  CHECK_EQUAL(f->C_VerifyRecoverInit(session, &pkcs, public_key), CKR_OK);
  expect_refusal(f->C_VerifyRecover(session, signature, 256, back, &got), CKR_SIGNATURE_INVALID, "a changed signature");
  CHECK_EQUAL(f->C_VerifyRecoverInit(session, &pkcs, public_key), CKR_OK);
  expect_refusal(f->C_VerifyRecover(session, signature, 255, back, &got), CKR_SIGNATURE_LEN_RANGE,
                 "a signature that is too short");
  expect_refusal(f->C_SignRecoverInit(session, &hashing, private_key), CKR_MECHANISM_INVALID,
                 "a mechanism that hashes");
  expect_refusal(f->C_SignInit(session, &pkcs, private_key), CKR_KEY_FUNCTION_NOT_PERMITTED, "a key for recovery only");
}

void test_signing(void) {
  RUN(Ecdsa_signs_and_verifies);
  RUN(Rsa_signs_and_verifies);
  RUN(Signed_data_is_recovered_from_its_signature);
}
