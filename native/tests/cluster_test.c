// Which HSM of a cluster the library uses while all of them are running.
#include <pthread.h>
#include <unistd.h>

#include "api/instance.h"
#include "base/protocol.g.h"
#include "check.h"
#include "cluster/dispatch.h"
#include "cluster/pool.h"
#include "three_hsms.h"

static void Instances_find_all_HSMs_and_are_distributed_among_them(void) {
  int homes[HSMS] = {0};
  for (int i = 0; i < 40; i++) {
    initialize_cluster();
    CK_SESSION_HANDLE h;
    CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_OK);
    homes[home_of(h)]++;
    finalize();
  }
  for (int i = 0; i < HSMS; i++) CHECK(homes[i] > 0);
}

static void New_HSMs_are_used_and_removed_HSMs_are_left(void) {
  initialize_cluster();
  let_hellos_take_long();
  list((const struct mock_hsm *const[]){&hsms[0]}, 1);
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(home_of(h), 0);
  list((const struct mock_hsm *const[]){&hsms[1]}, 1);
  CHECK_EQUAL(home_of(h), 0);  // the library does not ask for the list with every call
  let_the_library_ask_for_the_list();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(home_of(h), 1);
  finalize();
}

static void The_configured_HSM_is_used_when_no_listed_one_answers(void) {
  static const struct mock_hsm nobody = {.port = 1};  // no process listens on this port
  initialize_cluster();
  list((const struct mock_hsm *const[]){&nobody}, 1);
  CHECK_EQUAL(home_of(open_and_log_in()), 0);
  finalize();
}

static void *generate(void *session) {
  CK_OBJECT_HANDLE key;
  CHECK_EQUAL(C_GenerateKey(*(CK_SESSION_HANDLE *)session, &generate_aes, NULL, 0, &key), CKR_OK);
  return NULL;
}

// The mock answers no ping meanwhile. It answers a Hello on another connection, so
// it is not considered lost.
static void Slow_operation_does_not_change_the_HSM(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  uint64_t hellos = count(home, SR_FUNCTION_HELLO), created = count(home, SR_FUNCTION_GENERATE_KEY);
  let_hellos_take_long();
  atomic_store(&hsms[home].control->slow_function, SR_FUNCTION_GENERATE_KEY);
  atomic_store(&hsms[home].control->holds_slow, 1);
  pthread_t thread;
  pthread_create(&thread, NULL, generate, &h);
  while (count(home, SR_FUNCTION_HELLO) < hellos + 2) usleep(1000);
  atomic_store(&hsms[home].control->holds_slow, 0);
  pthread_join(thread, NULL);
  CHECK_EQUAL(count(home, SR_FUNCTION_GENERATE_KEY), created + 1);
  CHECK_EQUAL(home_of(h), home);
  finalize();
}

// Simulates a busy machine, where a Hello takes as long as any other request. Changing to another HSM would not help.
static void Client_keeps_its_HSM_when_all_HSMs_are_slow(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  uint64_t asked = count(home, SR_FUNCTION_GET_SESSION_INFO);
  for (int i = 0; i < HSMS; i++) atomic_store(&hsms[i].control->delay_microseconds, 700000);
  for (int i = 0; i < 3; i++) CHECK_EQUAL(C_GetSessionInfo(h, &(CK_SESSION_INFO){0}), CKR_OK);
  CHECK_EQUAL(count(home, SR_FUNCTION_GET_SESSION_INFO), asked + 3);
  for (int i = 0; i < HSMS; i++) atomic_store(&hsms[i].control->delay_microseconds, 0);
  finalize();
}

enum { SIGNERS = 12 };
static _Atomic int is_over, failures;
static CK_OBJECT_HANDLE signing_key;

static void *sign_until_over(void *unused) {
  CK_SESSION_HANDLE h = open_session();
  while (!is_over) failures += sign(h, signing_key) != CKR_OK;
  CHECK_EQUAL(C_CloseSession(h), CKR_OK);
  return unused;
}

// Signs with many threads, until each HSM in the set of bits has received this many more requests for the function.
static void sign_until_counted(CK_OBJECT_HANDLE key, unsigned set, uint64_t function, uint64_t more) {
  pthread_t threads[SIGNERS];
  uint64_t before[HSMS];
  for (int i = 0; i < HSMS; i++) {
    hsms[i].control->work_microseconds = 3000;
    before[i] = count(i, function);
  }
  signing_key = key;
  is_over = failures = 0;
  for (int i = 0; i < SIGNERS; i++) pthread_create(&threads[i], NULL, sign_until_over, NULL);
  for (int i = 0; i < HSMS; i++)
    while (set >> i & 1 && count(i, function) < before[i] + more) usleep(1000);
  is_over = 1;
  for (int i = 0; i < SIGNERS; i++) pthread_join(threads[i], NULL);
  for (int i = 0; i < HSMS; i++) hsms[i].control->work_microseconds = 0;
  CHECK_EQUAL(failures, 0);
}

static uint64_t count_elsewhere(int home, uint64_t function) {
  return count((home + 1) % HSMS, function) + count((home + 2) % HSMS, function);
}

static void Busy_program_uses_all_HSMs_and_resets_them_after_a_new_login(void) {
  initialize_cluster();
  let_hellos_take_long();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  sign_until_counted(1, 7, SR_FUNCTION_PERFORM, 30);
  uint64_t performed = count_elsewhere(home, SR_FUNCTION_PERFORM);
  uint64_t resets = count_elsewhere(home, SR_FUNCTION_CLOSE_ALL_SESSIONS);
  CHECK_EQUAL(C_Logout(h), CKR_OK);
  sign_until_counted(1, 1u << home, SR_FUNCTION_PERFORM, 100);  // the mock needs no login
  CHECK_EQUAL(count_elsewhere(home, SR_FUNCTION_PERFORM), performed);
  open_and_log_in();
  sign_until_counted(1, 7, SR_FUNCTION_PERFORM, 30);
  CHECK(count_elsewhere(home, SR_FUNCTION_CLOSE_ALL_SESSIONS) >= resets + 2);
  finalize();
}

static void Keys_that_need_the_home_are_used_only_there(void) {
  initialize_cluster();
  let_hellos_take_long();
  CK_SESSION_HANDLE h = open_and_log_in();
  int home = home_of(h);
  CK_OBJECT_HANDLE keys[] = {MOCK_UNCACHED_KEY, 0};
  hsms[home].control->makes_session_keys = 1;
  CHECK_EQUAL(C_GenerateKey(h, &generate_aes, NULL, 0, &keys[1]), CKR_OK);
  uint64_t performed = count_elsewhere(home, SR_FUNCTION_PERFORM);
  for (int i = 0; i < 2; i++) sign_until_counted(keys[i], 1u << home, SR_FUNCTION_PERFORM, 100);
  CHECK_EQUAL(count_elsewhere(home, SR_FUNCTION_PERFORM), performed);
  finalize();
}

// A locked user stays logged in at the home, but no other HSM accepts the ticket.
static void No_call_fails_when_other_HSMs_refuse_the_login(void) {
  for (int refuses_ticket = 0; refuses_ticket < 2; refuses_ticket++) {
    initialize_cluster();
    let_hellos_take_long();
    int home = home_of(open_and_log_in());
    for (int i = 0; i < HSMS; i++) {
      hsms[i].control->forget_ticket = i != home && refuses_ticket;
      hsms[i].control->refuse_with = i != home ? CKR_USER_NOT_LOGGED_IN : CKR_OK;
    }
    sign_until_counted(1, 7 & ~(1u << home), refuses_ticket ? SR_FUNCTION_ATTACH : SR_FUNCTION_PERFORM, 1);
    CHECK(!sr_instance_cluster(sr_instance_enter(), slot)->ticket_refused);
    sr_instance_leave();
    finalize();
  }
}

static void Closing_many_sessions_resets_no_other_HSM(void) {
  enum { SESSIONS = 200 };
  initialize_cluster();
  let_hellos_take_long();
  int home = home_of(open_and_log_in());
  struct sr_cluster *cluster = sr_instance_cluster(sr_instance_enter(), slot);
  struct sr_hsm *other = &cluster->hsms.all[cluster->hsms.all[0].number == cluster->hsms.home];
  while (!sr_serves(cluster, other->number)) continue;
  uint64_t generation = other->generation, before = count_elsewhere(home, SR_FUNCTION_CLOSE_SESSION);
  for (uint64_t session = 100; session < 100 + SESSIONS; session++)
    CHECK(sr_pool_defer_close(&(struct sr_caller){.cluster = cluster, .session = session, .told = other->bit}));
  CHECK_EQUAL(other->generation, generation);
  while (other->closed_count > 0) sr_serves(cluster, other->number);
  CHECK_EQUAL(count_elsewhere(home, SR_FUNCTION_CLOSE_SESSION), before + SESSIONS);
  sr_instance_leave();
  finalize();
}

int main(void) {
  start_hsms();
  RUN(Instances_find_all_HSMs_and_are_distributed_among_them);
  RUN_IN_REAL_TIME(New_HSMs_are_used_and_removed_HSMs_are_left);
  RUN(The_configured_HSM_is_used_when_no_listed_one_answers);
  RUN_IN_REAL_TIME(Slow_operation_does_not_change_the_HSM);
  RUN_IN_REAL_TIME(Client_keeps_its_HSM_when_all_HSMs_are_slow);
  RUN_IN_REAL_TIME(Busy_program_uses_all_HSMs_and_resets_them_after_a_new_login);
  RUN_IN_REAL_TIME(Keys_that_need_the_home_are_used_only_there);
  RUN_IN_REAL_TIME(No_call_fails_when_other_HSMs_refuse_the_login);
  RUN_IN_REAL_TIME(Closing_many_sessions_resets_no_other_HSM);
  stop_hsms();
  return CHECK_END();
}
