// The name servers fail or are silent. This program's getaddrinfo replaces the system's.
#include <dlfcn.h>
#include <netdb.h>
#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include "api/preload.h"
#include "application.h"
#include "base/protocol.g.h"
#include "check.h"
#include "transport/lookup.h"

static _Atomic enum { ANSWERS, FAILS, IS_SILENT, KNOWS_NO_NAME } name_server;
static _Atomic int waiting, asked_beside, answered;
static _Atomic bool never_interrupted;
static pthread_t main_thread;

int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **list) {
  int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);
  *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
  if (strcmp(host, "hsm.test") != 0 || hints->ai_flags & AI_NUMERICHOST) return real(host, port, hints, list);
  asked_beside += !pthread_equal(pthread_self(), main_thread);
  for (waiting++; name_server == IS_SILENT;) usleep(1000);
  waiting--;
  if (name_server != ANSWERS) return name_server == FAILS ? EAI_AGAIN : EAI_NONAME;
  answered++;
  return real("127.0.0.1", port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, list);
}

// No unused look-up is left for the next test.
static void let_name_server_answer(void) {
  name_server = ANSWERS;
  struct sr_lookup *lookup = sr_lookup_begin(&(struct sr_hsm_address){"hsm.test", (uint16_t)hsm.port});
  CHECK(sr_lookup_wait(lookup, UINT64_MAX, &never_interrupted));
  sr_lookup_end(lookup, false);
}

static CK_RV sign_on_a_new_connection(CK_SESSION_HANDLE h) {
  hsm.control->fault_function = SR_FUNCTION_PERFORM;
  hsm.control->fault = MOCK_CLOSE;
  return sign(h, 1);
}

static void Last_address_is_used_only_while_the_name_servers_are_out(void) {
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  for (name_server = FAILS; name_server < KNOWS_NO_NAME; name_server++)
    CHECK_EQUAL(sign_on_a_new_connection(h), CKR_OK);
  while (waiting > 0) usleep(1000);
  CHECK_EQUAL(sign_on_a_new_connection(h), CKR_DEVICE_ERROR);
  let_name_server_answer();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  finalize();
}

static void Wait_ends_at_its_limit_and_the_next_one_gets_the_late_answer(void) {
  name_server = IS_SILENT;
  struct sr_lookup *lookup = sr_lookup_begin(&(struct sr_hsm_address){"hsm.test", 1});
  CHECK(!sr_lookup_wait(lookup, 30, &never_interrupted));
  sr_lookup_end(lookup, true);
  name_server = ANSWERS;
  while (!lookup->is_done) usleep(1000);
  name_server = FAILS;
  lookup = sr_lookup_begin(&(struct sr_hsm_address){"hsm.test", 1});
  CHECK(lookup->is_done && lookup->count > 0);
  sr_lookup_end(lookup, false);
  let_name_server_answer();
}

static void *open_in_vain(void *unused) {
  CHECK(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &(CK_SESSION_HANDLE){0}) != CKR_OK);
  return unused;
}

static void C_Finalize_does_not_wait_for_the_name_servers(void) {
  initialize();
  name_server = IS_SILENT;
  pthread_t thread;
  pthread_create(&thread, NULL, open_in_vain, NULL);
  while (waiting == 0) usleep(1000);
  finalize();
  pthread_join(thread, NULL);
  let_name_server_answer();
}

static void No_thread_is_started_if_the_application_forbids_it(void) {
  asked_beside = 0;
  CHECK_EQUAL(C_Initialize(&(CK_C_INITIALIZE_ARGS){.flags = CKF_LIBRARY_CANT_CREATE_OS_THREADS}), CKR_OK);
  CHECK_EQUAL(sign(open_and_log_in(), 1), CKR_OK);
  CHECK_EQUAL(asked_beside, 0);
  finalize();
}

// As after a chroot, the file is gone and the name is unknown.
static void serve_after_preload(void) {
  char hidden[256];
  snprintf(hidden, sizeof hidden, "%s.hidden", hsm.config);
  sr_preload();
  while (answered == 0) usleep(1000);
  name_server = KNOWS_NO_NAME;
  setenv("STRONGROOM_PKCS11_CONFIG", hidden, 1);
  CHECK_EQUAL(C_Initialize(NULL), CKR_GENERAL_ERROR);
  unsetenv("STRONGROOM_PKCS11_CONFIG");
  CHECK(rename(hsm.config, hidden) == 0);
  initialize();
  CHECK(rename(hidden, hsm.config) == 0);
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(sign_on_a_new_connection(h), CKR_OK);
}

// A process can preload only before its first C_Initialize.
static void Preloaded_configuration_and_addresses_outlast_their_sources(void) {
  int status = -1;
  pid_t child = fork();
  if (child == 0) {
    serve_after_preload();
    _exit(check_failed_here != 0);
  }
  waitpid(child, &status, 0);
  CHECK_EQUAL(status, 0);
}

static void name_the_hsm(void) {
  static char text[4096];
  FILE *file = fopen(hsm.config, "r");
  if (file == NULL || fread(text, 1, sizeof text - 1, file) == 0 || (file = freopen(hsm.config, "w", file)) == NULL)
    abort();
  char *at = strstr(text, "127.0.0.1");
  fprintf(file, "%.*shsm.test%s", (int)(at - text), text, at + strlen("127.0.0.1"));
  fclose(file);
}

int main(void) {
  main_thread = pthread_self();
  mock_retry_seconds = 2;
  start_hsm();
  name_the_hsm();
  RUN(Preloaded_configuration_and_addresses_outlast_their_sources);
  RUN_IN_REAL_TIME(Last_address_is_used_only_while_the_name_servers_are_out);
  RUN(Wait_ends_at_its_limit_and_the_next_one_gets_the_late_answer);
  RUN(C_Finalize_does_not_wait_for_the_name_servers);
  RUN(No_thread_is_started_if_the_application_forbids_it);
  mock_stop(&hsm);
  return CHECK_END();
}
