// Signing, verifying, digests and encryption: output lengths, data in parts, and what ends an operation.
#include "application.h"
#include "check.h"
#include "generated_iv.h"
#include "base/protocol.g.h"

static void C_Sign_follows_the_rules_for_output_lengths(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_BYTE data[] = "to be signed", signature[64], again[64];
  CK_ULONG length = 0;
  CHECK_EQUAL(C_Sign(h, data, 12, signature, &length), CKR_OPERATION_NOT_INITIALIZED);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OK);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OPERATION_ACTIVE);
  CHECK_EQUAL(C_Sign(h, data, 12, NULL, &length), CKR_OK);
  CHECK_EQUAL(length, 64);
  length = 63;
  CHECK_EQUAL(C_Sign(h, data, 12, signature, &length), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(length, 64);
  CHECK_EQUAL(C_Sign(h, data, 12, signature, &length), CKR_OK);
  CHECK_EQUAL(C_Sign(h, data, 12, signature, &length), CKR_OPERATION_NOT_INITIALIZED);
  CHECK_EQUAL(sign_data(h, 1, data, 12, again), CKR_OK);
  CHECK(memcmp(signature, again, 64) == 0);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OK);
  CHECK_EQUAL(C_Sign(h, NULL, 12, signature, &length), CKR_ARGUMENTS_BAD);
  CHECK_EQUAL(C_Sign(h, data, 12, signature, &length), CKR_OPERATION_NOT_INITIALIZED);
  finalize();
}

static void C_SignInit_without_a_mechanism_ends_the_operation(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CHECK_EQUAL(C_SignInit(h, NULL, 1), CKR_ARGUMENTS_BAD);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OK);
  CHECK_EQUAL(C_SignInit(h, NULL, 1), CKR_OK);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OK);
  CHECK_EQUAL(C_SessionCancel(h, CKF_SIGN), CKR_OK);
  CHECK_EQUAL(C_SignUpdate(h, (CK_BYTE_PTR) "x", 1), CKR_OPERATION_NOT_INITIALIZED);
  finalize();
}

static void Mechanism_without_multi_part_support_refuses_parts(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OK);
  CHECK_EQUAL(C_SignUpdate(h, (CK_BYTE_PTR) "x", 1), CKR_FUNCTION_NOT_SUPPORTED);
  CHECK_EQUAL(C_SignUpdate(h, (CK_BYTE_PTR) "x", 1), CKR_OPERATION_NOT_INITIALIZED);
  CK_MECHANISM unknown = {0x7777, NULL, 0};
  CHECK_EQUAL(C_SignInit(h, &unknown, 1), CKR_MECHANISM_INVALID);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, MOCK_MISSING_KEY), CKR_KEY_HANDLE_INVALID);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, 1), CKR_OK);
  finalize();
}

static void C_Verify_ends_the_operation_whatever_its_result(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_BYTE data[] = "to be signed", signature[64];
  CHECK_EQUAL(sign_data(h, 1, data, 12, signature), CKR_OK);
  CHECK_EQUAL(C_VerifyInit(h, &ecdsa, 1), CKR_OK);
  CHECK_EQUAL(C_Verify(h, data, 12, signature, 64), CKR_OK);
  CHECK_EQUAL(C_VerifyInit(h, &ecdsa, 1), CKR_OK);
  signature[3] ^= 1;
  CHECK_EQUAL(C_Verify(h, data, 12, signature, 64), CKR_SIGNATURE_INVALID);
  CHECK_EQUAL(C_Verify(h, data, 12, signature, 64), CKR_OPERATION_NOT_INITIALIZED);
  finalize();
}

// The library collects small parts and sends them as one request. It sends longer data in parts. The sizes test both.
static void Parts_of_any_size_give_the_same_digest(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  static CK_BYTE data[3 << 20];
  for (size_t i = 0; i < sizeof data; i++) data[i] = (CK_BYTE)(i * 31 + (i >> 8));
  static const CK_ULONG sizes[] = {0, 1, 1000, 65536, 65537, 200000, 512 << 10, (512 << 10) + 1, 1 << 20, (1 << 20) + 1, 3 << 20};
  static const CK_ULONG steps[] = {1, 777, 65536, 70000, 1 << 20};
  for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
    CK_BYTE whole[32], parts[32];
    CK_ULONG length = 32;
    CHECK_EQUAL(C_DigestInit(h, &sha256), CKR_OK);
    CHECK_EQUAL(C_Digest(h, data, sizes[i], whole, &length), CKR_OK);
    for (size_t k = 0; k < sizeof steps / sizeof steps[0]; k++) {
      if (sizes[i] / steps[k] > 5000) continue;
      CHECK_EQUAL(C_DigestInit(h, &sha256), CKR_OK);
      for (CK_ULONG at = 0; at < sizes[i]; at += steps[k])
        CHECK_EQUAL(C_DigestUpdate(h, data + at, sizes[i] - at < steps[k] ? sizes[i] - at : steps[k]), CKR_OK);
      length = 31;
      CHECK_EQUAL(C_DigestFinal(h, parts, &length), CKR_BUFFER_TOO_SMALL);
      CHECK_EQUAL(length, 32);
      CHECK_EQUAL(C_DigestFinal(h, parts, &length), CKR_OK);
      CHECK(memcmp(whole, parts, 32) == 0);
    }
  }
  finalize();
}

// This must work at any stage of the operation and in any session: before the library destroys the key, it begins all
// operations with this key in the HSM.
static void An_operation_finishes_after_its_key_is_destroyed(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session(), other = open_session(), third = open_session();
  CK_BYTE data[] = "to be signed", expected[64], signature[64];
  CK_ULONG length = 64;
  CHECK_EQUAL(sign_data(h, 1, data, 12, expected), CKR_OK);
  atomic_store(&hsm.control->forgets_keys, 1);
  CHECK_EQUAL(C_SignInit(h, &ecdsa_sha256, 1), CKR_OK);
  CHECK_EQUAL(C_SignUpdate(h, data, 5), CKR_OK);
  CHECK_EQUAL(C_VerifyInit(h, &ecdsa_sha256, 1), CKR_OK);
  CHECK_EQUAL(C_VerifyUpdate(h, data, 12), CKR_OK);
  CHECK_EQUAL(C_SignInit(other, &ecdsa_sha256, 1), CKR_OK);
  CHECK_EQUAL(C_SignInit(third, &ecdsa_sha256, 2), CKR_OK);
  uint64_t before = atomic_load(&hsm.control->counts[SR_FUNCTION_BEGIN]);
  CHECK_EQUAL(C_DestroyObject(h, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_BEGIN]) - before, 3);  // not the operation with key 2

  CHECK_EQUAL(C_SignUpdate(h, data + 5, 7), CKR_OK);
  CHECK_EQUAL(C_SignFinal(h, signature, &length), CKR_OK);
  CHECK(memcmp(signature, expected, 64) == 0);
  CHECK_EQUAL(C_VerifyFinal(h, expected, 64), CKR_OK);
  memset(signature, 0, sizeof signature);
  CHECK_EQUAL(C_Sign(other, data, 12, signature, &length), CKR_OK);
  CHECK(memcmp(signature, expected, 64) == 0);
  CHECK_EQUAL(C_SignInit(other, &ecdsa_sha256, 1), CKR_KEY_HANDLE_INVALID);

  // If the caller abandons an operation, it must also end in the HSM.
  CHECK_EQUAL(C_DestroyObject(h, 2), CKR_OK);
  before = atomic_load(&hsm.control->counts[SR_FUNCTION_CANCEL]);
  CHECK_EQUAL(C_SignInit(third, NULL, 2), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_CANCEL]) - before, 1);
  finalize();
}

static void Output_that_does_not_fit_is_kept_for_the_next_call(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_BYTE iv[16] = {1}, data[100], whole[128], parts[128];
  CK_MECHANISM cbc = {CKM_AES_CBC_PAD, iv, 16};
  memset(data, 'd', sizeof data);
  CK_ULONG length = 0, total = 0;
  CHECK_EQUAL(C_EncryptInit(h, &cbc, 1), CKR_OK);
  CHECK_EQUAL(C_Encrypt(h, data, 100, NULL, &length), CKR_OK);
  CHECK_EQUAL(length, 112);
  length = 100;
  CHECK_EQUAL(C_Encrypt(h, data, 100, whole, &length), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(length, 112);
  CHECK_EQUAL(C_Encrypt(h, data, 100, whole, &length), CKR_OK);
  CHECK_EQUAL(C_EncryptInit(h, &cbc, 1), CKR_OK);
  length = 10;
  CHECK_EQUAL(C_EncryptUpdate(h, data, 50, parts, &length), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(length, 48);
  CHECK_EQUAL(C_EncryptUpdate(h, data, 50, parts, &length), CKR_OK);
  total = length;
  CHECK_EQUAL(C_Encrypt(h, data, 50, parts, &length), CKR_OPERATION_ACTIVE);
  CHECK_EQUAL(C_EncryptUpdate(h, data, 50, parts, &length), CKR_OPERATION_NOT_INITIALIZED);
  CHECK_EQUAL(C_EncryptInit(h, &cbc, 1), CKR_OK);
  for (total = 0; total < 96; total += length) {
    length = sizeof parts - total;
    CHECK_EQUAL(C_EncryptUpdate(h, data, 50, parts + total, &length), CKR_OK);
  }
  length = 0;
  CHECK_EQUAL(C_EncryptFinal(h, parts + total, &length), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(length, 16);
  CHECK_EQUAL(C_EncryptFinal(h, parts + total, &length), CKR_OK);
  CHECK_EQUAL(total + length, 112);
  CHECK(memcmp(whole, parts, 112) == 0);
  CHECK_EQUAL(C_EncryptFinal(h, parts, &length), CKR_OPERATION_NOT_INITIALIZED);

  // The length of decrypted data is known only after decryption. Then CKR_BUFFER_TOO_SMALL returns the exact length.
  length = 0;
  CHECK_EQUAL(C_DecryptInit(h, &cbc, 1), CKR_OK);
  CHECK_EQUAL(C_Decrypt(h, whole, 112, parts, &length), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(length, 100);
  CHECK_EQUAL(C_Decrypt(h, whole, 112, parts, &length), CKR_OK);
  CHECK(memcmp(parts, data, 100) == 0);
  finalize();
}

static void A_generated_IV_is_written_into_the_parameter(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_FUNCTION_LIST_PTR f;
  CHECK_EQUAL(C_GetFunctionList(&f), CKR_OK);
  check_generated_ivs(f, h, 1);
  CK_BYTE iv[12] = {0};
  CK_GCM_PARAMS gcm = {iv, 12, 96, NULL, 0, 128};
  CK_MECHANISM mechanism = {CKM_AES_GCM, &gcm, sizeof gcm};
  mechanism.ulParameterLen--;
  CHECK_EQUAL(C_EncryptInit(h, &mechanism, 1), CKR_MECHANISM_PARAM_INVALID);
  mechanism.pParameter = NULL;
  CHECK_EQUAL(C_EncryptInit(h, &mechanism, 1), CKR_MECHANISM_PARAM_INVALID);
  finalize();
}

// Nobody could decrypt such a ciphertext.
static void No_ciphertext_is_returned_without_its_generated_IV(void) {
  static const CK_BYTE constant[12] = {0};
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_BYTE iv[12] = {0}, out[64];
  CK_GCM_PARAMS gcm = {(CK_BYTE_PTR)constant, 12, 96, NULL, 0, 128};
  CK_MECHANISM mechanism = {CKM_AES_GCM, &gcm, sizeof gcm};
  for (int i = 0; i < 4; i++) {
    CK_ULONG length = sizeof out;
    bool is_constant = i < 2, in_parts = i % 2 == 1;
    gcm.pIv = is_constant ? (CK_BYTE_PTR)constant : iv;
    memset(iv, 0, sizeof iv);
    memset(out, 0, sizeof out);
    CHECK_EQUAL(C_EncryptInit(h, &mechanism, 1), CKR_OK);
    iv[3] = 1;  // simulates that the buffer is now used for something else
    CHECK_EQUAL(in_parts ? C_EncryptUpdate(h, (CK_BYTE_PTR) "abc", 3, out, &length)
                         : C_Encrypt(h, (CK_BYTE_PTR) "abc", 3, out, &length),
                CKR_ARGUMENTS_BAD);
    CHECK(out[0] == 0 && iv[3] == 1 && iv[0] == 0);
  }
  CHECK(is_logged("C_Encrypt", "enable_zero_gcm_iv"));
  finalize();
}

// C_SignInit sends a request (Prepare) only if the library has no valid cached permission for the key.
static void Repeated_signature_needs_one_request(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  uint64_t before = atomic_load(&hsm.control->counts[SR_FUNCTION_PREPARE]);
  for (int i = 0; i < 10; i++) CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_PREPARE]) - before, 1);
  for (int i = 0; i < 5; i++) CHECK_EQUAL(sign(h, MOCK_UNCACHED_KEY), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_PREPARE]) - before, 6);
  atomic_fetch_add(&hsm.control->epoch, 1);
  CHECK_EQUAL(sign(h, 1), CKR_OK);  // the reply contains the new epoch
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_PREPARE]) - before, 7);
  CHECK_EQUAL(C_DestroyObject(h, 1), CKR_OK);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_PREPARE]) - before, 8);
  finalize();
}

int main(void) {
  mock_retry_seconds = 50;  // under valgrind on a busy machine a handshake takes many seconds
  start_hsm();
  RUN(C_Sign_follows_the_rules_for_output_lengths);
  RUN(C_SignInit_without_a_mechanism_ends_the_operation);
  RUN(Mechanism_without_multi_part_support_refuses_parts);
  RUN(C_Verify_ends_the_operation_whatever_its_result);
  RUN(Parts_of_any_size_give_the_same_digest);
  RUN(An_operation_finishes_after_its_key_is_destroyed);
  RUN(Output_that_does_not_fit_is_kept_for_the_next_call);
  RUN(A_generated_IV_is_written_into_the_parameter);
  RUN(No_ciphertext_is_returned_without_its_generated_IV);
  RUN(Repeated_signature_needs_one_request);
  mock_stop(&hsm);
  return CHECK_END();
}
