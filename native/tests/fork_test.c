// Forks a process whose threads are inside calls, as nginx, Apache and other programs may do. Not run with sanitizers,
// because their own locks are not safe when a process with several threads forks.
#include <pthread.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "application.h"
#include "check.h"
#include "base/protocol.g.h"
#include "threads.h"

static int forks = 100;  // in each test; ten times as many with STRONGROOM_SOAK=1

static void *keep_working(void *unused) {
  (void)unused;
  while (!atomic_load(&over)) {
    pthread_t thread;  // a new thread each time, because OpenSSL frees its data for a thread when the thread ends
    pthread_create(&thread, NULL, sign_repeatedly, (void *)(atomic_load(&done) % 1000));
    pthread_join(thread, NULL);
  }
  return NULL;
}

// What a child must be able to do: initialise the library again, sign, and end with or without C_Finalize.
static bool works(bool ends_with_finalize) {
  CK_SESSION_HANDLE h;
  return C_Sign(1, NULL, 0, NULL, NULL) == CKR_CRYPTOKI_NOT_INITIALIZED && C_Initialize(NULL) == CKR_OK &&
         C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h) == CKR_OK && sign(h, 1) == CKR_OK &&
         (!ends_with_finalize || C_Finalize(NULL) == CKR_OK);
}

enum { WORKED, FAILED, HUNG };  // exit codes of children

// Of four children, one forks again immediately, as daemons do. One forks after it has signed. The other two only sign,
// with and without C_Finalize. SIGALRM ends a process that hangs.
static int live_as_child(int number) {
  alarm(120);
  bool forks_at_once = number % 4 == 1, forks_later = number % 4 == 2;
  if (!forks_at_once && !works(false)) return FAILED;
  if (forks_at_once || forks_later) {
    int status = 0;
    pid_t grandchild = fork();
    if (grandchild == 0) {
      alarm(120);
      _exit(works(true) ? WORKED : FAILED);
    }
    waitpid(grandchild, &status, 0);
    if (status != 0) return WIFSIGNALED(status) ? HUNG : FAILED;
  }
  if (forks_at_once) return works(true) ? WORKED : FAILED;
  return number % 4 != 0 || C_Finalize(NULL) == CKR_OK ? WORKED : FAILED;
}

static _Atomic int hung, bad, forked;  // children so far

static void *fork_children(void *argument) {
  int count = (int)(long)argument;
  for (int i = 0; i < count; i++) {
    pid_t child = fork();
    if (child == 0) _exit(live_as_child(i));
    int status = 0;
    waitpid(child, &status, 0);
    int is_hung = WIFSIGNALED(status) || (WIFEXITED(status) && WEXITSTATUS(status) == HUNG);
    atomic_fetch_add(&hung, is_hung);
    atomic_fetch_add(&bad, !is_hung && status != 0);
    atomic_fetch_add(&forked, 1);
  }
  return NULL;
}

// Counts in the log how many connections this process has lost. The calls themselves succeed on a new connection.
static int connections_lost_here(void) {
  char path[128], mark[64], line[1024];
  int count = 0;
  snprintf(path, sizeof path, "%s/log", hsm.directory);
  snprintf(mark, sizeof mark, "[%ld] warn connection lost", (long)getpid());
  FILE *log = fopen(path, "r");
  while (log != NULL && fgets(line, sizeof line, log) != NULL) count += strstr(line, mark) != NULL;
  if (log != NULL) fclose(log);
  return count;
}

// While 16 threads sign, the main thread and two others fork at the same time.
static void fork_during_calls(void) {
  pthread_t threads[16], forkers[2];
  atomic_store(&over, 0);
  atomic_store(&failed, 0);
  atomic_store(&forked, 0);
  for (int i = 0; i < 16; i++) pthread_create(&threads[i], NULL, keep_working, NULL);
  usleep(100000);
  for (int i = 0; i < 2; i++) pthread_create(&forkers[i], NULL, fork_children, (void *)(long)(forks / 4));
  fork_children((void *)(long)(forks - forks / 4 * 2));
  for (int i = 0; i < 2; i++) pthread_join(forkers[i], NULL);
  atomic_store(&over, 1);
  for (int i = 0; i < 16; i++) pthread_join(threads[i], NULL);
  CHECK_EQUAL(atomic_load(&forked), forks);
  CHECK_EQUAL(atomic_load(&hung), 0);
  CHECK_EQUAL(atomic_load(&bad), 0);
  CHECK_EQUAL(atomic_load(&failed), 0);
}

static void Forks_during_calls_hang_no_child_and_fail_no_call(void) {
  initialize();
  int lost_before = connections_lost_here();
  fork_during_calls();
  CHECK_EQUAL(connections_lost_here(), lost_before);
  finalize();
}

// OpenSSL holds its locks longest while connections are opened. Without the lock in fork.c, children would hang here.
static void Forks_during_handshakes_hang_no_child_and_fail_no_call(void) {
  initialize();
  atomic_store(&hsm.control->fault_function, SR_FUNCTION_PERFORM);
  atomic_store(&hsm.control->fault_every, 3);
  atomic_store(&hsm.control->fault, MOCK_CLOSE);
  fork_during_calls();
  finalize();
}

static void *read_local_time(void *unused) {
  while (!atomic_load(&over)) localtime_r(&(time_t){time(NULL)}, &(struct tm){0});
  return unused;
}

static void Forks_during_localtime_hang_no_child(void) {
  pthread_t thread;
  initialize();
  atomic_store(&over, 0);
  pthread_create(&thread, NULL, read_local_time, NULL);
  fork_children((void *)(long)(forks / 4));
  atomic_store(&over, 1);
  pthread_join(thread, NULL);
  CHECK_EQUAL(hung + bad, 0);
  CHECK(is_logged(" info C_Sign", "this process was forked"));
  finalize();
}

static void Own_gmtime_agrees_with_the_C_library(void) {
  int wrong = 0;
  for (time_t at = -5000000000; at < 20000000000; at += 86399) {
    struct tm own;
    wrong += memcmp(gmtime_r(&at, &own), gmtime(&at), offsetof(struct tm, tm_isdst)) != 0;
  }
  CHECK_EQUAL(wrong, 0);
}

static void *call_while_cancelled(void *initializes) {
  pthread_cancel(pthread_self());
  (initializes != NULL ? C_Initialize : C_Finalize)(NULL);
  pthread_testcancel();
  return NULL;
}

static void Cancelled_thread_ends_only_after_C_Initialize_or_C_Finalize(void) {
  for (long initializes = 1; initializes >= 0; initializes--) {
    pthread_t thread;
    void *result;
    pthread_create(&thread, NULL, call_while_cancelled, (void *)initializes);
    pthread_join(thread, &result);
    CHECK(result == PTHREAD_CANCELED);
    CHECK_EQUAL(C_Initialize(NULL), initializes ? CKR_CRYPTOKI_ALREADY_INITIALIZED : CKR_OK);
    CHECK_EQUAL(sign(open_session(), 1), CKR_OK);
  }
  finalize();
}

int main(void) {
  if (SANITIZED) return CHECK_END();
  start_hsm_and_watchdog();
  forks *= soak;
  RUN(Forks_during_calls_hang_no_child_and_fail_no_call);
  RUN(Forks_during_handshakes_hang_no_child_and_fail_no_call);
  RUN(Forks_during_localtime_hang_no_child);
  RUN(Own_gmtime_agrees_with_the_C_library);
  RUN(Cancelled_thread_ends_only_after_C_Initialize_or_C_Finalize);
  mock_stop(&hsm);
  return CHECK_END();
}
