// How applications can end: without C_Finalize, with threads inside calls, or after dlclose. Each case runs in a child
// process. It fails if a signal ends the process or it takes more than two minutes. with_mock runs this program, also
// with another OpenSSL loaded before the library (other_openssl.sh).
#include <dirent.h>
#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include "check.h"
#include "module.h"

static struct module m;

// Runs a function in a child process and returns its exit code, or -1 after a signal.
static int exit_code_of(void (*application)(void)) {
  fflush(NULL);
  pid_t child = fork();
  if (child == 0) {
    alarm(120);
    application();
    exit(4);  // must not happen: the function ends the process
  }
  int status = 0;
  waitpid(child, &status, 0);
  if (WIFSIGNALED(status)) fprintf(stderr, "    ended by signal %d\n", WTERMSIG(status));
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void begin(CK_SESSION_HANDLE *h) {
  m = module_load();
  if (module_begin(&m, h) != CKR_OK) exit(5);
}

// If a thread starts late, C_Finalize may already have been called.
static void *sign_until_refused(void *unused) {
  (void)unused;
  CK_SESSION_HANDLE h;
  CK_RV rv = module_open(&m, &h);
  if (rv == CKR_CRYPTOKI_NOT_INITIALIZED) return NULL;
  if (rv != CKR_OK) exit(6);
  while (module_sign(&m, h) == CKR_OK) continue;
  return NULL;
}

static void exit_at_once(void) {
  CK_SESSION_HANDLE h;
  begin(&h);
  exit(0);
}

static void exit_during_calls(void) {
  CK_SESSION_HANDLE h;
  pthread_t threads[8];
  begin(&h);
  for (int i = 0; i < 8; i++) pthread_create(&threads[i], NULL, sign_until_refused, NULL);
  usleep(20000);
  exit(0);
}

static void finalize_late(void) {
  CK_SESSION_HANDLE h;
  if (module_open(&m, &h) != CKR_OK || module_sign(&m, h) != CKR_OK || m.list->C_Finalize(NULL) != CKR_OK) _exit(7);
}

static void finalize_in_atexit(void) {
  CK_SESSION_HANDLE h;
  atexit(finalize_late);
  begin(&h);
  exit(0);
}

static void finalize_in_atexit_during_calls(void) {
  atexit(finalize_late);
  exit_during_calls();
}

static void *sign_once(void *stop) {
  CK_SESSION_HANDLE h;
  if (module_open(&m, &h) != CKR_OK || module_sign(&m, h) != CKR_OK) exit(6);
  pthread_barrier_wait(stop);
  pthread_barrier_wait(stop);
  return NULL;
}

// A thread ends after dlclose: its destructors must not call code that is no longer mapped.
static void dlclose_before_a_thread_ends(void) {
  CK_SESSION_HANDLE h;
  pthread_t thread;
  pthread_barrier_t stop;
  pthread_barrier_init(&stop, NULL, 2);
  begin(&h);
  pthread_create(&thread, NULL, sign_once, &stop);
  pthread_barrier_wait(&stop);
  dlclose(m.handle);
  pthread_barrier_wait(&stop);
  pthread_join(thread, NULL);
  pid_t child = fork();  // calls the library's pthread_atfork handlers although it was unloaded
  if (child == 0) _exit(0);
  int status = 1;
  waitpid(child, &status, 0);
  exit(status);
}

static void load_again_in_a_child(void) {
  CK_SESSION_HANDLE h;
  begin(&h);
  dlclose(m.handle);
  pid_t child = fork();
  if (child == 0) exit_at_once();
  int status = 1;
  waitpid(child, &status, 0);
  exit(WIFEXITED(status) ? WEXITSTATUS(status) : 8);
}

static void An_application_can_exit_without_C_Finalize(void) { CHECK_EQUAL(exit_code_of(exit_at_once), 0); }

static void An_application_can_exit_while_threads_are_inside_calls(void) {
  for (int i = 0; i < 3; i++) CHECK_EQUAL(exit_code_of(exit_during_calls), 0);
}

static void C_Finalize_works_in_an_exit_handler(void) {
  CHECK_EQUAL(exit_code_of(finalize_in_atexit), 0);
  for (int i = 0; i < 3; i++) CHECK_EQUAL(exit_code_of(finalize_in_atexit_during_calls), 0);
}

static void After_dlclose_nothing_calls_into_the_library(void) {
  CHECK_EQUAL(exit_code_of(dlclose_before_a_thread_ends), 0);
  CHECK_EQUAL(exit_code_of(load_again_in_a_child), 0);
}

static int descriptors(void) {
  int count = 0;
  DIR *directory = opendir("/proc/self/fd");
  while (directory != NULL && readdir(directory) != NULL) count++;
  if (directory != NULL) closedir(directory);
  return count;
}

static void Repeated_loading_leaks_no_descriptors(void) {
  int before = 0;
  for (int i = 0; i < 20; i++) {
    CK_SESSION_HANDLE h;
    m = module_load();
    CHECK_EQUAL(module_begin(&m, &h), CKR_OK);
    CHECK_EQUAL(m.list->C_Finalize(NULL), CKR_OK);
    CHECK_EQUAL(dlclose(m.handle), 0);
    if (i == 5) before = descriptors();
  }
  CHECK_EQUAL(descriptors(), before);
}

int main(void) {
  RUN(An_application_can_exit_without_C_Finalize);
  RUN(An_application_can_exit_while_threads_are_inside_calls);
  RUN(C_Finalize_works_in_an_exit_handler);
  RUN(After_dlclose_nothing_calls_into_the_library);
  RUN(Repeated_loading_leaks_no_descriptors);
  return CHECK_END();
}
