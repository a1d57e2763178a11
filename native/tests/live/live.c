#include "live.h"

#include <dlfcn.h>

CK_FUNCTION_LIST *f;
CK_FUNCTION_LIST_3_2 *f32;
SR_FUNCTION_LIST *vendor;
CK_SESSION_HANDLE session;
const char *pin, *admin_pin;
CK_BBOOL yes = CK_TRUE, no = CK_FALSE;
const CK_BYTE p256[] = {0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07};
const CK_BYTE p384[] = {0x06, 0x05, 0x2B, 0x81, 0x04, 0x00, 0x22};

CK_OBJECT_HANDLE make_aes(CK_ULONG bytes, CK_BBOOL *extractable) {
  CK_MECHANISM generate = {CKM_AES_KEY_GEN, NULL, 0};
  CK_ATTRIBUTE t[] = {
      ATTRIBUTE(CKA_VALUE_LEN, bytes), ATTRIBUTE(CKA_TOKEN, no),          ATTRIBUTE(CKA_PRIVATE, yes),
      ATTRIBUTE(CKA_ENCRYPT, yes),     ATTRIBUTE(CKA_DECRYPT, yes),       ATTRIBUTE(CKA_WRAP, yes),
      ATTRIBUTE(CKA_UNWRAP, yes),      {CKA_EXTRACTABLE, extractable, 1}, ATTRIBUTE(CKA_SENSITIVE, yes)};
  CK_OBJECT_HANDLE key = 0;
  CHECK_EQUAL(f->C_GenerateKey(session, &generate, t, COUNT(t), &key), CKR_OK);
  return key;
}

void make_ec(const CK_BYTE *curve, CK_ULONG size, CK_OBJECT_HANDLE *public_key, CK_OBJECT_HANDLE *private_key) {
  CK_MECHANISM generate = {CKM_EC_KEY_PAIR_GEN, NULL, 0};
  CK_ATTRIBUTE p[] = {{CKA_EC_PARAMS, (void *)curve, size}, ATTRIBUTE(CKA_TOKEN, no), ATTRIBUTE(CKA_VERIFY, yes)};
  CK_ATTRIBUTE s[] = {ATTRIBUTE(CKA_TOKEN, no), ATTRIBUTE(CKA_PRIVATE, yes), ATTRIBUTE(CKA_SIGN, yes),
                      ATTRIBUTE(CKA_SENSITIVE, yes), ATTRIBUTE(CKA_EXTRACTABLE, no)};
  CHECK_EQUAL(f->C_GenerateKeyPair(session, &generate, p, COUNT(p), s, COUNT(s), public_key, private_key), CKR_OK);
}

void make_rsa(CK_OBJECT_HANDLE *public_key, CK_OBJECT_HANDLE *private_key) {
  CK_MECHANISM generate = {CKM_RSA_PKCS_KEY_PAIR_GEN, NULL, 0};
  CK_ULONG bits = 2048;
  CK_BYTE exponent[] = {1, 0, 1};
  CK_ATTRIBUTE p[] = {ATTRIBUTE(CKA_MODULUS_BITS, bits), ATTRIBUTE(CKA_PUBLIC_EXPONENT, exponent),
                      ATTRIBUTE(CKA_TOKEN, no), ATTRIBUTE(CKA_VERIFY, yes)};
  CK_ATTRIBUTE s[] = {ATTRIBUTE(CKA_TOKEN, no), ATTRIBUTE(CKA_PRIVATE, yes), ATTRIBUTE(CKA_SIGN, yes),
                      ATTRIBUTE(CKA_SENSITIVE, yes)};
  CHECK_EQUAL(f->C_GenerateKeyPair(session, &generate, p, COUNT(p), s, COUNT(s), public_key, private_key), CKR_OK);
}

CK_OBJECT_HANDLE generate_aes(const CK_ATTRIBUTE *more, CK_ULONG count, CK_RV expected) {
  CK_MECHANISM generate = {CKM_AES_KEY_GEN, NULL, 0};
  CK_ULONG bytes = 32;
  CK_ATTRIBUTE t[12] = {ATTRIBUTE(CKA_VALUE_LEN, bytes)};
  CK_OBJECT_HANDLE key = 0;
  memcpy(t + 1, more, count * sizeof *more);
  CHECK_EQUAL(f->C_GenerateKey(session, &generate, t, count + 1, &key), expected);
  return key;
}

CK_RV read_one(CK_OBJECT_HANDLE object, CK_ATTRIBUTE_TYPE type, void *value, CK_ULONG *size) {
  CK_ATTRIBUTE a = {type, value, *size};
  CK_RV rv = f->C_GetAttributeValue(session, object, &a, 1);
  *size = a.ulValueLen;
  return rv;
}

CK_RV login(CK_SESSION_HANDLE h, CK_USER_TYPE type, const char *who) {
  return f->C_Login(h, type, (CK_UTF8CHAR_PTR)who, strlen(who));
}

CK_ULONG state_of(CK_SESSION_HANDLE h) {
  CK_SESSION_INFO info = {.state = 99};
  CHECK_EQUAL(f->C_GetSessionInfo(h, &info), CKR_OK);
  return info.state;
}

void expect_refusal(CK_RV rv, CK_RV expected, const char *what) {
  CK_UTF8CHAR cause[256];
  CK_ULONG size = sizeof cause;
  if (rv != expected) fprintf(stderr, "    %s: 0x%lx, not 0x%lx\n", what, rv, expected);
  CHECK(rv == expected);
  CHECK_EQUAL(vendor->SR_LastCause(cause, &size), CKR_OK);
  if (size < 8) fprintf(stderr, "    %s: no cause in words\n", what);
  CHECK(size >= 8);
}

static bool load(const char *path) {
  CK_RV (*get_list)(CK_FUNCTION_LIST_PTR_PTR);
  CK_RV (*get_interface)(CK_UTF8CHAR_PTR, CK_VERSION_PTR, CK_INTERFACE_PTR_PTR, CK_FLAGS);
  CK_INTERFACE_PTR interface;
  void *handle = dlopen(path, RTLD_NOW | RTLD_LOCAL);
  if (handle == NULL) return false;
  *(void **)&get_list = dlsym(handle, "C_GetFunctionList");
  *(void **)&get_interface = dlsym(handle, "C_GetInterface");
  if (get_list == NULL || get_interface == NULL || get_list(&f) != CKR_OK) return false;
  if (get_interface((CK_UTF8CHAR_PTR)SR_VENDOR_INTERFACE, NULL, &interface, 0) != CKR_OK) return false;
  vendor = interface->pFunctionList;
  if (get_interface(NULL, &(CK_VERSION){3, 2}, &interface, 0) != CKR_OK) return false;
  f32 = interface->pFunctionList;
  return true;
}

int main(void) {
  const char *path = getenv("STRONGROOM_PKCS11_MODULE");
  pin = getenv("STRONGROOM_PIN");
  admin_pin = getenv("STRONGROOM_ADMIN_PIN");
  if (path == NULL || pin == NULL || admin_pin == NULL) {
    fprintf(stderr,
            "source DIR/env first: STRONGROOM_PKCS11_MODULE and STRONGROOM_PIN are needed, and\n"
            "STRONGROOM_ADMIN_PIN, after the quickstart \"admin:$(cat DIR/customer/admin.password)\"\n");
    return 2;
  }
  if (!load(path)) {
    fprintf(stderr, "%s can't be loaded, or is not Strongroom's PKCS#11 library\n", path);
    return 2;
  }
  CHECK_EQUAL(f->C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(f->C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, pin), CKR_OK);
  if (atomic_load(&check_failed_here) != 0) return 1;
  test_sessions();
  test_signing();
  test_encryption();
  test_digests();
  test_keys();
  test_wrapping();
  test_messages();
  test_returning_ivs();
  test_objects();
  test_users();
  test_without_login();
  test_refusals();
  CHECK_EQUAL(f->C_Finalize(NULL), CKR_OK);
  return CHECK_END();
}
