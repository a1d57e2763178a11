#include "main.h"

#include <wincrypt.h>

static DWORD get(NCRYPT_HANDLE key, LPCWSTR name) {
  DWORD value = 99, size;
  OK(get_key_property, key, name, (BYTE *)&value, sizeof value, &size, 0);
  return value;
}

static SECURITY_STATUS set(NCRYPT_HANDLE key, LPCWSTR name, DWORD value) {
  return CALL(set_key_property, key, name, (BYTE *)&value, sizeof value, NCRYPT_PERSIST_FLAG);
}

static void properties_of_cloudhsm_are_readable(void) {
  LPCWSTR of_provider[] = {L"Impl Type", L"Max Name Length",        L"Name",
                           L"Version",   L"Security Descr Support", L"Use Context"};
  LPCWSTR of_key[] = {L"Algorithm Name", L"Algorithm Group", L"Block Length", L"Export Policy", L"Key Usage",
                      L"Key Type",       L"Length",          L"Lengths",      L"Name",          L"Unique Name"};
  NCRYPT_HANDLE key = begin_key(L"RSA", L"readable", 0);
  WCHAR text[128];
  BYTE *out = (BYTE *)text;
  DWORD size;
  OK(set_provider_property, L"Use Context", (BYTE *)L"why", 6, 0);
  for (size_t i = 0; i < ARRAYSIZE(of_provider); i++)
    OK(get_provider_property, of_provider[i], out, sizeof text, &size, 0);
  CHECK(is(text, L"why"));
  for (size_t i = 0; i < ARRAYSIZE(of_key); i++) {
    OK(get_key_property, key, of_key[i], NULL, 0, &size, 0);
    EXPECT(NTE_BUFFER_TOO_SMALL, get_key_property, key, of_key[i], out, size - 1, &size, 0);
    OK(get_key_property, key, of_key[i], out, size, &size, 0);
  }
  CHECK(is(text, L"readable"));
  OK(get_key_property, key, L"Security Descr", out, sizeof text, &size, DACL_SECURITY_INFORMATION);
  CHECK(IsValidSecurityDescriptor(out));
}

static void curve_usage_and_export_policy_are_stored_in_the_hsm(void) {
  NCRYPT_HANDLE key = begin_key(L"ECDH", L"policy", 0);
  EXPECT(NTE_INVALID_PARAMETER, finalize_key, key, 0);
  OK(set_key_property, key, L"ECCCurveName", (BYTE *)L"nistP384", 18, 0);
  CHECK(!set(key, L"Key Usage", NCRYPT_ALLOW_KEY_AGREEMENT_FLAG) && !set(key, L"Export Policy", 1));
  OK(finalize_key, key, 0);
  key = open_key(L"policy");
  CHECK(get(key, L"Length") == 384 && get(key, L"Export Policy") == 1 &&
        get(key, L"Key Type") == NCRYPT_MACHINE_KEY_FLAG);
  CHECK_EQUAL(get(key, L"Key Usage"), NCRYPT_ALLOW_KEY_AGREEMENT_FLAG);
  CHECK_EQUAL(sign_ecdsa(key), NTE_PERM);
  CHECK_EQUAL(set(key, L"Key Usage", NCRYPT_ALLOW_ALL_USAGES), NTE_BAD_KEY_STATE);
  CHECK_EQUAL(set(key, L"Export Policy", 0), NTE_BAD_KEY_STATE);
  CHECK_EQUAL(get(make_key(L"ECDSA_P256", NULL, 0), L"Export Policy"), 0);
}

static void exchange_key_signs_with_any_usage(void) {
  NCRYPT_HANDLE key = 0;
  OK(create_key, &key, L"ECDH_P256", NULL, AT_KEYEXCHANGE, 0);
  CHECK(!set(key, L"Key Usage", NCRYPT_ALLOW_KEY_AGREEMENT_FLAG));
  OK(finalize_key, key, 0);
  CHECK_EQUAL(sign_ecdsa(key), ERROR_SUCCESS);
}

static void unknown_properties_and_values_are_refused(void) {
  const struct {
    LPCWSTR name;
    DWORD value;
  } rows[] = {{L"Length", 1024},      {L"Length", 2049},     {L"Length", 8192}, {L"Key Usage", 4},
              {L"Key Usage", 0x12},   {L"Export Policy", 3}, {L"Name", 0},      {L"SmartCardPin", 0},
              {L"Security Descr", 0}, {L"ECCCurveName", 0}};
  NCRYPT_HANDLE key = begin_key(L"RSA", NULL, 0);
  for (size_t i = 0; i < ARRAYSIZE(rows); i++) CHECK_EQUAL(set(key, rows[i].name, rows[i].value), NTE_NOT_SUPPORTED);
  EXPECT(NTE_BAD_DATA, set_key_property, key, L"Length", (BYTE *)"", 1, 0);
  EXPECT(NTE_NOT_SUPPORTED, get_key_property, key, L"Colour", NULL, 0, &(DWORD){0}, 0);
  NCRYPT_UI_POLICY policy = {.dwVersion = 1};
  OK(set_key_property, key, L"UI Policy", (BYTE *)&policy, sizeof policy, 0);
  policy.dwFlags = NCRYPT_UI_PROTECT_KEY_FLAG;
  EXPECT(NTE_NOT_SUPPORTED, set_key_property, key, L"UI Policy", (BYTE *)&policy, sizeof policy, 0);
}

#define REFUSES_FLAG(...) EXPECT(NTE_BAD_FLAGS, __VA_ARGS__, 0x20000)

static void unknown_flags_and_wrong_handles_are_refused(void) {
  NCRYPT_HANDLE key = make_key(L"ECDH_P256", NULL, 0);
  REFUSES_FLAG(open_key, NULL, NULL, 0);
  REFUSES_FLAG(create_key, NULL, NULL, NULL, 0);
  REFUSES_FLAG(get_provider_property, NULL, NULL, 0, NULL);
  REFUSES_FLAG(get_key_property, key, NULL, NULL, 0, NULL);
  REFUSES_FLAG(set_provider_property, NULL, NULL, 0);
  REFUSES_FLAG(set_key_property, key, NULL, NULL, 0);
  REFUSES_FLAG(finalize_key, key);
  REFUSES_FLAG(delete_key, key);
  REFUSES_FLAG(encrypt, key, NULL, 0, NULL, NULL, 0, NULL);
  REFUSES_FLAG(decrypt, key, NULL, 0, NULL, NULL, 0, NULL);
  REFUSES_FLAG(is_algorithm_supported, NULL);
  REFUSES_FLAG(enum_algorithms, 0, NULL, NULL);
  REFUSES_FLAG(enum_keys, NULL, NULL, NULL);
  REFUSES_FLAG(import_key, 0, NULL, NULL, NULL, NULL, 0);
  REFUSES_FLAG(export_key, key, 0, NULL, NULL, NULL, 0, NULL);
  REFUSES_FLAG(sign_hash, key, NULL, NULL, 0, NULL, 0, NULL);
  REFUSES_FLAG(verify_signature, key, NULL, NULL, 0, NULL, 0);
  REFUSES_FLAG(secret_agreement, key, key, NULL);
  REFUSES_FLAG(derive_key, 0, NULL, NULL, NULL, 0, NULL);
  EXPECT(NTE_INVALID_HANDLE, free_key, provider);
  EXPECT(NTE_INVALID_HANDLE, free_secret, key);
  EXPECT(NTE_INVALID_HANDLE, finalize_key, key, 0);
  CHECK_EQUAL(sign_ecdsa(begin_key(L"ECDSA_P256", NULL, 0)), NTE_INVALID_HANDLE);
}

static void algorithms_are_listed_by_operation(void) {
  const DWORD rows[][2] = {{0, 7},
                           {NCRYPT_ASYMMETRIC_ENCRYPTION_OPERATION, 1},
                           {NCRYPT_SECRET_AGREEMENT_OPERATION, 3},
                           {NCRYPT_HASH_OPERATION, 0}};
  for (size_t i = 0; i < ARRAYSIZE(rows); i++) {
    NCryptAlgorithmName *list;
    DWORD count;
    OK(enum_algorithms, rows[i][0], &count, &list, 0);
    CHECK_EQUAL(count, rows[i][1]);
    while (count > 0) OK(is_algorithm_supported, list[--count].pszName, 0);
    ksp->free_buffer(list);
  }
  EXPECT(NTE_NOT_SUPPORTED, is_algorithm_supported, L"DSA", 0);
}

void test_properties(void) {
  RUN(properties_of_cloudhsm_are_readable);
  RUN(curve_usage_and_export_policy_are_stored_in_the_hsm);
  RUN(exchange_key_signs_with_any_usage);
  RUN(unknown_properties_and_values_are_refused);
  RUN(unknown_flags_and_wrong_handles_are_refused);
  RUN(algorithms_are_listed_by_operation);
}
