// Tests how a library with a learned file follows its cluster. Each `serves` is a new run of a program.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "api/instance.h"
#include "application.h"
#include "base/protocol.g.h"
#include "base/system.h"
#include "check.h"

static struct mock_hsm later;  // the cluster after a change of its key, its CA and its address
static char path[128], learned[128], first_key[65], later_key[65];

static void read_key(const struct mock_hsm *of, char hash[65]) {
  char command[400];
  snprintf(command, sizeof command,
           "openssl x509 -in %s/cluster.pem -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum",
           of->directory);
  FILE *output = popen(command, "r");
  CHECK(fgets(hash, 65, output) != NULL);
  pclose(output);
}

static void configure(const char *key, int port) {
  FILE *file = fopen(path, "w");
  fprintf(file,
          "{\"clusters\":[{\"cluster_id\":\"cluster-mock\",\"ca_file\":\"%s/ca.crt\",\"cluster_key_sha256\":\"%s\","
          "\"learned_file\":\"%s\",\"hsms\":[{\"address\":\"127.0.0.1\",\"port\":%d}],"
          "\"options\":{\"retry_mode\":\"off\"}}],\"log\":{\"file\":\"%s/log\"}}",
          hsm.directory, key, learned, port, hsm.directory);
  fclose(file);
}

static void announce(struct mock_hsm *at, const char *key, const char *next_key) {
  strcpy(at->control->key, key);
  strcpy(at->control->next_key, next_key);
}

static bool serves(void) {
  CK_SESSION_HANDLE session;
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  bool has_signed = C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &session) == CKR_OK && sign(session, 1) == CKR_OK;
  CHECK_EQUAL(C_Finalize(NULL), CKR_OK);
  return has_signed;
}

static bool serves_at(const struct mock_hsm *at) {
  configure(first_key, at->port);
  return serves();
}

static void begin(void) {
  snprintf(learned, sizeof learned, "%s/learned.json", hsm.directory);
  unlink(learned);
  mock_reset(&hsm);
  announce(&hsm, first_key, later_key);
  announce(&later, later_key, "");
}

static void Announced_key_replaces_the_first_under_any_CA(void) {
  begin();
  CHECK(!serves_at(&later));
  CHECK(is_logged("bundle is stale", ""));
  CHECK(serves_at(&hsm));
  CHECK(serves_at(&later));
  CHECK(!serves_at(&hsm));
}

static CK_SESSION_HANDLE start_before_announcement(void) {
  begin();
  announce(&hsm, first_key, "");
  configure(first_key, hsm.port);
  initialize();
  CK_SESSION_HANDLE session = open_session();
  CHECK_EQUAL(sign(session, 1), CKR_OK);
  announce(&hsm, first_key, later_key);
  return session;
}

static void Running_program_learns_when_it_reconnects(void) {
  CK_SESSION_HANDLE session = start_before_announcement();
  hsm.control->fault_function = SR_FUNCTION_PERFORM;
  hsm.control->fault = MOCK_CLOSE;
  sign(session, 1);
  CHECK_EQUAL(sign(session, 1), CKR_OK);
  finalize();
  CHECK(serves_at(&later));
}

static void Failed_question_is_repeated_soon(void) {
  const struct {
    uint64_t function;
    int lost_request;  // the second one is the confirmation
  } cases[] = {{SR_FUNCTION_LIST_HSMS, 1}, {SR_FUNCTION_GET_CLUSTER_TRUST, 1}, {SR_FUNCTION_GET_CLUSTER_TRUST, 2}};
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    CK_SESSION_HANDLE session = start_before_announcement();
    struct sr_cluster *cluster = &sr_instance_enter()->clusters[0];
    sr_instance_leave();
    _Atomic uint64_t *due = cases[i].function == SR_FUNCTION_LIST_HSMS ? &cluster->list_at : &cluster->trust.learn_at;
    hsm.control->seen = 0;
    hsm.control->fault_function = cases[i].function;
    hsm.control->fault_every = cases[i].lost_request;
    hsm.control->fault = MOCK_CLOSE;
    *due = 0;
    CHECK_EQUAL(C_SignInit(session, &ecdsa, 1), CKR_OK);
    CHECK(hsm.control->seen > 0);
    CHECK(*due <= sr_now() + 10000);
    finalize();
  }
}

static void Discarded_next_key_is_forgotten(void) {
  begin();
  CHECK(serves_at(&hsm));
  announce(&hsm, first_key, "");
  CHECK(serves_at(&hsm));
  CHECK(!serves_at(&later));
}

static void New_configured_key_ends_what_was_learned(void) {
  begin();
  CHECK(serves_at(&hsm));
  configure(later_key, hsm.port);
  CHECK(!serves());
}

static void Nothing_is_stored_without_a_proven_change(void) {
  const char *answers[][2] = {{"", ""}, {first_key, ""}, {later_key, first_key}, {first_key, "junk"}};
  for (size_t i = 0; i < sizeof answers / sizeof *answers; i++) {
    begin();
    announce(&hsm, answers[i][0], answers[i][1]);
    CHECK(serves_at(&hsm));
    CHECK(access(learned, F_OK) != 0);
  }
}

static void Addresses_outlast_the_program(void) {
  begin();
  struct mock_hsm second;
  mock_start_beside(&second, &hsm);
  announce(&second, first_key, "");
  hsm.control->places[0].port = second.control->places[0].port = hsm.port;
  hsm.control->places[1].port = second.control->places[1].port = second.port;
  CHECK(serves_at(&hsm));
  hsm.control->refuse = 1;
  CHECK(serves());
  mock_stop(&second);
}

static void Damaged_file_is_replaced(void) {
  const char *texts[] = {"", "[]", "{\"format\":1}", "{\"format\":1,\"configured\":{},\"learned\":7}"};
  for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
    begin();
    FILE *file = fopen(learned, "w");
    fputs(texts[i], file);
    fclose(file);
    CHECK(serves_at(&hsm));
    CHECK(serves_at(&later));
  }
}

static void Replaced_file_is_writable_for_the_writers_of_its_folder(void) {
  static const mode_t modes[][2] = {{0755, 0644}, {0775, 0664}, {0777, 0666}, {01777, 0644}};  // folder, file
  char folder[100];
  struct stat of_folder, of_file;
  snprintf(folder, sizeof folder, "%s/client", hsm.directory);
  for (size_t i = 0; i < sizeof modes / sizeof *modes; i++) {
    begin();
    snprintf(learned, sizeof learned, "%s/learned.json", folder);
    CHECK(mkdir(folder, 0700) == 0 && (geteuid() != 0 || chown(folder, 0, 2000) == 0));
    CHECK(chmod(folder, modes[i][0]) == 0 && serves_at(&hsm));
    CHECK(stat(folder, &of_folder) == 0 && stat(learned, &of_file) == 0);
    CHECK_EQUAL(of_file.st_mode & 07777, modes[i][1]);
    CHECK((of_file.st_mode & S_IWGRP) == 0 || of_file.st_gid == of_folder.st_gid);
    CHECK(unlink(learned) == 0 && rmdir(folder) == 0);
  }
}

static void Failure_to_store_is_logged(void) {
  begin();
  snprintf(learned, sizeof learned, "%s/missing/learned.json", hsm.directory);
  CHECK(serves_at(&hsm));
  CHECK(is_logged("Repeat `strongroom connect`", ""));
}

// ThreadSanitizer reports an error when a child initialises a lock again. The other builds test the fork.
#ifndef __SANITIZE_THREAD__
static bool child_serves(void) {
  pid_t child = fork();
  if (child == 0) _exit(serves() ? 0 : 1);
  int status;
  return waitpid(child, &status, 0) == child && status == 0;
}
#endif

static void Unstored_facts_outlast_fork_and_finalize_until_a_new_bundle(void) {
  begin();
  snprintf(learned, sizeof learned, "%s/absent/learned.json", hsm.directory);
  hsm.control->places[0].port = hsm.port;
  hsm.control->places[1].port = later.port;
  announce(&later, "", "");
  CHECK(serves_at(&hsm));
  hsm.control->refuse = 1;
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
#ifndef __SANITIZE_THREAD__
  CHECK(child_serves());
#endif
  CHECK_EQUAL(C_Finalize(NULL), CKR_OK);
  CHECK(serves());
  CHECK(!serves_at(&later));
  CHECK(!serves_at(&hsm));
}

static void Expired_certificate_is_refused(void) {
  struct mock_hsm expired;
  char key[65];
  begin();
  mock_certificate_seconds = -30;
  mock_start(&expired, 1);
  setenv("STRONGROOM_PKCS11_CONFIG", path, 1);
  read_key(&expired, key);
  configure(key, expired.port);
  CHECK(!serves());
  CHECK(is_logged("certificate has expired", ""));
  mock_stop(&expired);
}

// Fails under QEMU, which has no seccomp.
static bool forbid(unsigned call) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  return prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

// The filter stays for the remaining tests.
static void Program_under_a_seccomp_filter_stores_what_it_learns(void) {
  if (!forbid(SYS_fchmod)) return;
  CHECK(forbid(SYS_fsync));
  Announced_key_replaces_the_first_under_any_CA();
  Discarded_next_key_is_forgotten();
  Damaged_file_is_replaced();
}

int main(void) {
  mock_start(&hsm, 0);
  mock_start(&later, 0);
  read_key(&hsm, first_key);
  read_key(&later, later_key);
  snprintf(path, sizeof path, "%s/config.json", hsm.directory);
  setenv("STRONGROOM_PKCS11_CONFIG", path, 1);
  RUN(Announced_key_replaces_the_first_under_any_CA);
  RUN(Running_program_learns_when_it_reconnects);
  RUN(Failed_question_is_repeated_soon);
  RUN(Discarded_next_key_is_forgotten);
  RUN(New_configured_key_ends_what_was_learned);
  RUN(Nothing_is_stored_without_a_proven_change);
  RUN(Addresses_outlast_the_program);
  RUN(Damaged_file_is_replaced);
  RUN(Replaced_file_is_writable_for_the_writers_of_its_folder);
  RUN(Failure_to_store_is_logged);
  RUN(Unstored_facts_outlast_fork_and_finalize_until_a_new_bundle);
  RUN(Expired_certificate_is_refused);
  RUN(Program_under_a_seccomp_filter_stores_what_it_learns);
  mock_stop(&hsm);
  mock_stop(&later);
  return CHECK_END();
}
