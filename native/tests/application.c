#include "application.h"

#include "check.h"

CK_MECHANISM ecdsa = {CKM_ECDSA, NULL, 0}, ecdsa_sha256 = {CKM_ECDSA_SHA256, NULL, 0}, sha256 = {CKM_SHA256, NULL, 0},
             generate_aes = {CKM_AES_KEY_GEN, NULL, 0};

struct mock_hsm hsm;

void start_hsm(void) {
  mock_start(&hsm, 1);
  setenv("STRONGROOM_PKCS11_CONFIG", hsm.config, 1);
}

void initialize(void) {
  mock_reset(&hsm);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
}

CK_SESSION_HANDLE open_session(void) {
  CK_SESSION_HANDLE session = 0;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &session), CKR_OK);
  return session;
}

CK_SESSION_HANDLE open_and_log_in(void) {
  CK_SESSION_HANDLE session = open_session();
  CHECK_EQUAL(C_Login(session, CKU_USER, (CK_UTF8CHAR_PTR) "user:password", 13), CKR_OK);
  return session;
}

void finalize(void) { CHECK_EQUAL(C_Finalize(NULL), CKR_OK); }

CK_RV sign_data(CK_SESSION_HANDLE session, CK_OBJECT_HANDLE key, const void *data, CK_ULONG size, CK_BYTE *signature) {
  CK_ULONG length = 64;
  CK_RV rv = C_SignInit(session, &ecdsa, key);
  return rv != CKR_OK ? rv : C_Sign(session, (CK_BYTE_PTR)data, size, signature, &length);
}

CK_RV sign(CK_SESSION_HANDLE session, CK_OBJECT_HANDLE key) {
  CK_BYTE signature[64];
  return sign_data(session, key, "x", 1, signature);
}

bool is_logged(const char *first, const char *second) {
  char path[128], line[2048];
  bool found = false;
  snprintf(path, sizeof path, "%s/log", hsm.directory);
  FILE *log = fopen(path, "r");
  while (!found && log != NULL && fgets(line, sizeof line, log) != NULL)
    found = strstr(line, first) != NULL && strstr(line, second) != NULL;
  if (log != NULL) fclose(log);
  return found;
}
