// The cases that .NET's classes can't reach. tests/system/windows/ksp.sh compares the usual ones with OpenSSL.
#include "main.h"

#include <openssl/hmac.h>
#include <openssl/sha.h>

static NCRYPT_HANDLE rsa(void) {
  static NCRYPT_HANDLE key;
  return key != 0 ? key : (key = make_key(L"RSA", NULL, 0));
}

static void rsa_signs_with_the_given_salt_or_without_digest_info(void) {
  BYTE hash[36] = {1}, signature[256];
  DWORD size;
  BCRYPT_PKCS1_PADDING_INFO none = {NULL}, md5 = {L"MD5"};
  BCRYPT_PSS_PADDING_INFO pss = {L"SHA256", 7};
  OK(sign_hash, rsa(), &none, hash, 36, signature, 256, &size, NCRYPT_PAD_PKCS1_FLAG);
  OK(verify_signature, rsa(), &none, hash, 36, signature, 256, NCRYPT_PAD_PKCS1_FLAG);
  OK(sign_hash, rsa(), &pss, hash, 32, signature, 256, &size, NCRYPT_PAD_PSS_FLAG);
  OK(verify_signature, rsa(), &pss, hash, 32, signature, 256, NCRYPT_PAD_PSS_FLAG);
  pss.cbSalt++;
  EXPECT(NTE_BAD_SIGNATURE, verify_signature, rsa(), &pss, hash, 32, signature, 256, NCRYPT_PAD_PSS_FLAG);
  EXPECT(NTE_BUFFER_TOO_SMALL, sign_hash, rsa(), &pss, hash, 32, signature, 255, &size, NCRYPT_PAD_PSS_FLAG);
  EXPECT(NTE_INVALID_PARAMETER, sign_hash, rsa(), &pss, hash, 31, signature, 256, &size, NCRYPT_PAD_PSS_FLAG);
  EXPECT(NTE_NOT_SUPPORTED, sign_hash, rsa(), &md5, hash, 16, signature, 256, &size, NCRYPT_PAD_PKCS1_FLAG);
}

static void wrong_pkcs1_padding_returns_a_stable_message(void) {
  BYTE wrong[256] = {1}, first[256] = {0}, second[256] = {0};
  DWORD size;
  OK(decrypt, rsa(), wrong, 256, NULL, first, 256, &size, NCRYPT_PAD_PKCS1_FLAG);
  OK(decrypt, rsa(), wrong, 256, NULL, second, size, &size, NCRYPT_PAD_PKCS1_FLAG);
  CHECK(memcmp(first, second, 256) == 0);
  EXPECT(NTE_BAD_FLAGS, decrypt, rsa(), wrong, 256, NULL, first, 256, &size, NCRYPT_NO_PADDING_FLAG);
}

static void oaep_checks_the_label(void) {
  BYTE ciphertext[256], text[2];
  DWORD size;
  BCRYPT_OAEP_PADDING_INFO right = {L"SHA384", (BYTE *)"a", 1}, wrong = {L"SHA384", (BYTE *)"b", 1};
  OK(encrypt, rsa(), (BYTE *)"hi", 2, &right, ciphertext, 256, &size, NCRYPT_PAD_OAEP_FLAG);
  EXPECT(NTE_BAD_DATA, decrypt, rsa(), ciphertext, 256, &wrong, text, 2, &size, NCRYPT_PAD_OAEP_FLAG);
  OK(decrypt, rsa(), ciphertext, 256, &right, text, 2, &size, NCRYPT_PAD_OAEP_FLAG);
  CHECK(size == 2 && memcmp(text, "hi", 2) == 0);
}

static void only_valid_public_keys_are_imported_and_exported(void) {
  NCRYPT_HANDLE keys[] = {rsa(), make_key(L"ECDH_P521", NULL, 0)}, imported;
  BYTE blob[512], again[512];
  DWORD size;
  for (int i = 0; i < 2; i++) {
    EXPECT(NTE_NOT_SUPPORTED, export_key, keys[i], 0, L"PRIVATEBLOB", NULL, blob, 512, &size, 0);
    OK(export_key, keys[i], 0, L"PUBLICBLOB", NULL, blob, 512, &size, 0);
    for (DWORD cut = 0; cut < size; cut++)
      EXPECT(NTE_BAD_DATA, import_key, 0, L"PUBLICBLOB", NULL, &imported, blob, cut, 0);
    OK(import_key, 0, L"PUBLICBLOB", NULL, &imported, blob, size, 0);
    OK(export_key, imported, 0, L"PUBLICBLOB", NULL, again, 512, &size, 0);
    CHECK(memcmp(blob, again, size) == 0);
    CHECK_EQUAL(sign_ecdsa(imported), NTE_NO_KEY);
  }
  blob[size - 1] ^= 1;
  EXPECT(NTE_BAD_DATA, import_key, 0, L"PUBLICBLOB", NULL, &imported, blob, size, NCRYPT_NO_KEY_VALIDATION);
}

static NCRYPT_HANDLE agree(BYTE big_endian[32]) {
  NCRYPT_HANDLE key = make_key(L"ECDH_P256", NULL, 0), secret = 0;
  BYTE raw[32];
  EXPECT(NTE_INVALID_PARAMETER, secret_agreement, key, rsa(), &secret, 0);
  OK(secret_agreement, key, key, &secret, 0);
  OK(derive_key, secret, L"TRUNCATE", NULL, raw, 32, &(DWORD){0}, 0);
  for (int i = 0; i < 32; i++) big_endian[i] = raw[31 - i];
  return secret;
}

static SECURITY_STATUS derive(NCRYPT_HANDLE secret, LPCWSTR kdf, NCryptBuffer *buffers, ULONG count, BYTE out[16]) {
  return CALL(derive_key, secret, kdf, &(NCryptBufferDesc){0, count, buffers}, out, 16, &(DWORD){0}, 0);
}

static void concatenation_kdf_orders_its_parameters_and_refuses_others(void) {
  BYTE input[41] = {0, 0, 0, 1, [36] = 'a', 'u', 'v', 'p', 's'}, expected[32], out[16];
  NCRYPT_HANDLE secret = agree(input + 4);
  NCryptBuffer buffers[] = {{1, KDF_SUPPPRIVINFO, "s"}, {1, KDF_PARTYVINFO, "v"},  {1, KDF_PARTYUINFO, "u"},
                            {1, KDF_SUPPPUBINFO, "p"},  {1, KDF_ALGORITHMID, "a"}, {14, KDF_HASH_ALGORITHM, L"SHA256"},
                            {1, KDF_SALT, "x"}};
  CHECK_EQUAL(derive(secret, L"SP800_56A_CONCAT", buffers, 6, out), 0);
  CHECK(memcmp(out, SHA256(input, sizeof input, expected), 16) == 0);
  CHECK_EQUAL(derive(secret, L"SP800_56A_CONCAT", buffers, 5, out), NTE_INVALID_PARAMETER);
  CHECK_EQUAL(derive(secret, L"SP800_56A_CONCAT", buffers, 7, out), NTE_INVALID_PARAMETER);
  CHECK_EQUAL(derive(secret, L"HASH", &(NCryptBuffer){MAXDWORD, KDF_SECRET_APPEND, ""}, 1, out), NTE_INVALID_PARAMETER);
  CHECK_EQUAL(derive(secret, L"HKDF", NULL, 0, out), NTE_NOT_SUPPORTED);
  OK(free_secret, secret);
}

// RFC 5246, section 5: the first block is HMAC(secret, HMAC(secret, label + seed) + label + seed).
static void prf_of_tls_1_2_uses_sha256(void) {
  BYTE value[32], input[32 + 1 + 64] = {[32] = 'l'}, expected[32], out[16];
  NCryptBuffer buffers[] = {
      {1, KDF_TLS_PRF_LABEL, "l"}, {64, KDF_TLS_PRF_SEED, input + 33}, {4, KDF_TLS_PRF_PROTOCOL, &(DWORD){0x303}}};
  CHECK_EQUAL(derive(agree(value), L"TLS_PRF", buffers, 3, out), 0);
  HMAC(EVP_sha256(), value, 32, input + 32, 65, input, NULL);
  CHECK(memcmp(out, HMAC(EVP_sha256(), value, 32, input, sizeof input, expected, NULL), 16) == 0);
}

void test_operations(void) {
  RUN(rsa_signs_with_the_given_salt_or_without_digest_info);
  RUN(wrong_pkcs1_padding_returns_a_stable_message);
  RUN(oaep_checks_the_label);
  RUN(only_valid_public_keys_are_imported_and_exported);
  RUN(concatenation_kdf_orders_its_parameters_and_refuses_others);
  RUN(prf_of_tls_1_2_uses_sha256);
}
