// Objects: reading, finding and copying them; certificates.
#include "live.h"

static void An_attribute_that_can_not_be_read_does_not_hide_the_others(void) {
  CK_OBJECT_HANDLE key = make_aes(32, &no);
  CK_BYTE value[32], tiny[1], label[8] = "before", id[4];
  CK_OBJECT_CLASS class = 99;
  CK_ULONG bytes = 0;
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_VALUE, value),    ATTRIBUTE(CKA_CLASS, class),
                      ATTRIBUTE(CKA_MODULUS, value),  ATTRIBUTE(CKA_CHECK_VALUE, tiny),
                      {CKA_LABEL, label, 0},          {CKA_UNIQUE_ID, NULL, 0},
                      ATTRIBUTE(CKA_ID, id),          {0x7777, value, 4},
                      ATTRIBUTE(CKA_VALUE_LEN, bytes)};
  CK_RV rv = f->C_GetAttributeValue(session, key, t, COUNT(t));
  CHECK(rv == CKR_ATTRIBUTE_SENSITIVE || rv == CKR_ATTRIBUTE_TYPE_INVALID || rv == CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(t[0].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(class, CKO_SECRET_KEY);
  CHECK_EQUAL(t[2].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(t[3].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(t[4].ulValueLen, 0);
  CHECK_EQUAL(t[5].ulValueLen, 16);
  CHECK_EQUAL(t[6].ulValueLen, 0);
  CHECK_EQUAL(t[7].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(bytes, 32);
}

static void Objects_are_found_by_their_label(void) {
  CK_MECHANISM generate = {CKM_AES_KEY_GEN, NULL, 0};
  CK_ULONG bytes = 32;
  char label[32];
  snprintf(label, sizeof label, "live-%ld", (long)getpid());
  CK_OBJECT_HANDLE made[5], found[10];
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_VALUE_LEN, bytes), ATTRIBUTE(CKA_TOKEN, yes), {CKA_LABEL, label, strlen(label)}};
  for (int i = 0; i < 5; i++) CHECK_EQUAL(f->C_GenerateKey(session, &generate, t, 3, &made[i]), CKR_OK);
  CK_ULONG count = 0;
  CK_ATTRIBUTE by_label = {CKA_LABEL, label, strlen(label)};
  CHECK_EQUAL(f->C_FindObjectsInit(session, &by_label, 1), CKR_OK);
  CHECK_EQUAL(f->C_FindObjects(session, found, 10, &count), CKR_OK);
  CHECK_EQUAL(count, 5);
  CHECK_EQUAL(f->C_FindObjectsFinal(session), CKR_OK);
  for (int i = 0; i < 5; i++) CHECK_EQUAL(f->C_DestroyObject(session, made[i]), CKR_OK);
  CHECK_EQUAL(f->C_DestroyObject(session, made[0]), CKR_OBJECT_HANDLE_INVALID);
  CHECK_EQUAL(f->C_FindObjectsInit(session, &by_label, 1), CKR_OK);
  CHECK_EQUAL(f->C_FindObjects(session, found, 10, &count), CKR_OK);
  CHECK_EQUAL(count, 0);
  CHECK_EQUAL(f->C_FindObjectsFinal(session), CKR_OK);
}

static void Copy_has_the_same_key_its_own_id_and_the_templates_attributes(void) {
  CK_BYTE first[16], second[16], label[] = "copied", read[16];
  CK_ULONG size = sizeof first, before = 0, after = 0;
  CK_OBJECT_HANDLE key = make_aes(32, &yes), copy = 0;
  CK_ATTRIBUTE t[] = {{CKA_LABEL, label, 6}, ATTRIBUTE(CKA_EXTRACTABLE, no)};
  CHECK_EQUAL(f->C_CopyObject(session, key, t, COUNT(t), &copy), CKR_OK);
  CHECK_EQUAL(read_one(key, CKA_UNIQUE_ID, first, &size), CKR_OK);
  CHECK_EQUAL(read_one(copy, CKA_UNIQUE_ID, second, &size), CKR_OK);
  CHECK(memcmp(first, second, 16) != 0);
  size = sizeof first;
  CHECK_EQUAL(read_one(key, CKA_CHECK_VALUE, first, &size), CKR_OK);
  CHECK_EQUAL(size, 3);
  CHECK_EQUAL(read_one(copy, CKA_CHECK_VALUE, second, &size), CKR_OK);
  CHECK(memcmp(first, second, 3) == 0);
  CHECK_EQUAL(f->C_GetObjectSize(session, copy, &before), CKR_OK);
  CK_ATTRIBUTE longer = {CKA_LABEL, "a longer label than before", 26};
  CHECK_EQUAL(f->C_SetAttributeValue(session, copy, &longer, 1), CKR_OK);
  CHECK_EQUAL(f->C_GetObjectSize(session, copy, &after), CKR_OK);
  CHECK(before > 32 && after == before + 20);
  t[1].pValue = &yes;
  expect_refusal(f->C_SetAttributeValue(session, copy, t + 1, 1), CKR_ATTRIBUTE_READ_ONLY, "CKA_EXTRACTABLE set again");
  size = sizeof read;
  CHECK_EQUAL(read_one(key, CKA_LABEL, read, &size), CKR_OK);
  CHECK_EQUAL(size, 0);  // the label was set only for the copy
  CHECK_EQUAL(f->C_DestroyObject(session, key), CKR_OK);
  size = sizeof second;
  CHECK_EQUAL(read_one(copy, CKA_CHECK_VALUE, second, &size), CKR_OK);
}

static void Certificates_can_be_read_without_a_login_unless_they_are_private(void) {
  CK_OBJECT_CLASS class = CKO_CERTIFICATE;
  CK_CERTIFICATE_TYPE x509 = CKC_X_509;
  CK_BYTE subject[] = {0x30, 0}, value[] = {0x30, 3, 2, 1, 5}, read[16], name[32];
  CK_OBJECT_HANDLE made[2], found[3];
  CK_ULONG count = 0, size = sizeof read;
  int n = snprintf((char *)name, sizeof name, "certificate-%d", (int)getpid());
  CK_ATTRIBUTE label = {CKA_LABEL, name, (CK_ULONG)n};
  for (int i = 0; i < 2; i++) {
    CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_CLASS, class), ATTRIBUTE(CKA_CERTIFICATE_TYPE, x509),
                        ATTRIBUTE(CKA_TOKEN, yes),   ATTRIBUTE(CKA_SUBJECT, subject),
                        ATTRIBUTE(CKA_VALUE, value), label,
                        ATTRIBUTE(CKA_PRIVATE, yes)};
    CHECK_EQUAL(f->C_CreateObject(session, t, i == 0 ? COUNT(t) - 1 : COUNT(t), &made[i]), CKR_OK);
  }
  for (int logged_in = 1; logged_in >= 0; logged_in--) {
    CHECK_EQUAL(f->C_FindObjectsInit(session, &label, 1), CKR_OK);
    CHECK_EQUAL(f->C_FindObjects(session, found, 3, &count), CKR_OK);
    CHECK_EQUAL(f->C_FindObjectsFinal(session), CKR_OK);
    CHECK_EQUAL(count, logged_in ? 2 : 1);
    if (logged_in) CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  }
  CHECK_EQUAL(found[0], made[0]);
  CHECK_EQUAL(read_one(made[0], CKA_VALUE, read, &size), CKR_OK);
  CHECK(size == sizeof value && memcmp(read, value, size) == 0);
  expect_refusal(read_one(made[1], CKA_VALUE, read, &size), CKR_OBJECT_HANDLE_INVALID,
                 "a private certificate without a login");
  CHECK_EQUAL(login(session, CKU_USER, pin), CKR_OK);
  for (int i = 0; i < 2; i++) CHECK_EQUAL(f->C_DestroyObject(session, made[i]), CKR_OK);
}

void test_objects(void) {
  RUN(An_attribute_that_can_not_be_read_does_not_hide_the_others);
  RUN(Objects_are_found_by_their_label);
  RUN(Copy_has_the_same_key_its_own_id_and_the_templates_attributes);
  RUN(Certificates_can_be_read_without_a_login_unless_they_are_private);
}
