// Which HSM of a cluster the library uses while all of them are running.
#include <pthread.h>
#include <unistd.h>

#include "check.h"
#include "combine.h"
#include "instance.h"
#include "protocol.g.h"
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

// While the library waits, it sends a Hello on another connection. The HSM answers it, so it is not considered lost.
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
  for (int i = 0; i < HSMS; i++) atomic_store(&hsms[i].control->delay_microseconds, 700000);
  for (int i = 0; i < 3; i++) CHECK_EQUAL(home_of(h), home);
  for (int i = 0; i < HSMS; i++) atomic_store(&hsms[i].control->delay_microseconds, 0);
  finalize();
}

// Both calls may choose the same link at the same time. The fast one must not wait for the slow one. Otherwise a
// signature could take as long as a hanging disk.
static void Fast_call_does_not_wait_for_a_slow_one_on_its_link(void) {
  initialize_cluster();
  CK_SESSION_HANDLE h = open_and_log_in();
  struct mock_control *home = hsms[home_of(h)].control;
  atomic_store(&home->slow_function, SR_FUNCTION_GENERATE_KEY);
  atomic_store(&home->holds_slow, 1);
  struct sr_cluster *cluster = sr_instance_cluster(sr_instance_enter(), slot);
  struct sr_link *taken = NULL;
  pthread_t thread;
  pthread_create(&thread, NULL, generate, &h);
  while (taken == NULL)
    for (unsigned i = 0; i < SR_CALL_LINKS; i++)
      if (atomic_load(&cluster->links[i].slow) > 0) taken = &cluster->links[i];
  struct sr_call fast;
  sr_call_begin(&fast, cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
  CHECK(!sr_link_exchange(taken, &fast));
  sr_call_end(&fast);
  CHECK_EQUAL(atomic_load(&taken->slow), 1);
  atomic_store(&home->holds_slow, 0);
  pthread_join(thread, NULL);
  CHECK_EQUAL(atomic_load(&taken->slow), 0);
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
  RUN_IN_REAL_TIME(Fast_call_does_not_wait_for_a_slow_one_on_its_link);
  stop_hsms();
  return CHECK_END();
}
