#include "login.h"

#include <stdio.h>

#include "credentials.h"
#include "base/pbkdf2.h"
#include "provider.h"
#include "strongroom_vendor.h"
#include "turn.h"

enum { REFUSALS = 16, HASH_SIZE = 32, HASH_ROUNDS = 1000 };

struct refusals {
  BYTE hashes[REFUSALS][HASH_SIZE];  // the newest is first
};

static SRWLOCK lock;             // held during a login; protects `unsaved`
static struct refusals unsaved;  // for accounts that can't use the Credential Manager

// Returns the number of characters. 0 or more than MAX_PIN: there is no usable PIN.
static size_t read_wide_pin(WCHAR pin[MAX_PIN + 1]) {
  CREDENTIALW *c;
  if (!CredReadW(CREDENTIAL_PIN, CRED_TYPE_GENERIC, 0, &c))
    return GetEnvironmentVariableW(L"CLOUDHSM_PIN", pin, MAX_PIN + 1);
  size_t user = c->UserName != NULL ? wcslen(c->UserName) : 0;
  bool good = user > 0 && user < MAX_PIN &&
              input_text(c->CredentialBlob, c->CredentialBlobSize, pin + user + 1, MAX_PIN - user);
  if (good) {
    wmemcpy(pin, c->UserName, user);
    pin[user] = L':';
  }
  SecureZeroMemory(c->CredentialBlob, c->CredentialBlobSize);
  CredFree(c);
  return good ? wcslen(pin) : 0;
}

static int read_pin(char pin[MAX_PIN]) {
  WCHAR wide[MAX_PIN + 1];
  size_t length = read_wide_pin(wide);
  int size = length > MAX_PIN
                 ? 0
                 : WideCharToMultiByte(CP_UTF8, WC_ERR_INVALID_CHARS, wide, (int)length, pin, MAX_PIN, NULL, NULL);
  SecureZeroMemory(wide, sizeof wide);
  return size;
}

static struct refusals load_refusals(void) {
  struct refusals saved = {0};
  CREDENTIALW *c;
  if (!CredReadW(CREDENTIAL_REFUSED, CRED_TYPE_GENERIC, 0, &c)) return saved;
  if (c->CredentialBlobSize == sizeof saved) memcpy(&saved, c->CredentialBlob, sizeof saved);
  CredFree(c);
  return saved;
}

static bool save_refusals(struct refusals *refusals) {
  CREDENTIALW c = {.Type = CRED_TYPE_GENERIC,
                   .TargetName = CREDENTIAL_REFUSED,
                   .UserName = KSP_NAME,
                   .CredentialBlob = (BYTE *)refusals,
                   .CredentialBlobSize = sizeof *refusals,
                   .Persist = CRED_PERSIST_LOCAL_MACHINE};
  return CredWriteW(&c, 0);
}

static bool contains(const struct refusals *refusals, const BYTE *hash) {
  for (int i = 0; i < REFUSALS; i++)
    if (memcmp(refusals->hashes[i], hash, HASH_SIZE) == 0) return true;
  return false;
}

static void add(struct refusals *refusals, const BYTE *hash) {
  memmove(refusals->hashes + 1, refusals->hashes, sizeof *refusals - HASH_SIZE);
  memcpy(refusals->hashes, hash, HASH_SIZE);
}

// The salt is the slot's description, which contains the cluster's id. A PIN can be right for another cluster.
static CK_RV hash_pin(CK_SESSION_HANDLE session, const char *pin, int size, BYTE *hash) {
  CK_SESSION_INFO info;
  CK_SLOT_INFO slot;
  CK_RV rv = C_GetSessionInfo(session, &info);
  if (rv == CKR_OK) rv = C_GetSlotInfo(info.slotID, &slot);
  if (rv != CKR_OK) return rv;
  return sr_pbkdf2(pin, size, slot.slotDescription, sizeof slot.slotDescription, HASH_ROUNDS, hash, HASH_SIZE)
             ? CKR_OK
             : CKR_HOST_MEMORY;
}

static CK_RV try_once(CK_SESSION_HANDLE session, char *pin, int size, const BYTE *hash) {
  struct refusals saved = load_refusals();
  if (contains(&saved, hash) || contains(&unsaved, hash))
    return sr_refuse(CKR_PIN_INCORRECT,
                     "the HSM has refused this PIN before. It is not tried again, because five wrong attempts lock the "
                     "user. Run set_cloudhsm_credentials.exe with the right password");
  CK_RV rv = C_Login(session, CKU_SR_UNATTENDED_USER, (CK_UTF8CHAR_PTR)pin, size);
  if (rv == CKR_PIN_INCORRECT) {
    add(&saved, hash);
    if (!save_refusals(&saved)) add(&unsaved, hash);
  }
  return rv == CKR_USER_ALREADY_LOGGED_IN ? CKR_OK : rv;
}

static CK_RV log_in(CK_SESSION_HANDLE session) {
  char pin[MAX_PIN];
  BYTE hash[HASH_SIZE];
  int size = read_pin(pin);
  CK_RV rv = size > 0 ? hash_pin(session, pin, size, hash)
                      : sr_refuse(CKR_PIN_INCORRECT,
                                  "this Windows account has no valid PIN. Run set_cloudhsm_credentials.exe, or set "
                                  "CLOUDHSM_PIN to user:password");
  if (rv == CKR_OK) {
    HANDLE turn = turn_take(L"login");
    rv = try_once(session, pin, size, hash);
    turn_end(turn);
  }
  SecureZeroMemory(pin, sizeof pin);
  SecureZeroMemory(hash, sizeof hash);
  return rv;
}

struct attempt {
  CK_SESSION_HANDLE session;
  CK_RV rv;
  char cause[256];
};

static DWORD WINAPI run_attempt(void *argument) {
  struct attempt *attempt = argument;
  attempt->rv = log_in(attempt->session);
  snprintf(attempt->cause, sizeof attempt->cause, "%s", sr_last_cause());
  return 0;
}

// The login belongs to the whole process, so it must not use the credentials of a user whom this thread impersonates.
// A new thread has the process's token. The caller's token is never changed, because restoring it could fail.
static CK_RV log_in_as_process(CK_SESSION_HANDLE session) {
  HANDLE token;
  if (OpenThreadToken(GetCurrentThread(), TOKEN_QUERY, TRUE, &token))
    CloseHandle(token);
  else if (GetLastError() == ERROR_NO_TOKEN)
    return log_in(session);
  struct attempt attempt = {.session = session};
  HANDLE thread = CreateThread(NULL, 0, run_attempt, &attempt, 0, NULL);
  if (thread == NULL) return sr_refuse(CKR_HOST_MEMORY, "the thread for the login can't be started");
  WaitForSingleObject(thread, INFINITE);
  CloseHandle(thread);
  return attempt.rv == CKR_OK ? CKR_OK : sr_refuse(attempt.rv, "%s", attempt.cause);
}

CK_RV login_check(CK_SESSION_HANDLE session) {
  CK_SESSION_INFO info;
  CK_RV rv = C_GetSessionInfo(session, &info);
  return rv == CKR_OK && info.state != CKS_RW_USER_FUNCTIONS ? CKR_USER_NOT_LOGGED_IN : rv;
}

CK_RV login_ensure(CK_SESSION_HANDLE session) {
  AcquireSRWLockExclusive(&lock);
  CK_RV rv = login_check(session);
  if (rv == CKR_USER_NOT_LOGGED_IN) rv = log_in_as_process(session);
  ReleaseSRWLockExclusive(&lock);
  return rv;
}
