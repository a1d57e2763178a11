// Who chooses the IV of CKM_AES_GCM. The mock HSM decides it for the library's tests, so the same cases run against the
// mock (operations_test.c) and against a real HSM (live/encryption.c).
#ifndef STRONGROOM_TEST_GENERATED_IV_H
#define STRONGROOM_TEST_GENERATED_IV_H

#include <stdbool.h>
#include <string.h>

#include "check.h"
#include "pkcs11.h"

static const struct {
  const char *what;
  CK_BYTE iv[16];
  CK_ULONG size;
  bool is_generated;
} iv_cases[] = {
    {"12 zero bytes", {0}, 12, true},
    {"12 bytes that are not all zero", {[11] = 1}, 12, false},
    {"8 zero bytes", {0}, 8, false},
    {"16 zero bytes", {0}, 16, false},
};

// Encrypts the same 20 bytes, in one call or in two parts. `iv` is overwritten if the HSM generates one.
static void encrypt_with_iv(CK_FUNCTION_LIST_PTR f, CK_SESSION_HANDLE session, CK_OBJECT_HANDLE key, CK_BYTE *iv,
                            CK_ULONG iv_size, bool in_parts, CK_BYTE out[36]) {
  CK_BYTE data[20] = "the same plaintext";
  CK_GCM_PARAMS gcm = {iv, iv_size, iv_size * 8, NULL, 0, 128};
  CK_MECHANISM mechanism = {CKM_AES_GCM, &gcm, sizeof gcm};
  CK_ULONG total = 36, some = 36;
  CHECK_EQUAL(f->C_EncryptInit(session, &mechanism, key), CKR_OK);
  if (in_parts) {
    CHECK_EQUAL(f->C_EncryptUpdate(session, data, 7, out, &some), CKR_OK);
    total = some, some = 36 - total;
    CHECK_EQUAL(f->C_EncryptUpdate(session, data + 7, 13, out + total, &some), CKR_OK);
    total += some, some = 36 - total;
    CHECK_EQUAL(f->C_EncryptFinal(session, out + total, &some), CKR_OK);
    total += some;
  } else {
    CHECK_EQUAL(f->C_Encrypt(session, data, sizeof data, out, &total), CKR_OK);
  }
  CHECK_EQUAL(total, 36);
}

static void check_generated_ivs(CK_FUNCTION_LIST_PTR f, CK_SESSION_HANDLE session, CK_OBJECT_HANDLE key) {
  for (size_t i = 0; i < 2 * sizeof iv_cases / sizeof iv_cases[0]; i++) {
    CK_BYTE iv[2][16], out[2][36] = {{0}};
    bool in_parts = i % 2 == 1, chosen = !iv_cases[i / 2].is_generated;
    for (int n = 0; n < 2; n++) {
      memcpy(iv[n], iv_cases[i / 2].iv, 16);
      encrypt_with_iv(f, session, key, iv[n], iv_cases[i / 2].size, in_parts, out[n]);
    }
    bool kept = memcmp(iv[0], iv_cases[i / 2].iv, 16) == 0, same_iv = memcmp(iv[0], iv[1], 16) == 0,
         same_output = memcmp(out[0], out[1], sizeof out[0]) == 0;
    if (kept != chosen || same_iv != chosen || same_output != chosen)
      fprintf(stderr, "    %s, %s:\n", iv_cases[i / 2].what, in_parts ? "in parts" : "in one call");
    CHECK_EQUAL(kept, chosen);
    CHECK_EQUAL(same_iv, chosen);
    CHECK_EQUAL(same_output, chosen);
  }
}

#endif
