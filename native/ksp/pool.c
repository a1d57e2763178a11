#include "pool.h"

#include "base/config.h"
#include "login.h"

// Sessions stay open, because temporary keys end with the session that generated them.
struct session {
  CK_SESSION_HANDLE handle;
  struct session *next;
};

static SRWLOCK lock;  // protects `idle`
static struct session *idle;

static const struct {
  CK_RV rv;
  SECURITY_STATUS status;
} statuses[] = {
    {CKR_HOST_MEMORY, NTE_NO_MEMORY},
    {CKR_DEVICE_MEMORY, NTE_TOKEN_KEYSET_STORAGE_FULL},
    {CKR_DEVICE_ERROR, NTE_DEVICE_NOT_READY},
    {CKR_TOKEN_NOT_PRESENT, NTE_DEVICE_NOT_READY},
    {CKR_PIN_INCORRECT, NTE_INCORRECT_PASSWORD},
    {CKR_PIN_LEN_RANGE, NTE_INCORRECT_PASSWORD},
    {CKR_PIN_LOCKED, NTE_PERM},
    {CKR_USER_NOT_LOGGED_IN, NTE_PERM},
    {CKR_ACTION_PROHIBITED, NTE_PERM},
    {CKR_KEY_FUNCTION_NOT_PERMITTED, NTE_PERM},
    {CKR_KEY_HANDLE_INVALID, NTE_BAD_KEYSET},
    {CKR_OBJECT_HANDLE_INVALID, NTE_BAD_KEYSET},
    {CKR_MECHANISM_INVALID, NTE_NOT_SUPPORTED},
    {CKR_MECHANISM_PARAM_INVALID, NTE_INVALID_PARAMETER},
    {CKR_DATA_LEN_RANGE, NTE_INVALID_PARAMETER},
    {CKR_DATA_INVALID, NTE_BAD_DATA},
    {CKR_ENCRYPTED_DATA_INVALID, NTE_BAD_DATA},
    {CKR_ENCRYPTED_DATA_LEN_RANGE, NTE_BAD_DATA},
};

static SECURITY_STATUS status_of(CK_RV rv) {
  if (rv == CKR_OK) return ERROR_SUCCESS;
  sr_log(SR_LOG_WARN, "%s: %s", sr_rv_name(rv), sr_last_cause());
  for (size_t i = 0; i < ARRAYSIZE(statuses); i++)
    if (statuses[i].rv == rv) return statuses[i].status;
  return NTE_FAIL;
}

// Uses only the first cluster. On other clusters, the PIN would count as a wrong one.
static CK_RV open_session(CK_SESSION_HANDLE *session) {
  CK_SLOT_ID slots[SR_MAX_CLUSTERS] = {0};
  CK_ULONG count = ARRAYSIZE(slots);
  CK_RV rv = C_GetSlotList(CK_FALSE, slots, &count);
  if (rv == CKR_OK) rv = C_OpenSession(slots[0], CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, session);
  return rv == CKR_OK ? login_ensure(*session) : rv;
}

// Without a login, the HSM does not find private keys, and ends the operations that were begun.
static bool is_about_login(CK_RV rv) {
  return rv == CKR_USER_NOT_LOGGED_IN || rv == CKR_KEY_HANDLE_INVALID || rv == CKR_OBJECT_HANDLE_INVALID ||
         rv == CKR_OPERATION_NOT_INITIALIZED;
}

SECURITY_STATUS pool_run(pool_work *work, void *argument) {
  AcquireSRWLockExclusive(&lock);
  struct session *s = idle;
  if (s != NULL) idle = s->next;
  ReleaseSRWLockExclusive(&lock);
  if (s == NULL && (s = calloc(1, sizeof *s)) == NULL) return NTE_NO_MEMORY;

  CK_RV rv = s->handle == CK_INVALID_HANDLE ? open_session(&s->handle) : CKR_OK;
  if (rv == CKR_OK) rv = work(s->handle, argument);
  if (is_about_login(rv) && (rv = login_ensure(s->handle)) == CKR_OK) rv = work(s->handle, argument);
  SECURITY_STATUS status = status_of(rv);
  if (rv == CKR_SESSION_HANDLE_INVALID) {
    C_CloseSession(s->handle);
    s->handle = CK_INVALID_HANDLE;
  }

  AcquireSRWLockExclusive(&lock);
  s->next = idle;
  idle = s;
  ReleaseSRWLockExclusive(&lock);
  return status;
}
