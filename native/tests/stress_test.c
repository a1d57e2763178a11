// Many threads share the library's connections while connections fail and threads and instances start and end. Also run
// it with ThreadSanitizer (make SAN=thread test).
#include <dirent.h>
#include <pthread.h>
#include <unistd.h>

#include "application.h"
#include "check.h"
#include "api/instance.h"
#include "base/protocol.g.h"
#include "threads.h"

static CK_SESSION_HANDLE sessions[THREADS];

// While there are no calls, the library's counts of waiting calls must be 0. With a wrong count no call would fail, but
// threads would wait for others that never come.
static void check_counts(void) {
  struct sr_instance *instance = sr_instance_enter();
  CHECK(instance != NULL);
  if (instance == NULL) return;
  const struct sr_cluster *cluster = &instance->clusters[0];
  CHECK_EQUAL(cluster->hsms.all[0].in_flight + cluster->sessions_with_state, 0);
  for (const struct sr_pooled_link *place = cluster->links; place < cluster->links + SR_LINKS; place++)
    CHECK_EQUAL(place->users + place->link.waking + place->link.has_reader + place->link.has_writer, 0);
  sr_instance_leave();
}

static void Threads_share_connections_and_send_in_batches(void) {
  initialize();
  uint64_t connections = atomic_load(&hsm.control->counts[SR_FUNCTION_ATTACH]);
  atomic_store(&hsm.control->largest_batch, 0);
  atomic_store(&hsm.control->delay_microseconds, 200);
  run_threads(THREADS, sign_repeatedly);
  CHECK_EQUAL(atomic_load(&failed), 0);
  CHECK_EQUAL(atomic_load(&done), THREADS * calls);
  CHECK(atomic_load(&hsm.control->counts[SR_FUNCTION_ATTACH]) - connections <= 16);
  CHECK(atomic_load(&hsm.control->largest_batch) > 2);
  check_counts();
  finalize();
}

static void *make_keys(void *argument) {
  CK_ULONG bytes = 32;
  CK_ATTRIBUTE length = {CKA_VALUE_LEN, &bytes, sizeof bytes};
  for (int i = 0; i < 10; i++) {
    CK_OBJECT_HANDLE key;
    if (C_GenerateKey(sessions[(long)argument], &generate_aes, &length, 1, &key) != CKR_OK)
      atomic_fetch_add(&failed, 1);
    atomic_fetch_add(&done, 1);
  }
  return NULL;
}

// In the HSM, one fsync then makes many keys durable.
static void Requests_to_create_keys_are_sent_in_batches(void) {
  initialize();
  for (int i = 0; i < THREADS; i++)
    CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &sessions[i]), CKR_OK);
  run_threads(THREADS, make_keys);  // the library opens a session in the HSM only when it is first used
  CHECK_EQUAL(atomic_load(&failed), 0);
  atomic_store(&hsm.control->largest_batch, 0);
  atomic_store(&hsm.control->delay_microseconds, 5000);
  run_threads(THREADS, make_keys);
  CHECK_EQUAL(atomic_load(&failed), 0);
  CHECK(atomic_load(&hsm.control->largest_batch) > 2);
  check_counts();
  finalize();
}

static void Each_thread_has_its_own_connection_when_there_are_few(void) {
  initialize();
  run_threads(4, sign_repeatedly);
  CHECK_EQUAL(atomic_load(&failed), 0);
  check_counts();
  finalize();
}

static void No_call_fails_or_hangs_when_connections_fail(void) {
  for (int fault = MOCK_CLOSE; fault < MOCK_FAULTS; fault++) {
    initialize();
    atomic_store(&hsm.control->fault_function, SR_FUNCTION_PERFORM);
    atomic_store(&hsm.control->fault_every, 97);
    atomic_store(&hsm.control->fault, fault);
    run_threads(THREADS / 4, sign_repeatedly);
    CHECK_EQUAL(atomic_load(&failed), 0);
    CHECK_EQUAL(atomic_load(&done), THREADS / 4 * calls);
    check_counts();
    finalize();
  }
}

static void *close_session(void *session) {
  usleep((useconds_t)((uintptr_t)session >> SR_SESSION_BITS) * 37 % 400);
  C_CloseSession((CK_SESSION_HANDLE)session);
  return NULL;
}

// One thread closes the only session while another one opens the next. Closing the last session ends the login in the
// HSM, so the library must not send that while another session is open.
static void Closing_the_last_session_does_not_end_a_session_that_is_being_opened(void) {
  initialize();
  CK_SESSION_HANDLE old, next;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &old), CKR_OK);
  for (int i = 0; i < calls; i++) {
    pthread_t thread;
    pthread_create(&thread, NULL, close_session, (void *)old);
    CK_RV rv = C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &next);
    pthread_join(thread, NULL);
    CHECK_EQUAL(rv, CKR_OK);
    old = next;
  }
  CHECK_EQUAL(atomic_load(&hsm.control->sessions_lost), 0);
  CHECK_EQUAL(C_CloseAllSessions(slot), CKR_OK);
  finalize();
}

static void *finalize_soon(void *unused) {
  (void)unused;
  usleep(50000);
  CHECK_EQUAL(C_Finalize(NULL), CKR_OK);
  atomic_store(&over, 1);
  return NULL;
}

// The standard does not define what happens in this case. Here every call must return, and no freed memory may be used.
static void Calls_return_when_C_Finalize_is_called(void) {
  for (int i = 0; i < 10; i++) {
    pthread_t helper;
    initialize();
    pthread_create(&helper, NULL, finalize_soon, NULL);
    run_threads(THREADS / 4, sign_repeatedly);
    pthread_join(helper, NULL);
  }
}

static unsigned long resident_kib(void) {
  unsigned long pages = 0;
  FILE *file = fopen("/proc/self/statm", "r");
  if (file == NULL || fscanf(file, "%*u %lu", &pages) != 1) pages = 0;
  if (file != NULL) fclose(file);
  return pages * 4;
}

static int descriptors(void) {
  int count = 0;
  DIR *directory = opendir("/proc/self/fd");
  while (directory != NULL && readdir(directory) != NULL) count++;
  if (directory != NULL) closedir(directory);
  return count;
}

static const int rounds_of_initialisation = SANITIZED ? 20 : 1000, allowed_growth_kib = SANITIZED ? 12288 : 2048;

static void Repeated_initialisation_leaks_no_memory_and_no_descriptors(void) {
  unsigned long before = 0;
  int open_before = 0, rounds = rounds_of_initialisation * soak;
  for (int i = 0; i < rounds; i++) {
    CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
    if (i % 10 == 0) {
      CK_SESSION_HANDLE h;
      CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_OK);
    }
    CHECK_EQUAL(C_Finalize(NULL), CKR_OK);
    if (i == rounds / 10) {
      before = resident_kib();
      open_before = descriptors();
    }
  }
  CHECK(resident_kib() < before + (unsigned long)allowed_growth_kib);
  CHECK_EQUAL(descriptors(), open_before);
}

int main(void) {
  start_hsm_and_watchdog();
  RUN(Threads_share_connections_and_send_in_batches);
  RUN(Requests_to_create_keys_are_sent_in_batches);
  RUN(Each_thread_has_its_own_connection_when_there_are_few);
  RUN(No_call_fails_or_hangs_when_connections_fail);
  RUN(Closing_the_last_session_does_not_end_a_session_that_is_being_opened);
  RUN(Calls_return_when_C_Finalize_is_called);
  RUN(Repeated_initialisation_leaks_no_memory_and_no_descriptors);
  mock_stop(&hsm);
  return CHECK_END();
}
