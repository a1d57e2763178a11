// The HSM is unavailable at C_Initialize, fails during calls, returns later, or gets a new address. The library must
// return the standard's codes, log the cause, and recover without a restart of the application.
#include <pthread.h>
#include <unistd.h>

#include "application.h"
#include "check.h"
#include "base/protocol.g.h"

// The signature makes the library open the session in the HSM.
static CK_SESSION_HANDLE log_in_and_sign(void) {
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  return h;
}

// From now on the mock replies to nothing: the next signature loses its connection, and new connections are closed.
static void go_down(void) {
  atomic_store(&hsm.control->refuse, 1);
  atomic_store(&hsm.control->fault_function, SR_FUNCTION_PERFORM);
  atomic_store(&hsm.control->fault, MOCK_CLOSE);
}

static char *read_file(const char *path) {
  static char text[1 << 20];
  FILE *file = fopen(path, "r");
  size_t size = file != NULL ? fread(text, 1, sizeof text - 1, file) : 0;
  if (file != NULL) fclose(file);
  text[size] = '\0';
  return text;
}

// Writes a new file and gives it the old name, as many editors do.
static void replace_in_config(const char *old, const char *new) {
  char path[160];
  snprintf(path, sizeof path, "%s.new", hsm.config);
  char *text = read_file(hsm.config), *at = strstr(text, old);
  CHECK(at != NULL);
  FILE *file = fopen(path, "w");
  if (at == NULL || file == NULL) return;
  fprintf(file, "%.*s%s%s", (int)(at - text), text, new, at + strlen(old));
  fclose(file);
  CHECK_EQUAL(rename(path, hsm.config), 0);
}

static void write_port(int from, int to) {
  char old[16], new[16];
  snprintf(old, sizeof old, ":%d}", from);
  snprintf(new, sizeof new, ":%d}", to);
  replace_in_config(old, new);
}

static void Unreachable_token_is_not_present_and_the_log_has_the_reason(void) {
  mock_reset(&hsm);
  write_port(hsm.port, 1);  // no process listens on port 1
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CK_SESSION_HANDLE h;
  CK_TOKEN_INFO token;
  CK_SLOT_INFO info;
  CK_MECHANISM_TYPE list[64];
  CK_MECHANISM_INFO mechanism;
  CK_ULONG count = 0;
  CHECK_EQUAL(C_GetSlotList(CK_TRUE, NULL, &count), CKR_OK);
  CHECK_EQUAL(count, 1);
  CHECK_EQUAL(C_GetSlotInfo(slot, &info), CKR_OK);
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_TOKEN_NOT_PRESENT);
  CHECK_EQUAL(C_GetTokenInfo(slot, &token), CKR_TOKEN_NOT_PRESENT);
  count = 64;
  CHECK_EQUAL(C_GetMechanismList(slot, list, &count), CKR_TOKEN_NOT_PRESENT);
  CHECK_EQUAL(C_GetMechanismInfo(slot, CKM_ECDSA, &mechanism), CKR_TOKEN_NOT_PRESENT);
  CHECK(is_logged("C_OpenSession: CKR_TOKEN_NOT_PRESENT", "127.0.0.1 port 1: Connection refused"));
  CHECK(is_logged("C_GetTokenInfo: CKR_TOKEN_NOT_PRESENT", "127.0.0.1 port 1: Connection refused"));
  CHECK(is_logged("C_GetMechanismInfo: CKR_TOKEN_NOT_PRESENT", "127.0.0.1 port 1: Connection refused"));
  write_port(1, hsm.port);
  usleep(1100000);  // the library checks the file once a second, not for every call
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_OK);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  finalize();
}

static void Session_gets_device_errors_while_its_HSM_is_away_and_works_when_it_returns(void) {
  initialize();
  CK_SESSION_HANDLE h = log_in_and_sign(), other;
  CK_SESSION_INFO info;
  CK_BYTE bytes[32];
  CK_ULONG length = 32;
  CK_OBJECT_HANDLE key;
  CK_ATTRIBUTE label = {CKA_LABEL, bytes, sizeof bytes};
  uint64_t logins = atomic_load(&hsm.control->logins);
  CHECK_EQUAL(C_DigestInit(h, &sha256), CKR_OK);
  go_down();
  CHECK_EQUAL(sign(h, 1), CKR_DEVICE_ERROR);
  CHECK(is_logged("C_Sign: CKR_DEVICE_ERROR", "no HSM answers"));
  CHECK(is_logged("warn", "no HSM of the cluster can be reached"));
  CHECK_EQUAL(C_Sign(h, bytes, 1, bytes, &length), CKR_OPERATION_NOT_INITIALIZED);  // an error ends the operation
  CHECK_EQUAL(C_Digest(h, bytes, 32, bytes, &length), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_GetSessionInfo(h, &info), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_GenerateRandom(h, bytes, 32), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_GenerateKey(h, &generate_aes, NULL, 0, &key), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_GetAttributeValue(h, 1, &label, 1), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_FindObjectsInit(h, NULL, 0), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_FindObjects(h, &key, 1, &length), CKR_OPERATION_NOT_INITIALIZED);
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &other), CKR_TOKEN_NOT_PRESENT);
  atomic_store(&hsm.control->refuse, 0);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK(is_logged("info", "the cluster is reachable again"));
  CHECK_EQUAL(C_GetSessionInfo(h, &info), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->logins), logins);  // the ticket was sufficient
  finalize();
}

// The mock closes the connection instead of replying, and the library sends the request again on a new one.
static void sign_on_new_connection(CK_SESSION_HANDLE h) {
  atomic_store(&hsm.control->fault_function, SR_FUNCTION_PERFORM);
  atomic_store(&hsm.control->fault, MOCK_CLOSE);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
}

static void Ended_login_is_logged_with_its_cause(void) {
  initialize();
  CK_SESSION_HANDLE h = log_in_and_sign();
  atomic_store(&hsm.control->forget_ticket, 1);
  sign_on_new_connection(h);
  CHECK(is_logged("warn", "logged out by the HSM: the user was deleted"));
  // The library keeps the refused ticket and presents it on each new connection, so that the HSM can report the cause
  // again.
  atomic_store(&hsm.control->forget_ticket, 0);
  uint64_t shown = atomic_load(&hsm.control->attached_with_ticket);
  sign_on_new_connection(h);
  CHECK_EQUAL(atomic_load(&hsm.control->attached_with_ticket), shown + 1);
  finalize();
}

// The HSM does not accept a ticket from before the change. Without a new ticket, the login would end with the
// connection.
static void Changed_PIN_renews_the_ticket_immediately(void) {
  initialize();
  CK_SESSION_HANDLE h = log_in_and_sign();
  uint64_t renewals = atomic_load(&hsm.control->counts[SR_FUNCTION_RENEW_TICKET]);
  CHECK_EQUAL(C_SetPIN(h, (CK_UTF8CHAR_PTR) "password", 8, (CK_UTF8CHAR_PTR) "password-2", 10), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_RENEW_TICKET]), renewals + 1);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_RENEW_TICKET]), renewals + 1);
  CHECK_EQUAL(C_Logout(h), CKR_OK);
  CHECK_EQUAL(C_SetPIN(h, (CK_UTF8CHAR_PTR) "password", 8, (CK_UTF8CHAR_PTR) "password-2", 10), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->counts[SR_FUNCTION_RENEW_TICKET]), renewals + 1);
  finalize();
}

static void Closing_and_finalising_work_while_the_HSM_is_unavailable(void) {
  initialize();
  CK_SESSION_HANDLE a = log_in_and_sign(), b = 0;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &b), CKR_OK);
  go_down();
  CHECK_EQUAL(sign(a, 1), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_CloseSession(a), CKR_OK);
  CHECK_EQUAL(C_CloseAllSessions(slot), CKR_OK);
  CHECK_EQUAL(C_CloseSession(b), CKR_SESSION_HANDLE_INVALID);
  finalize();
}

static void HSM_learns_of_endings_that_it_has_missed_before_the_next_call(void) {
  initialize();
  CK_SESSION_HANDLE first = log_in_and_sign(), second = open_session();
  hsm.control->makes_session_keys = 1;
  CHECK_EQUAL(C_GenerateKey(second, &generate_aes, NULL, 0, &(CK_OBJECT_HANDLE){0}), CKR_OK);
  go_down();
  CHECK_EQUAL(sign(first, 1), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_CloseSession(second), CKR_OK);
  hsm.control->refuse = 0;
  CHECK_EQUAL(sign(first, 1), CKR_OK);
  CHECK_EQUAL(hsm.control->open_sessions, 1);
  go_down();
  CHECK_EQUAL(sign(first, 1), CKR_DEVICE_ERROR);
  CHECK_EQUAL(C_CloseSession(first), CKR_OK);
  uint64_t ends = hsm.control->counts[SR_FUNCTION_CLOSE_ALL_SESSIONS];
  hsm.control->refuse = 0;
  open_session();
  CHECK_EQUAL(hsm.control->counts[SR_FUNCTION_CLOSE_ALL_SESSIONS], ends + 1);
  finalize();
}

static void Operation_in_parts_survives_a_firewall_that_forgets_its_idle_connection(void) {
  CK_BYTE iv[16] = {1}, data[16] = {0}, out[32];
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(C_EncryptInit(h, &(CK_MECHANISM){CKM_AES_CBC_PAD, iv, sizeof iv}, 1), CKR_OK);
  CHECK_EQUAL(C_EncryptUpdate(h, data, sizeof data, out, &(CK_ULONG){sizeof out}), CKR_OK);
  hsm.control->forgotten = hsm.control->connections;
  usleep(2100000);
  CHECK_EQUAL(C_EncryptFinal(h, out, &(CK_ULONG){sizeof out}), CKR_OK);
  finalize();
}

static _Atomic int failed, over;

static void *sign_until_over(void *unused) {
  (void)unused;
  CK_SESSION_HANDLE h;
  if (C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h) != CKR_OK) atomic_fetch_add(&failed, 1);
  while (!atomic_load(&over)) atomic_fetch_add(&failed, sign(h, 1) != CKR_OK);
  return NULL;
}

// While threads sign, the HSM changes its address. 0.3 seconds later the configuration contains the new one. No call
// may fail.
static void HSM_with_a_new_address_is_found_in_the_configuration_while_calls_wait(void) {
  initialize();
  log_in_and_sign();
  pthread_t threads[8];
  atomic_store(&failed, 0);
  atomic_store(&over, 0);
  for (int i = 0; i < 8; i++) pthread_create(&threads[i], NULL, sign_until_over, NULL);
  int from = hsm.port, to = hsm.other_port;
  for (int move = 0; move < 2; move++) {
    usleep(50000);
    atomic_store(&hsm.control->moved_from, move + 1);
    atomic_store(&hsm.control->drop_all, 1);
    usleep(300000);
    write_port(from, to);
    uint64_t signatures = atomic_load(&hsm.control->counts[SR_FUNCTION_PERFORM]);
    atomic_store(&hsm.control->drop_all, 0);
    while (atomic_load(&hsm.control->counts[SR_FUNCTION_PERFORM]) < signatures + 50 && atomic_load(&failed) == 0)
      usleep(1000);
    from = hsm.other_port;
    to = hsm.port;
  }
  atomic_store(&over, 1);
  for (int i = 0; i < 8; i++) pthread_join(threads[i], NULL);
  CHECK_EQUAL(atomic_load(&failed), 0);
  CHECK(is_logged("info", "the HSMs in the configuration have changed"));
  finalize();
}

// The configuration contains both addresses of the mock, as if they were two HSMs. The HSM whose state is older than
// the client has seen refuses, and the library uses the other one.
static void HSM_without_the_newest_changes_is_left_for_another_one(void) {
  mock_reset(&hsm);
  char one[16], both[80];
  snprintf(one, sizeof one, ":%d}", hsm.port);
  snprintf(both, sizeof both, ":%d},{\"address\":\"127.0.0.1\",\"port\":%d}", hsm.port, hsm.other_port);
  replace_in_config(one, both);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CK_SESSION_HANDLE h = log_in_and_sign();
  uint64_t before = hsm.control->counts[SR_FUNCTION_PERFORM];
  for (int behind = 1; behind <= 3; behind++) {
    atomic_store(&hsm.control->behind_at, behind % 2 + 1);
    CHECK_EQUAL(sign(h, 1), CKR_OK);
  }
  CHECK(hsm.control->counts[SR_FUNCTION_PERFORM] >= before + 3 + 2);  // at least two were refused
  finalize();
}

int main(void) {
  alarm(250);  // ends the program if a call hangs
  start_hsm();
  RUN_IN_REAL_TIME(Unreachable_token_is_not_present_and_the_log_has_the_reason);
  RUN_IN_REAL_TIME(Session_gets_device_errors_while_its_HSM_is_away_and_works_when_it_returns);
  RUN_IN_REAL_TIME(Closing_and_finalising_work_while_the_HSM_is_unavailable);
  RUN_IN_REAL_TIME(HSM_learns_of_endings_that_it_has_missed_before_the_next_call);
  mock_stop(&hsm);
  mock_retry_seconds = 50;  // so that no call fails in the next tests, even if handshakes take long on a busy machine
  start_hsm();
  RUN_IN_REAL_TIME(Operation_in_parts_survives_a_firewall_that_forgets_its_idle_connection);
  RUN(Ended_login_is_logged_with_its_cause);
  RUN(Changed_PIN_renews_the_ticket_immediately);
  RUN(HSM_with_a_new_address_is_found_in_the_configuration_while_calls_wait);
  RUN(HSM_without_the_newest_changes_is_left_for_another_one);
  mock_stop(&hsm);
  return CHECK_END();
}
