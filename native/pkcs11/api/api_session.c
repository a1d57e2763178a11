// Sessions and logins (PKCS#11 3.2, section 5.6).
#include <string.h>

#include "api/instance.h"
#include "api/return_values.h"
#include "base/log.h"
#include "base/system.h"
#include "cluster/exchange.h"
#include "cluster/pool.h"
#include "cluster/upkeep.h"
#include "strongroom_vendor.h"

static void end_login(struct sr_cluster *cluster) {
  struct sr_call call;
  sr_close_all_sessions_reply reply;
  sr_cluster_drop_ticket(cluster);
  CK_RV rv = sr_exchange_close_all_sessions(SR_NO_SESSION(cluster), &call, &(sr_close_all_sessions_request){0}, &reply);
  sr_call_end(&call);
  if (rv != CKR_OK) sr_cluster_reconnect_home(cluster, true);
  atomic_fetch_add(&cluster->login_count, 1);
  sr_pool_sweep(cluster);
}

// Closing the slot's last session ends the login (section 5.6.7). The library must tell the HSM explicitly to end the
// login, because after a restart the HSM knows only the sessions that were used since. While this function checks
// whether the session is the last one, no other thread can open one. If the HSM can't be told, the session is closed
// here anyway, and the HSM learns of it before the next call.
static void close_in_hsm(const struct sr_caller *closed, bool may_be_last) {
  struct sr_cluster *cluster = closed->cluster;
  bool last = false;
  if (may_be_last) {
    pthread_rwlock_wrlock(&cluster->opening);
    last = atomic_load(&cluster->sessions) == 0;
    if (last) end_login(cluster);
    pthread_rwlock_unlock(&cluster->opening);
  }
  if (!last && sr_pool_defer_close(closed)) return;
  if (!last) {
    struct sr_call call;
    sr_close_session_request request = {.session = closed->session};
    sr_close_session_reply reply;
    if (sr_exchange_close_session(SR_NO_SESSION(cluster), &call, &request, &reply) != CKR_OK)
      sr_pool_close_later(cluster, closed->session);
    sr_call_end(&call);
  }
  sr_verdicts_drop_session_objects(&cluster->verdicts);
}

// Returns true if the instance has no other session, including those that are being opened.
static bool forget(struct sr_instance *instance, struct sr_session *s) {
  struct sr_cluster *cluster = s->cluster;
  if (s->read_write) atomic_fetch_sub(&cluster->rw_sessions, 1);
  sr_session_end(&instance->sessions, s);
  return atomic_fetch_sub(&cluster->sessions, 1) == 1;
}

// If the home would certainly accept the session, it learns of it with the session's first request.
static CK_RV open_in_hsm(struct sr_session *s) {
  enum { HSM_SESSIONS = 4096 };  // SessionLimits.SessionsPerInstance
  if (s->cluster->has_deferred_open && s->cluster->sessions > HSM_SESSIONS)
    return sr_refuse(CKR_SESSION_COUNT, "a process has at most %d sessions in one slot", HSM_SESSIONS);
  if (sr_pool_may_defer_open(s->cluster)) {
    s->cluster->has_deferred_open = true;
    return CKR_OK;
  }
  struct sr_call call;
  sr_open_session_request request = {.session = s->id};
  sr_open_session_reply reply;
  struct sr_caller opener = {.cluster = s->cluster};
  CK_RV rv = sr_exchange_open_session(&opener, &call, &request, &reply);
  s->caller.told = opener.told;
  sr_call_end(&call);
  return rv == CKR_DEVICE_ERROR ? sr_refuse_as(CKR_TOKEN_NOT_PRESENT) : rv;
}

static CK_RV open_session(struct sr_cluster *cluster, bool read_write, CK_SESSION_HANDLE_PTR handle) {
  struct sr_instance *instance = sr_instance_of(cluster);
  pthread_rwlock_rdlock(&cluster->opening);
  struct sr_session *s = sr_session_new(&instance->sessions, cluster, read_write);
  if (s == NULL) {
    pthread_rwlock_unlock(&cluster->opening);
    return sr_refuse(CKR_SESSION_COUNT, "a process has at most %d sessions", SR_MAX_SESSIONS);
  }
  atomic_fetch_add(&cluster->sessions, 1);
  if (read_write) atomic_fetch_add(&cluster->rw_sessions, 1);
  CK_RV rv = open_in_hsm(s);
  struct sr_caller caller = s->caller;
  bool alone = false;
  if (rv == CKR_OK) {
    *handle = sr_session_handle(s);
    pthread_mutex_unlock(&s->lock);
  } else {
    alone = forget(instance, s);
  }
  pthread_rwlock_unlock(&cluster->opening);
  // The last open session may have been closed while this one was being opened. That did not end the login. This
  // session could not be opened, so end the login now.
  if (alone && atomic_load(&cluster->renew_at) != 0) close_in_hsm(&caller, true);
  return rv;
}

// The application's callback is accepted but never called, because this library has no events to report.
CK_RV C_OpenSession(CK_SLOT_ID slotID, CK_FLAGS flags, CK_VOID_PTR pApplication, CK_NOTIFY Notify,
                    CK_SESSION_HANDLE_PTR phSession) {
  (void)pApplication, (void)Notify;
  sr_log_function(__func__);
  struct sr_instance *instance = sr_instance_enter();
  if (instance == NULL) return sr_not_initialized();
  struct sr_cluster *cluster = sr_instance_cluster(instance, slotID);
  CK_RV rv;
  if (cluster == NULL) rv = sr_refuse(CKR_SLOT_ID_INVALID, "there is no slot 0x%lx", slotID);
  else if (phSession == NULL) rv = sr_refuse(CKR_ARGUMENTS_BAD, "phSession is NULL");
  else if (!(flags & CKF_SERIAL_SESSION))
    rv = sr_refuse(CKR_SESSION_PARALLEL_NOT_SUPPORTED, "CKF_SERIAL_SESSION is not set");
  else if (flags & CKF_ASYNC_SESSION)
    rv = sr_refuse(CKR_SESSION_ASYNC_NOT_SUPPORTED, "asynchronous sessions are not supported");
  else rv = open_session(cluster, (flags & CKF_RW_SESSION) != 0, phSession);
  sr_instance_leave();
  return sr_answer(rv);
}

CK_RV C_CloseSession(CK_SESSION_HANDLE hSession) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  struct sr_caller caller = s->caller;
  close_in_hsm(&caller, forget(sr_instance_of(s->cluster), s));
  sr_instance_leave();
  return CKR_OK;
}

CK_RV C_CloseAllSessions(CK_SLOT_ID slotID) {
  sr_log_function(__func__);
  struct sr_instance *instance = sr_instance_enter();
  if (instance == NULL) return sr_not_initialized();
  struct sr_cluster *cluster = sr_instance_cluster(instance, slotID);
  if (cluster == NULL) {
    sr_instance_leave();
    return sr_refuse(CKR_SLOT_ID_INVALID, "there is no slot 0x%lx", slotID);
  }
  pthread_rwlock_wrlock(&cluster->opening);
  bool any = false;
  for (unsigned i = 0; i < SR_MAX_SESSIONS && atomic_load(&instance->sessions.places[i]) != NULL; i++) {
    struct sr_session *s = sr_session_at(&instance->sessions, i, cluster);
    if (s == NULL) continue;
    forget(instance, s);
    any = true;
  }
  if (any) end_login(cluster);
  pthread_rwlock_unlock(&cluster->opening);
  sr_verdicts_drop_session_objects(&cluster->verdicts);
  sr_instance_leave();
  return CKR_OK;
}

CK_RV C_GetSessionInfo(CK_SESSION_HANDLE hSession, CK_SESSION_INFO_PTR pInfo) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (pInfo == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "pInfo is NULL"));
  struct sr_call call;
  sr_get_session_info_request request = {.session = s->id};
  sr_get_session_info_reply reply;
  rv = sr_exchange_get_session_info(&s->caller, &call, &request, &reply);
  if (rv == CKR_OK)
    *pInfo = (CK_SESSION_INFO){.slotID = sr_slot_of(s->cluster),
                               .state = reply.state,
                               .flags = CKF_SERIAL_SESSION | (s->read_write ? CKF_RW_SESSION : 0)};
  sr_call_end(&call);
  return sr_leave_session(s, rv);
}

static void begin_login(struct sr_cluster *cluster, CK_USER_TYPE type, const sr_bytes *ticket, uint64_t lifetime) {
  cluster->is_user = type != CKU_SO;
  sr_cluster_keep_ticket(cluster, SR_NEW_LOGIN, ticket, lifetime);
}

// An HSM that has not kept its reply to a login answers the repetition with "already logged in". Then only the ticket
// is missing.
static CK_RV login(struct sr_session *s, CK_USER_TYPE type, const uint8_t *pin, size_t size) {
  struct sr_cluster *cluster = s->cluster;
  if (type == CKU_SO && cluster->has_deferred_open && cluster->sessions > cluster->rw_sessions &&
      cluster->renew_at == 0)
    return sr_refuse(CKR_SESSION_READ_ONLY_EXISTS, "an admin can't log in while read-only sessions are open");
  struct sr_call call;
  sr_login_request request = {.user_type = type, .pin = {pin, size, true}};
  sr_login_reply reply;
  uint64_t home = sr_cluster_home(cluster);
  CK_RV rv = sr_exchange_login(&s->caller, &call, &request, &reply);
  bool again = rv == CKR_USER_ALREADY_LOGGED_IN && call.was_lost && !sr_cluster_is_logged_in(cluster);
  if (rv == CKR_OK) {
    begin_login(cluster, type, &reply.ticket, reply.lifetime);
    // If another HSM became home during the call, it may not know of the login yet.
    if (home != sr_cluster_home(cluster)) sr_cluster_reconnect_home(cluster, false);
    sr_pool_move_locally(cluster);
  }
  sr_call_end(&call);
  if (!again) return rv;
  sr_renew_ticket_request renewal = {0};
  sr_renew_ticket_reply renewed;
  rv = sr_exchange_renew_ticket(SR_NO_SESSION(cluster), &call, &renewal, &renewed);
  if (rv == CKR_OK) begin_login(cluster, type, &renewed.ticket, renewed.lifetime);
  sr_call_end(&call);
  return rv;
}

// CKU_CONTEXT_SPECIFIC confirms the operation that was started last in this session. If there is none, it confirms the
// next call that has no Init function, such as C_UnwrapKey.
static CK_RV confirm(struct sr_session *s, const uint8_t *pin, size_t size) {
  const struct sr_operation *o = &s->operations[s->last_use];
  struct sr_call call;
  sr_login_for_use_request request = {.session = s->id, .pin = {pin, size, true}};
  if (o->phase != SR_IDLE) {
    request.use = s->last_use;
    request.key = o->key;
  } else {
    sr_session_bind(s);
  }
  sr_login_for_use_reply reply;
  CK_RV rv = sr_exchange_login_for_use(&s->caller, &call, &request, &reply);
  sr_call_end(&call);
  return rv;
}

static CK_RV login_as(struct sr_session *s, CK_USER_TYPE type, const uint8_t *pin, size_t size) {
  if (type == CKU_CONTEXT_SPECIFIC) return confirm(s, pin, size);
  return login(s, type == CKU_SR_UNATTENDED_USER ? SR_USER_TYPE_UNATTENDED_USER : type, pin, size);
}

static bool is_unknown(CK_USER_TYPE type) { return type > CKU_CONTEXT_SPECIFIC && type != CKU_SR_UNATTENDED_USER; }

static const char pin_lengths[] = "a PIN must have 1 to 256 bytes";

static bool is_bad_pin_length(CK_ULONG size) { return size == 0 || size > 256; }

CK_RV C_Login(CK_SESSION_HANDLE hSession, CK_USER_TYPE userType, CK_UTF8CHAR_PTR pPin, CK_ULONG ulPinLen) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (is_unknown(userType)) rv = sr_refuse(CKR_USER_TYPE_INVALID, "unknown user type %lu", userType);
  else if (pPin == NULL) rv = sr_refuse(CKR_ARGUMENTS_BAD, "pPin is NULL, but a PIN is the only way to log in");
  else if (is_bad_pin_length(ulPinLen)) rv = sr_refuse(CKR_PIN_LEN_RANGE, pin_lengths);
  else rv = login_as(s, userType, pPin, ulPinLen);
  return sr_leave_session(s, rv);
}

// PKCS#11 3.0: the user name is separate from the password. The HSM accepts only the form "user:password".
CK_RV C_LoginUser(CK_SESSION_HANDLE hSession, CK_USER_TYPE userType, CK_UTF8CHAR_PTR pPin, CK_ULONG ulPinLen,
                  CK_UTF8CHAR_PTR pUsername, CK_ULONG ulUsernameLen) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  uint8_t pin[256];
  if (is_unknown(userType)) rv = sr_refuse(CKR_USER_TYPE_INVALID, "unknown user type %lu", userType);
  else if (pPin == NULL || pUsername == NULL) rv = sr_refuse(CKR_ARGUMENTS_BAD, "pPin or pUsername is NULL");
  else if (ulUsernameLen > 31 || ulPinLen == 0 || ulPinLen > sizeof pin - 32)
    rv = sr_refuse(CKR_PIN_LEN_RANGE, "a user name must have at most 31 bytes, and a password 1 to 224 bytes");
  if (rv != CKR_OK) return sr_leave_session(s, rv);
  memcpy(pin, pUsername, ulUsernameLen);
  pin[ulUsernameLen] = ':';
  memcpy(pin + ulUsernameLen + 1, pPin, ulPinLen);
  rv = login_as(s, userType, pin, ulUsernameLen + 1 + ulPinLen);
  sr_wipe(pin, sizeof pin);
  return sr_leave_session(s, rv);
}

// The HSM finds no login if the reply to an earlier attempt was lost, or if only the ticket had kept the login.
static CK_RV logout(struct sr_cluster *cluster) {
  uint64_t connections = cluster->connection_count, home = sr_cluster_home(cluster);
  bool had_login = sr_cluster_drop_ticket(cluster);
  struct sr_call call;
  sr_logout_reply reply;
  CK_RV rv = sr_exchange_logout(SR_NO_SESSION(cluster), &call, &(sr_logout_request){0}, &reply);
  bool has_reconnected = connections != cluster->connection_count || home != sr_cluster_home(cluster);
  if (rv == CKR_USER_NOT_LOGGED_IN && had_login && (call.attempts > 1 || has_reconnected)) rv = CKR_OK;
  sr_call_end(&call);
  atomic_fetch_add(&cluster->login_count, 1);
  sr_pool_sweep(cluster);
  return rv;
}

CK_RV C_Logout(CK_SESSION_HANDLE hSession) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  return sr_leave_session(s, logout(s->cluster));
}

CK_RV C_SetPIN(CK_SESSION_HANDLE hSession, CK_UTF8CHAR_PTR pOldPin, CK_ULONG ulOldLen, CK_UTF8CHAR_PTR pNewPin,
               CK_ULONG ulNewLen) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (pOldPin == NULL || pNewPin == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "a PIN is NULL"));
  if (is_bad_pin_length(ulOldLen) || is_bad_pin_length(ulNewLen))
    return sr_leave_session(s, sr_refuse(CKR_PIN_LEN_RANGE, pin_lengths));
  struct sr_call call;
  sr_set_pin_request request = {
      .session = s->id, .old_pin = {pOldPin, ulOldLen, true}, .new_pin = {pNewPin, ulNewLen, true}};
  sr_set_pin_reply reply;
  rv = sr_exchange_set_pin(&s->caller, &call, &request, &reply);
  sr_call_end(&call);
  if (rv == CKR_OK) {
    // The change has ended the login at the other HSMs.
    sr_cluster_outdate_ticket(s->cluster);
    sr_cluster_renew_ticket(s->cluster);
    sr_cluster_reset_others(s->cluster);
  }
  return sr_leave_session(s, rv);
}

// Another HSM does not recognise a repeated InitPin, and can refuse it because the first attempt has succeeded.
static CK_RV explain_refused_change(const struct sr_call *call, CK_RV rv) {
  if (rv == CKR_OK || !call->was_lost || call->outcome != SR_ANSWERED) return rv;
  return sr_refuse(CKR_DEVICE_ERROR,
                   "the PIN may have been changed: the reply was lost, and the repetition was refused: %s",
                   call->cause);
}

// For a logged-in admin, who is the token's security officer. With "user:password", this creates the crypto user, or
// sets an existing user's password and unlocks the user (docs/reference/pkcs11.md).
CK_RV C_InitPIN(CK_SESSION_HANDLE hSession, CK_UTF8CHAR_PTR pPin, CK_ULONG ulPinLen) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (pPin == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "pPin is NULL"));
  if (is_bad_pin_length(ulPinLen)) return sr_leave_session(s, sr_refuse(CKR_PIN_LEN_RANGE, pin_lengths));
  struct sr_call call;
  sr_init_pin_request request = {.session = s->id, .pin = {pPin, ulPinLen, true}};
  sr_init_pin_reply reply;
  rv = sr_exchange_init_pin(&s->caller, &call, &request, &reply);
  rv = explain_refused_change(&call, rv);
  sr_call_end(&call);
  return sr_leave_session(s, rv);
}

// PKCS#11 3.0: ends the active operations that the flags select. A message-based operation has the same place as the
// normal one of its kind.
CK_RV C_SessionCancel(CK_SESSION_HANDLE hSession, CK_FLAGS flags) {
  static const struct {
    CK_FLAGS flag;
    uint64_t use;
  } uses[] = {{CKF_ENCRYPT | CKF_MESSAGE_ENCRYPT, SR_USE_ENCRYPT},
              {CKF_DECRYPT | CKF_MESSAGE_DECRYPT, SR_USE_DECRYPT},
              {CKF_SIGN | CKF_MESSAGE_SIGN, SR_USE_SIGN},
              {CKF_VERIFY | CKF_MESSAGE_VERIFY, SR_USE_VERIFY},
              {CKF_DIGEST, SR_USE_DIGEST},
              {CKF_SIGN_RECOVER, SR_USE_SIGN_RECOVER},
              {CKF_VERIFY_RECOVER, SR_USE_VERIFY_RECOVER}};
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  for (size_t i = 0; i < sizeof uses / sizeof uses[0]; i++)
    if (flags & uses[i].flag) sr_operation_cancel(s, uses[i].use);
  if (flags & CKF_FIND_OBJECTS) sr_find_end(&s->find);
  return sr_leave_session(s, CKR_OK);
}
