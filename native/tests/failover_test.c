// An HSM of a cluster fails. The library must continue with another one, and the application must notice as little as
// possible.
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "api/instance.h"
#include "base/protocol.g.h"
#include "check.h"
#include "session/handles.h"
#include "three_hsms.h"

static uint64_t all_logins(void) {
  uint64_t logins = 0;
  for (int i = 0; i < HSMS; i++) logins += atomic_load(&hsms[i].control->logins);
  return logins;
}

// Without another HSM, the library would wait 15 seconds for the reply.
static void Call_to_a_stopped_HSM_succeeds_at_another_one_within_seconds(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  uint64_t logins = all_logins();
  int stopped = home_of(h);
  pause_hsm(stopped);
  uint64_t begun = sr_now();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK(sr_now() - begun < 14000);  // 15 s if the library had waited for the stopped HSM
  int next = home_of(h);
  CHECK(next != stopped);
  CHECK_EQUAL(all_logins(), logins);  // the other HSM has accepted the ticket
  CHECK(atomic_load(&hsms[next].control->attached_with_ticket) > 0);
  finalize();
  resume_hsm(stopped);
}

static void Lost_HSM_is_not_tried_by_every_call(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int refusing = home_of(h);
  atomic_store(&hsms[refusing].control->refuse, 1);
  atomic_store(&hsms[refusing].control->fault_function, SR_FUNCTION_PERFORM);
  atomic_store(&hsms[refusing].control->fault, MOCK_CLOSE);
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  uint64_t tries = atomic_load(&hsms[refusing].control->connections);
  int next = home_of(h);
  CHECK(next != refusing);
  atomic_store(&hsms[next].control->fault_function, SR_FUNCTION_PERFORM);
  // Every second request ends its connection, so that new ones are made.
  atomic_store(&hsms[next].control->fault_every, 2);
  atomic_store(&hsms[next].control->fault, MOCK_CLOSE);
  for (int i = 0; i < 50; i++) CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK(atomic_load(&hsms[refusing].control->connections) - tries <
        5);  // a few attempts are allowed, because the lost HSM may be due again if this takes long
  finalize();
}

// The HSM creates the key and stops before it replies.
static void Repeated_creation_at_another_HSM_makes_one_key(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  uint64_t creations = atomic_load(&hsms[0].control->creations);
  CK_OBJECT_HANDLE key = 0;
  atomic_store(&hsms[home].control->fault_function, SR_FUNCTION_GENERATE_KEY);
  atomic_store(&hsms[home].control->fault, MOCK_STOP);
  CHECK_EQUAL(C_GenerateKey(h, &generate_aes, NULL, 0, &key), CKR_OK);
  CHECK_EQUAL(key, 1000 + creations);
  CHECK_EQUAL(atomic_load(&hsms[0].control->creations), creations + 1);
  CHECK(home_of(h) != home);
  resume_hsm(home);
  finalize();
}

// The cluster recognises a repeated change by its id. Making it again could undo a later change by another client.
static void Repeated_change_at_another_HSM_keeps_its_id(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  uint64_t repeated = atomic_load(&hsms[0].control->repeated);
  CK_ATTRIBUTE label = {CKA_LABEL, "new", 3};
  atomic_store(&hsms[home].control->fault_function, SR_FUNCTION_SET_ATTRIBUTES);
  atomic_store(&hsms[home].control->fault, MOCK_STOP);
  CHECK_EQUAL(C_SetAttributeValue(h, 1, &label, 1), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsms[0].control->repeated), repeated + 1);
  CHECK(home_of(h) != home);
  resume_hsm(home);
  finalize();
}

// The cluster recognises a repeated login by its id, and counts a wrong password only once.
static void Repeated_login_keeps_its_id_when_the_reply_was_lost(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_OK);
  int home = home_of(h);
  uint64_t repeated = atomic_load(&hsms[0].control->repeated);
  atomic_store(&hsms[home].control->fault_function, SR_FUNCTION_LOGIN);
  atomic_store(&hsms[home].control->fault, MOCK_LATE_CLOSE);
  CHECK_EQUAL(C_Login(h, CKU_USER, (CK_UTF8CHAR_PTR) "user:wrong", 10), CKR_PIN_INCORRECT);
  CHECK_EQUAL(atomic_load(&hsms[0].control->repeated), repeated + 1);
  finalize();
}

// Everything that existed only in the lost HSM is gone. The return values are those in docs/reference/pkcs11.md. The
// session still works.
static void Session_keys_and_multi_part_operations_end_with_their_HSM(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in(), other;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &other), CKR_OK);
  int home = home_of(h);
  CK_OBJECT_HANDLE session_key;
  CHECK_EQUAL(sr_handle_give(NULL, 1ull << 62 | (uint64_t)hsms[home].port, &session_key), CKR_OK);
  static CK_BYTE data[SR_STREAM_PART + 1], out[64];
  CK_ULONG length = sizeof out;
  CHECK_EQUAL(sign(h, session_key), CKR_OK);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, session_key), CKR_OK);
  CHECK_EQUAL(C_DigestInit(h, &sha256), CKR_OK);
  CHECK_EQUAL(C_DigestUpdate(h, data, sizeof data), CKR_OK);
  CHECK_EQUAL(C_DigestInit(other, &sha256), CKR_OK);
  CHECK_EQUAL(C_DigestUpdate(other, data, sizeof data), CKR_OK);
  pause_hsm(home);
  CHECK_EQUAL(C_DigestUpdate(h, data, sizeof data), CKR_OPERATION_NOT_INITIALIZED);  // the reply was lost
  CHECK_EQUAL(C_DigestFinal(other, out, &length),
              CKR_OPERATION_NOT_INITIALIZED);  // the next HSM does not know the operation
  CHECK_EQUAL(C_Sign(h, data, 32, out, &length), CKR_OPERATION_NOT_INITIALIZED);
  CHECK_EQUAL(C_SignInit(h, &ecdsa, session_key), CKR_KEY_HANDLE_INVALID);
  CHECK_EQUAL(sr_instance_cluster(sr_instance_enter(), slot)->sessions_with_state, 0);
  sr_instance_leave();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(C_DigestInit(other, &sha256), CKR_OK);
  CHECK_EQUAL(C_DigestUpdate(other, data, sizeof data), CKR_OK);
  CHECK_EQUAL(C_DigestFinal(other, out, &length), CKR_OK);
  finalize();
  resume_hsm(home);
}

// The first HSM may still have sessions of this instance, and a login of a user who has since logged out at the other
// HSM. So the library must close all sessions there before it uses that HSM again.
static void Former_home_HSM_has_no_open_sessions_when_the_client_returns_to_it(void) {
  initialize_cluster();
  list((const struct mock_hsm *const[]){&hsms[0], &hsms[1]}, 2);
  CK_SESSION_HANDLE h = open_and_log_in();
  CK_SESSION_INFO info;
  int first = home_of(h), second = 1 - first;
  uint64_t closed = count(first, SR_FUNCTION_CLOSE_ALL_SESSIONS);
  uint64_t closed_at_second = count(second, SR_FUNCTION_CLOSE_ALL_SESSIONS);
  pause_hsm(first);
  CHECK_EQUAL(home_of(h), second);
  CHECK_EQUAL(C_GetSessionInfo(h, &info), CKR_OK);  // only the home answers this
  CHECK_EQUAL(count(second, SR_FUNCTION_CLOSE_ALL_SESSIONS), closed_at_second);
  resume_hsm(first);
  pause_hsm(second);
  CHECK_EQUAL(C_GetSessionInfo(h, &info), CKR_OK);
  CHECK_EQUAL(home_of(h), first);
  CHECK(count(first, SR_FUNCTION_CLOSE_ALL_SESSIONS) > closed);  // the library repeats the request if the reply is late
  resume_hsm(second);
  finalize();
}

static CK_OBJECT_HANDLE make_session_key(CK_SESSION_HANDLE h, int home) {
  CK_OBJECT_HANDLE key = 0;
  hsms[home].control->makes_session_keys = 1;
  CHECK_EQUAL(C_GenerateKey(h, &generate_aes, NULL, 0, &key), CKR_OK);
  return key;
}

static void *resume_soon(void *hsm_number) {
  usleep(1500000);
  resume_hsm(*(int *)hsm_number);
  return NULL;
}

static void Session_key_survives_a_short_silence_while_token_keys_work_elsewhere(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  CK_OBJECT_HANDLE key = make_session_key(h, home);
  pause_hsm(home);
  CHECK(home_of(h) != home);
  pthread_t thread;
  pthread_create(&thread, NULL, resume_soon, &home);
  CHECK_EQUAL(sign(h, key), CKR_OK);
  pthread_join(thread, NULL);
  finalize();
}

static void Call_is_repeated_at_the_same_HSM_when_a_firewall_forgets_its_connection(void) {
  initialize_cluster();
  let_hellos_take_long();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  CK_OBJECT_HANDLE key = make_session_key(h, home);
  hsms[home].control->forgotten = hsms[home].control->connections;
  CHECK_EQUAL(sign(h, key), CKR_OK);
  finalize();
}

static int answerer_of_session_info(CK_SESSION_HANDLE h) {
  CK_SESSION_INFO info;
  for (int i = 0; i < HSMS; i++) hsms[i].control->counts[SR_FUNCTION_GET_SESSION_INFO] = 0;
  CHECK_EQUAL(C_GetSessionInfo(h, &info), CKR_OK);
  for (int i = 0; i < HSMS; i++)
    if (count(i, SR_FUNCTION_GET_SESSION_INFO) > 0) return i;
  return -1;
}

static void Program_returns_to_its_HSM_when_it_has_no_session_key_elsewhere(void) {
  initialize_cluster();
  let_hellos_take_long();
  CK_SESSION_HANDLE h = open_and_log_in();
  int first = home_of(h);
  hsms[first].control->refuse = 1;
  hsms[first].control->fault_function = SR_FUNCTION_GET_SESSION_INFO;
  hsms[first].control->fault = MOCK_CLOSE;
  CHECK_EQUAL(C_GetSessionInfo(h, &(CK_SESSION_INFO){0}), CKR_OK);
  int second = answerer_of_session_info(h);
  CHECK(second != first);
  CK_OBJECT_HANDLE key = make_session_key(h, second);
  hsms[first].control->refuse = 0;
  for (uint64_t echoes = count(first, SR_FUNCTION_ECHO); count(first, SR_FUNCTION_ECHO) == echoes; usleep(50000)) {
    let_the_library_ask_for_the_list();
    CHECK_EQUAL(sign(h, key), CKR_OK);
  }
  CHECK_EQUAL(answerer_of_session_info(h), second);
  let_the_library_ask_for_the_list();
  CHECK_EQUAL(C_DestroyObject(h, key), CKR_OK);
  CHECK_EQUAL(answerer_of_session_info(h), first);
  finalize();
}

static void Ended_login_is_reported_after_the_loss_of_the_home(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  for (int i = 0; i < HSMS; i++) {
    hsms[i].control->forget_ticket = 1;
    hsms[i].control->refuse_with = i != home ? CKR_USER_NOT_LOGGED_IN : CKR_OK;
  }
  hsms[home].control->refuse = 1;
  hsms[home].control->fault_function = SR_FUNCTION_PERFORM;
  hsms[home].control->fault = MOCK_CLOSE;
  CHECK_EQUAL(sign(h, 1), CKR_USER_NOT_LOGGED_IN);
  finalize();
}

static void *catch_up_late(void *unused) {
  usleep((SR_HOME_PATIENCE + 1500) * 1000);
  for (int i = 0; i < HSMS; i++) hsms[i].control->behind_at = 0;
  return unused;
}

static void Session_key_survives_an_outage_of_the_store(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  CK_OBJECT_HANDLE key = make_session_key(h, home_of(h));
  for (int i = 0; i < HSMS; i++) hsms[i].control->behind_at = 1;
  pthread_t thread;
  pthread_create(&thread, NULL, catch_up_late, NULL);
  CHECK_EQUAL(sign(h, key), CKR_OK);
  pthread_join(thread, NULL);
  finalize();
}

#ifdef CAN_FORK
// The HSM replies while the program is stopped, for longer than the library waits for a silent HSM.
static void Paused_program_reads_the_reply_that_has_arrived(void) {
  mock_reset(&hsms[0]);
  uint64_t before = count(0, SR_FUNCTION_PERFORM);
  hsms[0].control->slow_function = SR_FUNCTION_PERFORM;
  pid_t child = fork();
  if (child == 0) _exit(C_Initialize(NULL) != CKR_OK || sign(open_and_log_in(), 1) != CKR_OK);
  while (count(0, SR_FUNCTION_PERFORM) == before) usleep(1000);
  kill(child, SIGSTOP);
  sleep(16);
  kill(child, SIGCONT);
  int status = 1;
  CHECK(waitpid(child, &status, 0) == child && status == 0);
  CHECK_EQUAL(count(0, SR_FUNCTION_PERFORM), before + 1);
}
#endif

static _Atomic int over;
static _Atomic uint64_t failed, signatures;

static void *sign_until_it_is_over(void *unused) {
  (void)unused;
  CK_SESSION_HANDLE h;
  if (C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h) != CKR_OK) atomic_fetch_add(&failed, 1);
  while (!atomic_load(&over)) {
    if (sign(h, 1) != CKR_OK) atomic_fetch_add(&failed, 1);
    atomic_fetch_add(&signatures, 1);
  }
  return NULL;
}

static void wait_for_signatures(uint64_t more) {
  uint64_t wanted = atomic_load(&signatures) + more;
  while (atomic_load(&signatures) < wanted && atomic_load(&failed) == 0) usleep(1000);
}

static void No_call_of_many_threads_fails_while_HSMs_stop_in_turn(void) {
  enum { THREADS = 16 };
  pthread_t threads[THREADS];
  initialize_cluster();
  open_and_log_in();
  for (int i = 0; i < THREADS; i++) pthread_create(&threads[i], NULL, sign_until_it_is_over, NULL);
  for (int turn = 0; turn < 2 * HSMS; turn++) {
    wait_for_signatures(200);
    pause_hsm(turn % HSMS);
    wait_for_signatures(200);
    resume_hsm(turn % HSMS);
  }
  atomic_store(&over, 1);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  CHECK_EQUAL(atomic_load(&failed), 0);
  finalize();
}

int main(void) {
  start_hsms();
  RUN_IN_REAL_TIME(Call_to_a_stopped_HSM_succeeds_at_another_one_within_seconds);
  RUN_IN_REAL_TIME(Lost_HSM_is_not_tried_by_every_call);
  RUN_IN_REAL_TIME(Repeated_creation_at_another_HSM_makes_one_key);
  RUN_IN_REAL_TIME(Repeated_change_at_another_HSM_keeps_its_id);
  RUN_IN_REAL_TIME(Repeated_login_keeps_its_id_when_the_reply_was_lost);
  RUN_IN_REAL_TIME(Session_keys_and_multi_part_operations_end_with_their_HSM);
  RUN_IN_REAL_TIME(Former_home_HSM_has_no_open_sessions_when_the_client_returns_to_it);
  RUN_IN_REAL_TIME(Session_key_survives_a_short_silence_while_token_keys_work_elsewhere);
  RUN_IN_REAL_TIME(Call_is_repeated_at_the_same_HSM_when_a_firewall_forgets_its_connection);
  RUN_IN_REAL_TIME(Program_returns_to_its_HSM_when_it_has_no_session_key_elsewhere);
RUN_IN_REAL_TIME(Ended_login_is_reported_after_the_loss_of_the_home);
  RUN_IN_REAL_TIME(Session_key_survives_an_outage_of_the_store);
#ifdef CAN_FORK
  RUN_IN_REAL_TIME(Paused_program_reads_the_reply_that_has_arrived);
#endif
  RUN(No_call_of_many_threads_fails_while_HSMs_stop_in_turn);
  stop_hsms();
  return CHECK_END();
}
