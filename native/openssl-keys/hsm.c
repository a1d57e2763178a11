#include "hsm.h"

#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "api/preload.h"
#include "errors.h"
#include "base/log.h"
#include "base/text.h"
#include "pool.h"
#include "strongroom_vendor.h"

enum { KEPT_SESSIONS = 64, PIN_SIZE = 257, MAX_PIN_FILE = 1024, CAUSE_SIZE = 256 };

// The lock protects the fields below it, for a few instructions at a time: no function of the core is called under it,
// so that a fork, which takes the core's locks too, may take them in any order.
static struct {
  pthread_once_t once;
  bool ready;
  pthread_mutex_t lock;
  CK_SESSION_HANDLE idle[KEPT_SESSIONS];
  unsigned idle_count;
  char pin[PIN_SIZE];       // kept, since servers clear the environment of their workers
  bool has_given_pin;       // by hsm_require_pin, which the environment does not change
  char accepted[PIN_SIZE];  // the PIN of the last login, here or in the parent process; empty: none
  char refused[PIN_SIZE];   // the last PIN that the HSM has refused; empty: none
  char no_pin[CAUSE_SIZE];  // why `pin` is empty
} hsm = {.once = PTHREAD_ONCE_INIT, .lock = PTHREAD_MUTEX_INITIALIZER, .no_pin = "CLOUDHSM_PIN is not set"};

// One thread logs in for the whole process. It holds this lock meanwhile, so a fork does not wait for the lock.
static struct {
  pthread_mutex_t lock;
  _Atomic unsigned outages;  // logins that have reached no HSM
  char cause[CAUSE_SIZE];    // of the last one
} turn = {.lock = PTHREAD_MUTEX_INITIALIZER};

static void before_fork(void) { pthread_mutex_lock(&hsm.lock); }

static void after_fork_in_parent(void) { pthread_mutex_unlock(&hsm.lock); }

static void after_fork_in_child(void) {
  pthread_mutex_init(&hsm.lock, NULL);
  pthread_mutex_init(&turn.lock, NULL);
  hsm.idle_count = 0;  // the sessions belong to the parent
}

static void prepare(void) {
  hsm.ready = pthread_atfork(before_fork, after_fork_in_parent, after_fork_in_child) == 0;
}

bool hsm_prepare(void) {
  pthread_once(&hsm.once, prepare);
  return hsm.ready;
}

// $CLOUDHSM_PIN, or the older $n3fips_password, contains user:password.
static bool read_pin(char out[PIN_SIZE]) {
  const char *pin = getenv("CLOUDHSM_PIN");
  if (pin == NULL || pin[0] == '\0') pin = getenv("n3fips_password");
  pthread_mutex_lock(&hsm.lock);
  if (!hsm.has_given_pin && pin != NULL && pin[0] != '\0' && strlen(pin) < PIN_SIZE) strcpy(hsm.pin, pin);
  strcpy(out, hsm.pin);
  pthread_mutex_unlock(&hsm.lock);
  return out[0] != '\0';
}

CK_RV hsm_first_slot(CK_SLOT_ID *slot) {
  CK_SLOT_ID slots[16];
  CK_ULONG count = sizeof slots / sizeof slots[0];
  CK_RV rv = C_GetSlotList(CK_TRUE, slots, &count);
  *slot = slots[0];
  return rv;
}

static void remember(char *field, const char *text) {
  pthread_mutex_lock(&hsm.lock);
  strcpy(field, text);
  pthread_mutex_unlock(&hsm.lock);
}

static bool was_refused(const char *pin) {
  pthread_mutex_lock(&hsm.lock);
  bool is_same = strcmp(pin, hsm.refused) == 0;
  pthread_mutex_unlock(&hsm.lock);
  return is_same;
}

// Other processes may try the same PIN. The HSM counts it once, because of this type of user.
static CK_RV try_pin(CK_SESSION_HANDLE session, const char *pin) {
  if (was_refused(pin))
    return sr_refuse(CKR_PIN_INCORRECT,
                     "the HSM has refused this PIN before. It is not tried again. Set the right PIN, and restart the "
                     "program");
  CK_RV rv = C_Login(session, CKU_SR_UNATTENDED_USER, (CK_UTF8CHAR_PTR)pin, strlen(pin));
  if (rv == CKR_OK) remember(hsm.accepted, pin);
  if (rv == CKR_PIN_INCORRECT) remember(hsm.refused, pin);
  if (rv == CKR_DEVICE_ERROR) {
    snprintf(turn.cause, sizeof turn.cause, "%s", sr_last_cause());
    turn.outages++;
  }
  return rv;
}

// If no HSM answers, all waiting threads fail together. Otherwise each would wait for the HSMs in turn.
static CK_RV log_in_with(CK_SESSION_HANDLE session, const char *pin) {
  unsigned outages = turn.outages;
  pthread_mutex_lock(&turn.lock);
  CK_RV rv = turn.outages == outages ? try_pin(session, pin) : sr_refuse(CKR_DEVICE_ERROR, "%s", turn.cause);
  pthread_mutex_unlock(&turn.lock);
  return rv;
}

static CK_RV log_in(CK_SESSION_HANDLE session) {
  char pin[PIN_SIZE];
  CK_RV rv = read_pin(pin) ? log_in_with(session, pin) : sr_refuse(CKR_PIN_INCORRECT, "%s", hsm.no_pin);
  explicit_bzero(pin, sizeof pin);
  return rv;
}

static CK_RV open_session(CK_SESSION_HANDLE *session) {
  CK_SLOT_ID slot;
  CK_RV rv = C_Initialize(NULL);
  if (rv == CKR_OK || rv == CKR_CRYPTOKI_ALREADY_INITIALIZED) rv = hsm_first_slot(&slot);
  return rv == CKR_OK ? C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, session) : rv;
}

static CK_RV take_session(CK_SESSION_HANDLE *session) {
  pthread_mutex_lock(&hsm.lock);
  bool kept = hsm.idle_count > 0;
  if (kept) *session = hsm.idle[--hsm.idle_count];
  pthread_mutex_unlock(&hsm.lock);
  if (kept) return CKR_OK;
  CK_RV rv = open_session(session);
  if (rv != CKR_OK) return rv;
  rv = log_in(*session);
  if (rv == CKR_OK || rv == CKR_USER_ALREADY_LOGGED_IN) return CKR_OK;
  C_CloseSession(*session);
  return rv;
}

static void give_back(CK_SESSION_HANDLE session) {
  pthread_mutex_lock(&hsm.lock);
  bool kept = hsm.idle_count < KEPT_SESSIONS;
  if (kept) hsm.idle[hsm.idle_count++] = session;
  pthread_mutex_unlock(&hsm.lock);
  if (!kept) C_CloseSession(session);
}

// Whether the login may have ended, because of a new password or the cluster's setting login-age. The HSM then does not
// find private keys, and ends the operations that were begun.
static bool is_about_login(CK_RV rv) {
  return rv == CKR_USER_NOT_LOGGED_IN || rv == CKR_KEY_HANDLE_INVALID || rv == CKR_OBJECT_HANDLE_INVALID ||
         rv == CKR_OPERATION_NOT_INITIALIZED;
}

// Also succeeds if another thread was faster.
static CK_RV log_in_again(CK_SESSION_HANDLE session) {
  char cause[CAUSE_SIZE], login_cause[CAUSE_SIZE];
  snprintf(cause, sizeof cause, "%s", sr_last_cause());
  CK_RV rv = log_in(session);
  if (rv == CKR_OK || rv == CKR_USER_ALREADY_LOGGED_IN) return CKR_OK;
  snprintf(login_cause, sizeof login_cause, "%s", sr_last_cause());
  return sr_refuse(rv, "%s. Tried with CLOUDHSM_PIN: %s", cause, login_cause);
}

CK_RV hsm_in_session(hsm_work *done, void *argument) {
  CK_SESSION_HANDLE session;
  CK_RV rv = take_session(&session);
  if (rv != CKR_OK) return rv;
  rv = done(session, argument);
  if (is_about_login(rv) && (rv = log_in_again(session)) == CKR_OK) rv = done(session, argument);
  if (rv == CKR_SESSION_HANDLE_INVALID || rv == CKR_CRYPTOKI_NOT_INITIALIZED) C_CloseSession(session);
  else give_back(session);
  return rv;
}

static bool has_pin(void) {
  char pin[PIN_SIZE];
  bool has = read_pin(pin);
  explicit_bzero(pin, sizeof pin);
  return has;
}

bool hsm_start(void) {
  CK_RV rv = C_Initialize(NULL);
  if (rv != CKR_OK && rv != CKR_CRYPTOKI_ALREADY_INITIALIZED) {
    key_error(CLOUDHSM_R_CONFIGURATION, "%s", sr_last_cause());
    return false;
  }
  if (!has_pin()) sr_log(SR_LOG_WARN, "%s: no key in the HSM can be used: %s", key_user, hsm.no_pin);
  return true;
}

static bool read_pin_file(const char *source, char pin[PIN_SIZE], char cause[CAUSE_SIZE]) {
  const char *path = strncmp(source, "file:", 5) == 0 ? source + 5 : source;
  char error[PATH_MAX + 128] = ": its path is too long";
  size_t size = 0;
  char *text = strlen(path) < PATH_MAX ? sr_text_read(path, MAX_PIN_FILE, &size, error, sizeof error) : NULL;
  if (text == NULL) {
    // Leave out the path. After a mistyped URI, it may contain a password.
    snprintf(cause, CAUSE_SIZE, "the file in pin-source can't be read%.100s", strrchr(error, ':'));
    return false;
  }
  size_t length = strcspn(text, "\r\n");
  bool good = length > 0 && length < PIN_SIZE;
  if (good) snprintf(pin, PIN_SIZE, "%.*s", (int)length, text);
  else snprintf(cause, CAUSE_SIZE, "the first line of the file in pin-source must have 1 to %d bytes", PIN_SIZE - 1);
  sr_text_free(text, size);
  return good;
}

void hsm_preload(const char *pin_source) {
  char pin[PIN_SIZE] = "", cause[CAUSE_SIZE];
  sr_preload();
  if (pin_source != NULL && !read_pin_file(pin_source, pin, cause)) remember(hsm.no_pin, cause);
  pthread_mutex_lock(&hsm.lock);
  if (!hsm.has_given_pin && pin[0] != '\0') strcpy(hsm.pin, pin);
  pthread_mutex_unlock(&hsm.lock);
  read_pin(pin);
  explicit_bzero(pin, sizeof pin);
}

enum likeness { NONE_ACCEPTED, SAME_PIN, SAME_USER, OTHER_USER };

static enum likeness compare_with_accepted(const char *pin) {
  pthread_mutex_lock(&hsm.lock);
  enum likeness likeness = hsm.accepted[0] == '\0'                                  ? NONE_ACCEPTED
                           : strcmp(pin, hsm.accepted) == 0                         ? SAME_PIN
                           : strncmp(pin, hsm.accepted, strcspn(pin, ":") + 1) == 0 ? SAME_USER
                                                                                    : OTHER_USER;
  pthread_mutex_unlock(&hsm.lock);
  return likeness;
}

static bool refuse_other_pin(void) {
  key_error(CLOUDHSM_R_OTHER_PIN,
            "this process has logged in with another PIN, and can have only one login. Use the same PIN for all keys, "
            "or restart the program");
  return false;
}

// Unlike take_session, this does not accept a login that another PIN has made.
static bool prove_pin(const char *pin) {
  CK_SESSION_HANDLE session;
  CK_RV rv = open_session(&session);
  bool is_open = rv == CKR_OK;
  if (is_open) rv = log_in_with(session, pin);
  bool good = rv == CKR_OK || (rv == CKR_USER_ALREADY_LOGGED_IN && compare_with_accepted(pin) == SAME_PIN);
  if (good) {
    give_back(session);
    return true;
  }
  if (rv == CKR_USER_ALREADY_LOGGED_IN || rv == CKR_USER_ANOTHER_ALREADY_LOGGED_IN) refuse_other_pin();
  else key_error(CLOUDHSM_R_HSM_REFUSED, "login: %s: %s", sr_rv_name(rv), sr_last_cause());
  if (is_open) C_CloseSession(session);
  return false;
}

static bool require_usual_pin(void) {
  char pin[PIN_SIZE];
  bool good = !read_pin(pin) || compare_with_accepted(pin) == SAME_PIN || prove_pin(pin);
  explicit_bzero(pin, sizeof pin);
  return good;
}

bool hsm_require_pin(const char *given) {
  if (given == NULL) return require_usual_pin();
  if (given[0] == '\0' || strlen(given) >= PIN_SIZE) {
    key_error(CLOUDHSM_R_NO_PIN, "a PIN must have 1 to %d bytes", PIN_SIZE - 1);
    return false;
  }
  enum likeness likeness = compare_with_accepted(given);
  if (likeness == OTHER_USER) return refuse_other_pin();
  if (likeness != SAME_PIN && !prove_pin(given)) return false;
  pthread_mutex_lock(&hsm.lock);
  strcpy(hsm.pin, given);
  hsm.has_given_pin = true;
  pthread_mutex_unlock(&hsm.lock);
  return true;
}

bool hsm_require_pin_from(const char *pin_source) {
  char pin[PIN_SIZE], cause[CAUSE_SIZE];
  bool is_read = read_pin_file(pin_source, pin, cause);
  if (!is_read) key_error(CLOUDHSM_R_NO_PIN, "%s", cause);
  bool good = is_read && hsm_require_pin(pin);
  explicit_bzero(pin, sizeof pin);
  return good;
}

bool hsm_log_in(void) {
  if (!has_pin()) {
    key_error(CLOUDHSM_R_NO_PIN, "set CLOUDHSM_PIN to user:password (at most %d bytes)", PIN_SIZE - 1);
    return false;
  }
  remember(hsm.refused, "");
  CK_SESSION_HANDLE session;
  CK_RV rv = take_session(&session);
  if (rv == CKR_OK) give_back(session);
  else key_error(CLOUDHSM_R_HSM_REFUSED, "login: %s: %s", sr_rv_name(rv), sr_last_cause());
  return rv == CKR_OK;
}
