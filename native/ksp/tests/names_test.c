#include "main.h"

static CK_ULONG find(CK_OBJECT_CLASS class, char *label, CK_OBJECT_HANDLE found[4]) {
  CK_ATTRIBUTE template[] = {{CKA_CLASS, &class, sizeof class}, {CKA_LABEL, label, strlen(label)}};
  CK_ULONG count = 0;
  CHECK(!C_FindObjectsInit(session, template, 2) && !C_FindObjects(session, found, 4, &count) &&
        !C_FindObjectsFinal(session));
  return count;
}

static bool has_pairs(char *label, CK_ULONG count) {
  CK_OBJECT_HANDLE found[4];
  return find(CKO_PRIVATE_KEY, label, found) == count && find(CKO_PUBLIC_KEY, label, found) == count;
}

static CK_OBJECT_HANDLE private_key(char *label) {
  CK_OBJECT_HANDLE found[4] = {0};
  CHECK_EQUAL(find(CKO_PRIVATE_KEY, label, found), 1);
  return found[0];
}

static void change(char *label, CK_ATTRIBUTE_TYPE type, void *value, CK_ULONG size) {
  CHECK(!C_SetAttributeValue(session, private_key(label), &(CK_ATTRIBUTE){type, value, size}, 1));
}

static bool has_algorithm(LPCWSTR name, LPCWSTR algorithm) {
  WCHAR found[16] = L"";
  OK(get_key_property, open_key(name), NCRYPT_ALGORITHM_PROPERTY, (BYTE *)found, sizeof found, &(DWORD){0}, 0);
  return is(found, algorithm);
}

static int times_listed(LPCWSTR name) {
  NCryptKeyName *entry;
  void *state = NULL;
  int times = 0;
  SECURITY_STATUS status;
  for (; (status = CALL(enum_keys, NULL, &entry, &state, 0)) == ERROR_SUCCESS; ksp->free_buffer(entry))
    times += is(entry->pszName, name);
  CHECK_EQUAL(status, NTE_NO_MORE_ITEMS);
  ksp->free_buffer(state);
  return times;
}

static void key_is_created_listed_opened_and_deleted(void) {
  OK(free_key, make_key(L"ECDSA_P384", L"clé 鍵", 0));
  CHECK(has_pairs("clé 鍵", 1) && times_listed(L"clé 鍵") == 1);
  OK(delete_key, open_key(L"clé 鍵"), 0);
  CHECK(has_pairs("clé 鍵", 0) && times_listed(L"clé 鍵") == 0);
  CHECK_EQUAL(try_open(L"clé 鍵"), NTE_BAD_KEYSET);
}

static void invalid_names_are_refused(void) {
  WCHAR name[258] = L"";
  CHECK_EQUAL(try_open(name), NTE_INVALID_PARAMETER);
  CHECK_EQUAL(try_open(L"\xd800"), NTE_INVALID_PARAMETER);
  make_key(L"ECDSA_P256", wmemset(name, L'鍵', 256), 0);
  CHECK_EQUAL(times_listed(name), 1);
  CHECK_EQUAL(try_open(wmemset(name, L'a', 257)), NTE_INVALID_PARAMETER);
}

static void keys_of_other_types_are_not_listed(void) {
  CK_ATTRIBUTE p224 = {CKA_EC_PARAMS, "\x06\x05\x2b\x81\x04\x00\x21", 7},
               stored[] = {{CKA_TOKEN, "\1", 1}, {CKA_LABEL, "p224", 4}};
  CK_OBJECT_HANDLE pair[2];
  CHECK(!C_GenerateKeyPair(session, &(CK_MECHANISM){CKM_EC_KEY_PAIR_GEN, NULL, 0}, (CK_ATTRIBUTE[]){p224, stored[0]}, 2,
                           stored, 2, pair, pair + 1));
  CHECK_EQUAL(times_listed(L"p224"), 0);
  CHECK_EQUAL(try_open(L"p224"), NTE_NOT_SUPPORTED);
}

static void used_name_is_refused(void) {
  NCRYPT_HANDLE late = begin_key(L"ECDSA_P256", L"used", 0), key = make_key(L"ECDSA_P256", L"used", 0);
  EXPECT(NTE_EXISTS, create_key, &key, L"RSA", L"used", 0, 0);
  EXPECT(NTE_EXISTS, finalize_key, late, 0);
  OK(delete_key, late, 0);
  CHECK(has_pairs("used", 1));
}

static void overwrite_replaces_the_key_only_when_finalized(void) {
  NCRYPT_HANDLE old = make_key(L"ECDSA_P256", L"over", 0),
                new = begin_key(L"ECDH_P384", L"over", NCRYPT_OVERWRITE_KEY_FLAG);
  CHECK_EQUAL(sign_ecdsa(old), 0);
  OK(finalize_key, new, 0);
  CHECK_EQUAL(sign_ecdsa(old), NTE_BAD_KEYSET);
  EXPECT(NTE_BAD_KEYSET, delete_key, old, 0);
  CHECK(has_pairs("over", 1) && has_algorithm(L"over", L"ECDH_P384"));
}

static void refused_overwrite_keeps_only_the_old_key(void) {
  make_key(L"ECDSA_P256", L"kept", 0);
  change("kept", CKA_DESTROYABLE, "\0", 1);
  EXPECT(NTE_PERM, finalize_key, begin_key(L"ECDH_P384", L"kept", NCRYPT_OVERWRITE_KEY_FLAG), 0);
  CHECK(has_pairs("kept", 1) && has_algorithm(L"kept", L"ECDSA_P256"));
}

static void interrupt_an_overwrite(void) {
  make_key(L"ECDSA_P384", L"successor", 0);
  BYTE id[32] = {0};
  CHECK(!C_GetAttributeValue(session, private_key("half"), &(CK_ATTRIBUTE){CKA_UNIQUE_ID, id + 16, 16}, 1));
  change("successor", CKA_ID, id, sizeof id);
  change("successor", CKA_LABEL, "half", 4);
}

static void interrupted_overwrite_keeps_the_old_key_and_can_be_repeated(void) {
  make_key(L"ECDSA_P256", L"half", 0);
  interrupt_an_overwrite();
  CHECK(has_algorithm(L"half", L"ECDSA_P256"));
  NCRYPT_HANDLE key = make_key(L"ECDSA_P521", L"half", NCRYPT_OVERWRITE_KEY_FLAG);
  CHECK(has_pairs("half", 1) && has_algorithm(L"half", L"ECDSA_P521"));
  interrupt_an_overwrite();
  EXPECT(0, delete_key, key, 0);
  CHECK_EQUAL(try_open(L"half"), NTE_BAD_KEYSET);
}

static void ambiguous_name_is_neither_opened_nor_overwritten(void) {
  make_key(L"ECDSA_P256", L"twin", 0);
  make_key(L"ECDSA_P256", L"other", 0);
  change("other", CKA_LABEL, "twin", 4);
  CHECK_EQUAL(try_open(L"twin"), NTE_KEYSET_ENTRY_BAD);
  EXPECT(NTE_KEYSET_ENTRY_BAD, finalize_key, begin_key(L"RSA", L"twin", NCRYPT_OVERWRITE_KEY_FLAG), 0);
}

static DWORD overwrite_and_open(void *name) {
  make_key(L"ECDSA_P256", name, NCRYPT_OVERWRITE_KEY_FLAG);
  for (int i = 0; i < 20; i++) CHECK_EQUAL(try_open(name), 0);
  return 0;
}

static void name_always_has_a_key_while_threads_overwrite_it(void) {
  in_eight_threads(overwrite_and_open, L"raced");
  CHECK(has_pairs("raced", 1));
}

void test_names(void) {
  RUN(key_is_created_listed_opened_and_deleted);
  RUN(invalid_names_are_refused);
  RUN(keys_of_other_types_are_not_listed);
  RUN(used_name_is_refused);
  RUN(overwrite_replaces_the_key_only_when_finalized);
  RUN(refused_overwrite_keeps_only_the_old_key);
  RUN(interrupted_overwrite_keeps_the_old_key_and_can_be_repeated);
  RUN(ambiguous_name_is_neither_opened_nor_overwritten);
  RUN(name_always_has_a_key_while_threads_overwrite_it);
}
