// Tests failing connections, an unavailable HSM, forks and cancelled threads.
#include <pthread.h>
#include <time.h>
#include <unistd.h>

#include "application.h"
#include "base/log.h"
#include "base/protocol.g.h"
#include "check.h"
#include "session/operation.h"
#include "transport/tls.h"

// The library sends the request again on a new connection, where it logs in with its ticket.
static void Calls_succeed_despite_each_fault_of_the_connection(void) {
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  for (int fault = MOCK_CLOSE; fault < MOCK_FAULTS; fault++) {
    uint64_t connections = atomic_load(&hsm.control->connections),
             tickets = atomic_load(&hsm.control->attached_with_ticket);
    atomic_store(&hsm.control->fault_function, SR_FUNCTION_PERFORM);
    atomic_store(&hsm.control->fault, fault);
    CHECK_EQUAL(sign(h, 1), CKR_OK);
    CHECK_EQUAL(sign(h, 1), CKR_OK);
    CHECK_EQUAL(atomic_load(&hsm.control->connections), connections + 1);
    CHECK_EQUAL(atomic_load(&hsm.control->attached_with_ticket), tickets + 1);
  }
  CHECK_EQUAL(atomic_load(&hsm.control->logins), 1);
  finalize();
}

static void Repeated_creation_makes_one_key(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CK_OBJECT_HANDLE key = 0;
  uint64_t before = atomic_load(&hsm.control->creations);
  atomic_store(&hsm.control->fault_function, SR_FUNCTION_GENERATE_KEY);
  atomic_store(&hsm.control->fault, MOCK_LATE_CLOSE);
  CHECK_EQUAL(C_GenerateKey(h, &generate_aes, NULL, 0, &key), CKR_OK);
  CHECK(key != 0);
  CHECK_EQUAL(atomic_load(&hsm.control->creations), before + 1);
  finalize();
}

static void Multi_part_operation_survives_the_end_of_its_connection(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  static CK_BYTE data[SR_STREAM_PART + 1];
  CK_ULONG length = 64;
  CK_BYTE out[64];
  CHECK_EQUAL(C_SignInit(h, &ecdsa_sha256, 1), CKR_OK);
  CHECK_EQUAL(C_SignUpdate(h, data, sizeof data), CKR_OK);
  atomic_store(&hsm.control->fault_function, SR_FUNCTION_FINISH);
  atomic_store(&hsm.control->fault, MOCK_CLOSE);
  CHECK_EQUAL(C_SignFinal(h, out, &length), CKR_OK);
  finalize();
}

static void HSM_that_is_too_old_is_named_as_the_cause(void) {
  mock_reset(&hsm);
  hsm.control->is_too_old = 1;
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(C_GetTokenInfo(slot, &(CK_TOKEN_INFO){0}), CKR_TOKEN_NOT_PRESENT);
  CHECK(strstr(sr_last_cause(), "the HSM is too old for this client. Upgrade it") != NULL);
  finalize();
}

static void *log_out(void *session) {
  CHECK_EQUAL(C_Logout(*(CK_SESSION_HANDLE *)session), CKR_OK);
  return NULL;
}

// The pending logout keeps the only link busy, so the other call opens a second one.
static void No_ticket_is_presented_while_the_logout_is_pending(void) {
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in(), other = open_session();
  uint64_t logouts = hsm.control->counts[SR_FUNCTION_LOGOUT], tickets = hsm.control->attached_with_ticket;
  hsm.control->withheld_function = SR_FUNCTION_LOGOUT;
  pthread_t thread;
  pthread_create(&thread, NULL, log_out, &h);
  while (hsm.control->counts[SR_FUNCTION_LOGOUT] == logouts) usleep(1000);
  CHECK_EQUAL(C_GetSessionInfo(other, &(CK_SESSION_INFO){0}), CKR_OK);
  CHECK_EQUAL(hsm.control->attached_with_ticket, tickets);
  hsm.control->withheld_function = 0;
  pthread_join(thread, NULL);
  finalize();
}

static void Both_sides_renew_their_TLS_keys(void) {
  uint64_t usual = sr_tls_records_per_key, updates = hsm.control->key_updates;
  initialize();
  CK_SESSION_HANDLE h = open_session();
  uint64_t attached = hsm.control->counts[SR_FUNCTION_ATTACH];
  sr_tls_records_per_key = 10;
  for (int i = 0; i < 30; i++) CHECK_EQUAL(sign(h, 1), CKR_OK);
  sr_tls_records_per_key = usual;
  CHECK(hsm.control->key_updates >= updates + 5);
  CHECK_EQUAL(hsm.control->counts[SR_FUNCTION_ATTACH], attached);
  finalize();
}

static double seconds(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static void *serve_again_soon(void *unused) {
  (void)unused;
  usleep(700000);
  atomic_store(&hsm.control->refuse, 0);
  return NULL;
}

static void Calls_wait_for_an_HSM_that_returns_and_fail_when_it_does_not(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  pthread_t helper;
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  atomic_store(&hsm.control->refuse, 1);
  atomic_store(&hsm.control->fault_function, SR_FUNCTION_PERFORM);
  atomic_store(&hsm.control->fault, MOCK_CLOSE);
  pthread_create(&helper, NULL, serve_again_soon, NULL);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  pthread_join(helper, NULL);
  atomic_store(&hsm.control->refuse, 1);
  atomic_store(&hsm.control->fault, MOCK_CLOSE);
  double begun = seconds();
  CHECK_EQUAL(sign(h, 1), CKR_DEVICE_ERROR);
  CHECK(seconds() - begun > 3 && seconds() - begun < 60);
  // The HSM has been unavailable for long, so the library tries only once. On a busy machine, the mock may count the
  // last attempts of the previous call late, so this waits until its count no longer changes.
  uint64_t tries;
  do {
    tries = atomic_load(&hsm.control->connections);
    usleep(500 * 1000);
  } while (tries != atomic_load(&hsm.control->connections));
  CHECK_EQUAL(sign(h, 1), CKR_DEVICE_ERROR);
  CHECK(atomic_load(&hsm.control->connections) - tries <= 2);
  atomic_store(&hsm.control->refuse, 0);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  finalize();
}

static void Token_is_not_present_until_the_HSM_was_reached_once(void) {
  mock_reset(&hsm);
  atomic_store(&hsm.control->refuse, 1);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CK_SESSION_HANDLE h = 0;
  CK_TOKEN_INFO info;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_TOKEN_NOT_PRESENT);
  CHECK_EQUAL(C_GetTokenInfo(slot, &info), CKR_TOKEN_NOT_PRESENT);
  atomic_store(&hsm.control->refuse, 0);
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_OK);
  finalize();
}

#ifdef CAN_FORK
static void Forked_child_initialises_again_without_disturbing_its_parent(void) {
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  uint64_t connections = atomic_load(&hsm.control->connections);
  pid_t child = fork();
  if (child == 0) {
    alarm(120);  // handshakes take seconds under valgrind on a busy machine
    int bad = 0;
    bad += sign(h, 1) != CKR_CRYPTOKI_NOT_INITIALIZED;
    unsetenv("STRONGROOM_PKCS11_CONFIG");  // nginx does this for its workers
    bad += C_Initialize(NULL) != CKR_OK;
    CK_SESSION_HANDLE own;
    bad += C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &own) != CKR_OK;
    bad += sign(own, 1) != CKR_OK;
    pid_t grandchild = fork();
    if (grandchild == 0) {
      bad = C_Initialize(NULL) != CKR_OK || C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &own) != CKR_OK;
      _exit(bad);
    }
    int status = 1;
    waitpid(grandchild, &status, 0);
    bad += status != 0;
    bad += sign(own, 1) != CKR_OK;
    _exit(bad);
  }
  int status = 1;
  waitpid(child, &status, 0);
  CHECK_EQUAL(status, 0);
  uint64_t after_child = atomic_load(&hsm.control->connections);
  CHECK(after_child > connections);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->connections), after_child);  // the parent's connection is still open
  finalize();
}
#endif

static void *sign_until_cancelled(void *argument) {
  CK_SESSION_HANDLE h = *(CK_SESSION_HANDLE *)argument;
  for (;;) {
    sign(h, 1);
    pthread_testcancel();
  }
  return NULL;
}

// A thread that is cancelled during a call ends only after the call has returned, so it holds no lock.
static void Cancelled_thread_leaves_nothing_locked(void) {
  initialize();
  for (int i = 0; i < 50; i++) {
    CK_SESSION_HANDLE h = open_session();
    pthread_t thread;
    pthread_create(&thread, NULL, sign_until_cancelled, &h);
    usleep(2000);
    pthread_cancel(thread);
    pthread_join(thread, NULL);
    CHECK_EQUAL(sign(h, 1), CKR_OK);
    CHECK_EQUAL(C_CloseSession(h), CKR_OK);
  }
  finalize();
}

int main(void) {
  mock_retry_seconds = 50;  // under valgrind on a busy machine a handshake takes many seconds
  start_hsm();
  RUN(Calls_succeed_despite_each_fault_of_the_connection);
  RUN(Repeated_creation_makes_one_key);
  RUN(No_ticket_is_presented_while_the_logout_is_pending);
  RUN(Both_sides_renew_their_TLS_keys);
  RUN(Multi_part_operation_survives_the_end_of_its_connection);
  RUN(HSM_that_is_too_old_is_named_as_the_cause);
  RUN(Token_is_not_present_until_the_HSM_was_reached_once);
#ifdef CAN_FORK
  RUN(Forked_child_initialises_again_without_disturbing_its_parent);
#endif
  RUN(Cancelled_thread_leaves_nothing_locked);
  mock_stop(&hsm);
  mock_retry_seconds = 10;  // for so long the next test waits
  start_hsm();
  RUN_IN_REAL_TIME(Calls_wait_for_an_HSM_that_returns_and_fail_when_it_does_not);
  mock_stop(&hsm);
  return CHECK_END();
}
