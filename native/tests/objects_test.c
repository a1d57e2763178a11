// Objects: attributes, searches and refused key generation.
#include "application.h"
#include "check.h"

static void An_attribute_that_can_not_be_read_does_not_hide_the_others(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_BYTE label[5], small[2];
  CK_BBOOL yes = 0;
  CK_ATTRIBUTE inner = {0, &yes, 1};
  CK_ATTRIBUTE t[] = {
      {CKA_VALUE, NULL, 0}, {CKA_LABEL, label, 5}, {CKA_MODULUS, NULL, 0}, {CKA_WRAP_TEMPLATE, &inner, sizeof inner}};
  CK_RV rv = C_GetAttributeValue(h, 1, t, 4);
  CHECK(rv == CKR_ATTRIBUTE_SENSITIVE || rv == CKR_ATTRIBUTE_TYPE_INVALID);
  CHECK_EQUAL(t[0].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(t[1].ulValueLen, 5);
  CHECK(memcmp(label, "label", 5) == 0);
  CHECK_EQUAL(t[2].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(t[3].ulValueLen, sizeof inner);
  CHECK_EQUAL(inner.type, CKA_EXTRACTABLE);
  CHECK_EQUAL(yes, 1);
  CK_ATTRIBUTE u[] = {{CKA_LABEL, small, 2}, {CKA_LABEL, NULL, 0}};
  CHECK_EQUAL(C_GetAttributeValue(h, 1, u, 2), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(u[0].ulValueLen, CK_UNAVAILABLE_INFORMATION);
  CHECK_EQUAL(u[1].ulValueLen, 5);
  finalize();
}

static void A_search_continues_over_several_pages(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_OBJECT_HANDLE found[7], expected = 1;
  CK_ULONG count = 0;
  CHECK_EQUAL(C_FindObjects(h, found, 7, &count), CKR_OPERATION_NOT_INITIALIZED);
  CHECK_EQUAL(C_FindObjectsInit(h, NULL, 1), CKR_ARGUMENTS_BAD);
  CHECK_EQUAL(C_FindObjectsInit(h, NULL, 0), CKR_OK);
  CHECK_EQUAL(C_FindObjectsInit(h, NULL, 0), CKR_OPERATION_ACTIVE);
  // AWS's samples check in this way whether there is one object or several. The objects must still be fetched
  // afterwards.
  CHECK_EQUAL(C_FindObjects(h, NULL, 2, &count), CKR_OK);
  CHECK_EQUAL(count, 2);
  do {
    CHECK_EQUAL(C_FindObjects(h, found, 7, &count), CKR_OK);
    for (CK_ULONG i = 0; i < count; i++) CHECK_EQUAL(found[i], expected++);
  } while (count > 0);
  CHECK_EQUAL(expected, MOCK_FOUND + 1);
  CHECK_EQUAL(C_FindObjectsFinal(h), CKR_OK);
  CHECK_EQUAL(C_FindObjectsFinal(h), CKR_OPERATION_NOT_INITIALIZED);
  finalize();
}

// Go's crypto11 first tries to generate HMAC keys with nShield's mechanism. It uses the standard's only after this
// return value.
static void Another_vendors_HMAC_key_generation_is_refused_so_that_programs_try_the_standards(void) {
  CK_MECHANISM nshield = {0xDE436997, NULL, 0};  // CKM_NC_SHA256_HMAC_KEY_GEN
  CK_KEY_TYPE hmac = CKK_SHA256_HMAC, aes = CKK_AES;
  CK_ATTRIBUTE type = {CKA_KEY_TYPE, &hmac, sizeof hmac};
  CK_OBJECT_HANDLE key;
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CHECK_EQUAL(C_GenerateKey(h, &nshield, &type, 1, &key), CKR_TEMPLATE_INCONSISTENT);
  type.pValue = &aes;
  CHECK_EQUAL(C_GenerateKey(h, &nshield, &type, 1, &key), CKR_MECHANISM_INVALID);
  CHECK_EQUAL(C_GenerateKey(h, &nshield, NULL, 0, &key), CKR_MECHANISM_INVALID);
  nshield.mechanism = 0x7FFF;  // not a vendor-defined number
  type.pValue = &hmac;
  CHECK_EQUAL(C_GenerateKey(h, &nshield, &type, 1, &key), CKR_MECHANISM_INVALID);
  finalize();
}

int main(void) {
  mock_retry_seconds = 50;  // under valgrind on a busy machine a handshake takes many seconds
  start_hsm();
  RUN(An_attribute_that_can_not_be_read_does_not_hide_the_others);
  RUN(A_search_continues_over_several_pages);
  RUN(Another_vendors_HMAC_key_generation_is_refused_so_that_programs_try_the_standards);
  mock_stop(&hsm);
  return CHECK_END();
}
