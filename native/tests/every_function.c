#include "every_function.h"

#include "application.h"
#include "check.h"
#include "base/log.h"

#define ROW(name, parameters) {#name, (any_function)(void (*)(void))name, #parameters},
const struct function functions[] = {PKCS11_FUNCTIONS_2_40(ROW) PKCS11_FUNCTIONS_3_0(ROW) PKCS11_FUNCTIONS_3_2(ROW)};
const size_t function_count = sizeof functions / sizeof functions[0];

const struct function *named(const char *prefix, const char *suffix) {
  char name[64];
  snprintf(name, sizeof name, "%s%s", prefix, suffix);
  for (size_t i = 0; i < function_count; i++)
    if (strcmp(functions[i].name, name) == 0) return &functions[i];
  CHECK(!"there is a function of this name");
  return &functions[0];
}

bool takes(const struct function *f, const char *type) {
  return strncmp(f->parameters + 1, type, strlen(type)) == 0;  // after the parenthesis
}

static const struct {
  const char *start;
  CK_MECHANISM_TYPE mechanism;
  const char *continued_by;  // names between spaces
} kinds[KINDS] = {
    {"C_EncryptInit", CKM_AES_CBC_PAD, " C_Encrypt C_EncryptUpdate C_EncryptFinal "},
    {"C_DecryptInit", CKM_AES_CBC_PAD, " C_Decrypt C_DecryptUpdate C_DecryptFinal "},
    {"C_DigestInit", CKM_SHA256, " C_Digest C_DigestUpdate C_DigestKey C_DigestFinal "},
    {"C_SignInit", CKM_ECDSA_SHA256, " C_Sign C_SignUpdate C_SignFinal "},
    {"C_VerifyInit", CKM_ECDSA_SHA256, " C_Verify C_VerifyUpdate C_VerifyFinal "},
    {"C_MessageEncryptInit", CKM_AES_GCM,
     " C_EncryptMessage C_EncryptMessageBegin C_EncryptMessageNext C_MessageEncryptFinal "},
    {"C_MessageDecryptInit", CKM_AES_GCM,
     " C_DecryptMessage C_DecryptMessageBegin C_DecryptMessageNext C_MessageDecryptFinal "},
    {"C_MessageSignInit", CKM_ECDSA_SHA256, " C_SignMessage C_SignMessageBegin C_SignMessageNext C_MessageSignFinal "},
    {"C_MessageVerifyInit", CKM_ECDSA_SHA256,
     " C_VerifyMessage C_VerifyMessageBegin C_VerifyMessageNext C_MessageVerifyFinal "},
    {"C_VerifySignatureInit", CKM_ECDSA_SHA256, " C_VerifySignature C_VerifySignatureUpdate C_VerifySignatureFinal "},
};

// The functions that continue other operations, or two at once.
static const char others[] =
    " C_SignRecover C_VerifyRecover C_FindObjects C_FindObjectsFinal C_DigestEncryptUpdate C_DecryptDigestUpdate "
    "C_SignEncryptUpdate C_DecryptVerifyUpdate ";

static bool is_among(const char *name, const char *names) {
  char with_spaces[64];
  snprintf(with_spaces, sizeof with_spaces, " %s ", name);
  return strstr(names, with_spaces) != NULL;
}

bool continues_kind(size_t kind, const char *name) { return is_among(name, kinds[kind].continued_by); }

bool continues_operation(const char *name) {
  for (size_t kind = 0; kind < KINDS; kind++)
    if (continues_kind(kind, name)) return true;
  return is_among(name, others);
}

const struct function *start_of_kind(size_t kind, CK_SESSION_HANDLE session, uintptr_t p[PARAMETERS]) {
  static CK_BYTE iv[16], signature[64];
  static CK_MECHANISM mechanism;
  bool cbc = kinds[kind].mechanism == CKM_AES_CBC_PAD;
  mechanism = (CK_MECHANISM){kinds[kind].mechanism, cbc ? iv : NULL, cbc ? sizeof iv : 0};
  const uintptr_t start[PARAMETERS] = {session, (uintptr_t)&mechanism, 1, (uintptr_t)signature, sizeof signature};
  memcpy(p, start, sizeof start);
  return named(kinds[kind].start, "");
}

void fill(const struct function *f, uintptr_t p[PARAMETERS], CK_BYTE buffers[PARAMETERS][64], uintptr_t first) {
  char text[1024];
  snprintf(text, sizeof text, "%s", f->parameters);
  int n = 0;
  for (char *rest = text, *one; n < PARAMETERS && (one = strtok_r(rest, ",", &rest)) != NULL; n++) {
    memset(buffers[n], 0, 64);
    bool length = strstr(one, "CK_ULONG_PTR") != NULL, pointer = strstr(one, "_PTR") != NULL;
    if (length) memcpy(buffers[n], &(CK_ULONG){16}, sizeof(CK_ULONG));
    p[n] = n == 0 ? first : pointer ? (uintptr_t)buffers[n] : 16;
  }
}

// The last line of the log contains the function, and the cause after a colon. Before C_Initialize has read the path of
// the log, there is no log.
static bool is_in_log(const struct function *f) {
  char path[128], tail[1025] = "", name[64], cause[512];
  snprintf(path, sizeof path, "%s/log", hsm.directory);
  FILE *file = fopen(path, "r");
  if (file == NULL) return true;
  if (fseek(file, -1024, SEEK_END) != 0) rewind(file);
  size_t size = fread(tail, 1, sizeof tail - 1, file);
  fclose(file);
  if (size > 0) tail[size - 1] = '\0';  // the end of the last line
  const char *before = strrchr(tail, '\n'), *line = before != NULL ? before : tail;
  snprintf(name, sizeof name, "%s: ", f->name);
  snprintf(cause, sizeof cause, ": %s", sr_last_cause());
  return strstr(line, name) != NULL && strstr(line, cause) != NULL;
}

CK_RV call(const struct function *f, const uintptr_t p[PARAMETERS]) {
  sr_refuse(CKR_NO_EVENT, "-");  // replaces the cause of the previous refusal
  CK_RV rv = f->call(p[0], p[1], p[2], p[3], p[4], p[5], p[6], p[7], p[8], p[9]);
  if (rv == CKR_OK) return rv;
  if (strlen(sr_last_cause()) < 8) {
    fprintf(stderr, "    %s: 0x%lx has no cause in words\n", f->name, rv);
    CHECK(!"a refusal without a cause");
  }
  if (!is_in_log(f)) {
    fprintf(stderr, "    %s: its cause is not in the log: %s\n", f->name, sr_last_cause());
    CHECK(!"a cause that is not logged");
  }
  return rv;
}

void expect(const struct function *f, CK_RV rv, CK_RV expected, const char *when) {
  if (rv == expected) return;
  fprintf(stderr, "    %s: 0x%lx, not 0x%lx, %s\n", f->name, rv, expected, when);
  CHECK(rv == expected);
}
