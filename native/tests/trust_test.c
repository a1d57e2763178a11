// Tests which HSMs the library trusts, and what it does if its configuration is wrong or changes.
#include <unistd.h>

#include "application.h"
#include "base/protocol.g.h"
#include "check.h"
#include "transport/connection.h"

static struct mock_hsm other;  // belongs to another cluster
static char path[128];         // path of the configuration, which each test writes again

enum { NOBODY = 1 };  // a port on which no process listens

static const char zeros[] = "0000000000000000000000000000000000000000000000000000000000000000";

// A refusal is not repeated. But if no process listens on the port, the library tries again, and the test must wait.
static void write_config(const char *ca_directory, int port, const char *key_hash, const char *cluster) {
  FILE *file = fopen(path, "w");
  fprintf(file,
          "{\"clusters\":[{\"cluster_id\":\"%s\",\"ca_file\":\"%s/"
          "ca.crt\",%s%s%s\"hsms\":[{\"address\":\"127.0.0.1\",\"port\":%d}]}],"
          "\"log\":{\"file\":\"%s/log\",\"level\":\"info\"},\"retry_seconds\":%d}",
          cluster, ca_directory, key_hash != NULL ? "\"cluster_key_sha256\":\"" : "", key_hash != NULL ? key_hash : "",
          key_hash != NULL ? "\"," : "", port, hsm.directory, port == NOBODY ? 3 : 50);
  fclose(file);
}

static CK_RV open_once(void) {
  CK_SESSION_HANDLE h;
  return C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h);
}

static void Server_with_another_CA_is_refused_immediately(void) {
  write_config(other.directory, hsm.port, NULL, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  uint64_t before = atomic_load(&hsm.control->connections);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  CHECK_EQUAL(atomic_load(&hsm.control->connections) - before, 1);  // only one attempt, although retry_seconds is 50
  CHECK(is_logged("the server's certificate is not valid under the customer CA", ""));
  finalize();
}

static void Server_with_another_key_is_refused(void) {
  write_config(hsm.directory, hsm.port, zeros, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  CHECK(is_logged("does not have the cluster's key", ""));
  finalize();
}

// While the cluster's key is being replaced, the configuration contains both keys.
static void Next_cluster_key_is_accepted(void) {
  char hash[65], two[200], command[400], output[128];
  snprintf(output, sizeof output, "%s/output", hsm.directory);
  snprintf(command, sizeof command,
           "openssl x509 -in %s/cluster.pem -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum >%s",
           hsm.directory, output);
  CHECK_EQUAL(system(command), 0);
  FILE *file = fopen(output, "r");
  CHECK(file != NULL && fgets(hash, sizeof hash, file) != NULL);
  fclose(file);
  snprintf(two, sizeof two, "%s\",\"next_cluster_key_sha256\":\"%s", zeros, hash);
  write_config(hsm.directory, hsm.port, two, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_OK);
  CHECK_EQUAL(C_Finalize(NULL), CKR_OK);
}

static void Expired_certificate_is_refused(void) {
  struct mock_hsm expired;
  mock_certificate_seconds = -30;
  mock_start(&expired, 1);
  mock_certificate_seconds = 86400;
  setenv("STRONGROOM_PKCS11_CONFIG", expired.config, 1);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  finalize();
  char command[256];
  snprintf(command, sizeof command, "grep -q 'certificate has expired' %s/log", expired.directory);
  CHECK_EQUAL(system(command), 0);
  setenv("STRONGROOM_PKCS11_CONFIG", path, 1);
  mock_stop(&expired);
}

static void HSM_of_another_cluster_is_refused(void) {
  write_config(hsm.directory, hsm.port, NULL, "cluster-other");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  CHECK(is_logged("belongs to cluster-mock, not to cluster-other", ""));
  finalize();
}

// If the configuration has no cluster_key_sha256, the library remembers the first key that it sees. It then refuses
// other keys, even with a certificate of a CA in ca_file.
static void Only_the_first_key_seen_is_trusted_without_a_configured_key(void) {
  char ours[128], theirs[128], saved[128], command[600];
  write_config(hsm.directory, hsm.port, NULL, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_OK);
  CHECK(is_logged("Trusting the first one seen from now on, SHA-256", ""));
  finalize();
  snprintf(ours, sizeof ours, "%s/ca.crt", hsm.directory);
  snprintf(theirs, sizeof theirs, "%s/ca.crt", other.directory);
  snprintf(saved, sizeof saved, "%s/ca.saved", hsm.directory);
  snprintf(command, sizeof command, "cp %s %s && cat %s >> %s", ours, saved, theirs, ours);
  CHECK_EQUAL(system(command), 0);
  write_config(hsm.directory, other.port, NULL, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  finalize();
  CHECK_EQUAL(rename(saved, ours), 0);
}

static void Changed_address_is_found_without_a_restart(void) {
  write_config(hsm.directory, NOBODY, NULL, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  write_config(hsm.directory, hsm.port, NULL, "cluster-mock");
  sleep(1);
  CK_RV rv = open_once();  // this call may only have read the file again
  if (rv != CKR_OK) rv = open_once();
  CHECK_EQUAL(rv, CKR_OK);
  finalize();
}

// The file first has a wrong CA, then the right one, and then no certificate at all.
static void Each_new_connection_reads_the_certificates_and_keeps_the_last_good_ones(void) {
  char folder[96], command[400];
  snprintf(folder, sizeof folder, "%s/renewed", hsm.directory);
  snprintf(command, sizeof command, "mkdir %s && cp %s/ca.crt %s", folder, other.directory, folder);
  CHECK_EQUAL(system(command), 0);
  write_config(folder, hsm.port, NULL, "cluster-mock");
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  snprintf(command, sizeof command, "cp %s/ca.crt %s", hsm.directory, folder);
  CHECK_EQUAL(system(command), 0);
  CK_SESSION_HANDLE h = open_session();
  snprintf(command, sizeof command, "echo half >%s/ca.crt", folder);
  CHECK_EQUAL(system(command), 0);
  hsm.control->fault_function = SR_FUNCTION_PERFORM;
  hsm.control->fault = MOCK_CLOSE;
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK(is_logged("continuing with the previous certificates", ""));
  finalize();
}

static void Configuration_of_CloudHSM_is_accepted(void) {
  FILE *file = fopen(path, "w");
  fprintf(
      file,
      "{\"clusters\":[{\"type\":\"hsm1\",\"cluster\":{\"hsm_ca_file\":\"%s/"
      "ca.crt\",\"cluster_id\":\"cluster-mock\",\"servers\":["
      "{\"hostname\":\"127.0.0.9\",\"port\":9,\"enable\":false},{\"hostname\":\"127.0.0.1\",\"port\":\"%d\",\"enable\":"
      "true}],"
      "\"options\":{\"disable_key_availability_check\":true}}}],\"logging\":{\"log_type\":\"file\",\"log_file\":\"%"
      "s/log\",\"log_level\":\"info\",\"log_interval\":\"daily\"}}",
      hsm.directory, hsm.port, hsm.directory);
  fclose(file);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(open_once(), CKR_OK);
  finalize();
}

// Windows editors write a byte order mark, and PowerShell 5 writes UTF-16.
static void Configuration_and_CA_may_be_saved_with_a_byte_order_mark_or_in_UTF16(void) {
  static const char *const forms[] = {"printf '\\357\\273\\277'; cat", "printf '\\377\\376'; iconv -t UTF-16LE"};
  for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
    char command[1024];
    snprintf(command, sizeof command,
             "cd %s && cp ca.crt plain.crt && for f in ca.crt config.json; do (%s) <$f >new && mv new $f; done",
             hsm.directory, forms[i]);
    write_config(hsm.directory, hsm.port, NULL, "cluster-mock");
    CHECK_EQUAL(system(command), 0);
    CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
    CHECK_EQUAL(open_once(), CKR_OK);
    finalize();
    snprintf(command, sizeof command, "cd %s && mv plain.crt ca.crt", hsm.directory);
    CHECK_EQUAL(system(command), 0);
  }
}

// CloudHSM's configuration for several slots: each cluster has its own CA, users, sessions and login.
static void Each_cluster_has_its_own_slot(void) {
  FILE *file = fopen(path, "w");
  fputs("{\"clusters\":[", file);
  for (int i = 0; i < 2; i++)
    fprintf(file,
            "%s{\"type\":\"hsm1\",\"cluster\":{\"hsm_ca_file\":\"%s/ca.crt\",\"servers\":["
            "{\"hostname\":\"127.0.0.1\",\"port\":%d,\"enable\":true}]}}",
            i ? "," : "", i ? other.directory : hsm.directory, i ? other.port : hsm.port);
  fputs("]}", file);
  fclose(file);
  mock_reset(&hsm);
  mock_reset(&other);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CK_SLOT_ID slots[3];
  CK_ULONG count = 3;
  CHECK_EQUAL(C_GetSlotList(CK_TRUE, slots, &count), CKR_OK);
  CHECK_EQUAL(count, 2);
  CHECK_EQUAL(slots[0], slot);
  CHECK_EQUAL(slots[1], slot + 1);
  CK_SESSION_HANDLE first, second;
  CK_SESSION_INFO info;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &first), CKR_OK);
  CHECK_EQUAL(C_OpenSession(slot + 1, CKF_SERIAL_SESSION, NULL, NULL, &second), CKR_OK);
  CHECK_EQUAL(C_Login(second, CKU_USER, (CK_UTF8CHAR_PTR) "user:password", 13), CKR_OK);
  CHECK_EQUAL(atomic_load(&hsm.control->logins), 0);
  CHECK_EQUAL(atomic_load(&other.control->logins), 1);
  CHECK_EQUAL(C_CloseAllSessions(slot), CKR_OK);
  CHECK_EQUAL(C_GetSessionInfo(first, &info), CKR_SESSION_HANDLE_INVALID);
  CHECK_EQUAL(C_GetSessionInfo(second, &info), CKR_OK);
  CHECK_EQUAL(info.slotID, slot + 1);
  finalize();
}

// retry_seconds is 50.
static void Retry_mode_off_tries_once(void) {
  write_config(hsm.directory, hsm.port, NULL, "cluster-mock\",\"options\":{\"retry_mode\":\"off\"},\"zone\":\"a");
  atomic_store(&hsm.control->refuse, 1);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  uint64_t before = sr_now();
  CHECK_EQUAL(open_once(), CKR_TOKEN_NOT_PRESENT);
  CHECK(sr_now() - before < 40000);
  atomic_store(&hsm.control->refuse, 0);
  finalize();
}

// The workers of a web server connect first. They run as a user who can't read the key.
static void The_clients_key_is_read_with_the_configuration(void) {
  char client[128], command[300], cluster[512];
  snprintf(client, sizeof client, "%s/client.pem", hsm.directory);
  snprintf(command, sizeof command, "cp %s/cluster.pem %s", hsm.directory, client);
  CHECK_EQUAL(system(command), 0);
  snprintf(cluster, sizeof cluster, "cluster-mock\",\"client_cert_path\":\"%s\",\"client_key_path\":\"%s", client,
           client);
  write_config(hsm.directory, hsm.port, NULL, cluster);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(unlink(client), 0);
  CHECK_EQUAL(open_once(), CKR_OK);
#ifdef CAN_FORK
  pid_t worker = fork();
  if (worker == 0) _exit(C_Initialize(NULL) == CKR_OK && open_once() == CKR_OK ? 0 : 1);
  int status = -1;
  waitpid(worker, &status, 0);
  CHECK_EQUAL(status, 0);
#endif
  finalize();
}

#ifdef _WIN32
#define THIS_PROGRAM "env -u WINELOADERNOEXEC wine build/windows/tests/trust_test.exe"
#else
#define THIS_PROGRAM "/proc/$PPID/exe"
#endif

static void C_Initialize_fails_when_the_configuration_is_not_valid(void) {
  static const char *const bad[] = {
      "",
      "{",
      "{}",
      "{\"clusters\":[]}",
      "{\"clusters\":[{\"ca_file\":\"/nonexistent\",\"hsms\":[{\"address\":\"127.0.0.1\"}]}]}",
      "{\"clusters\":[{\"ca_file\":\"/etc/hostname\",\"hsms\":[]}]}",
      "{\"clusters\":[{\"hsms\":[{\"address\":\"a\",\"port\":70000}]}]}"};
  // C_Initialize returns 5, CKR_GENERAL_ERROR. It runs in another process, because this one would continue with the
  // valid configuration that it has read before.
  for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
    FILE *file = fopen(path, "w");
    fputs(bad[i], file);
    fclose(file);
    char command[512];
    snprintf(command, sizeof command, "STRONGROOM_PKCS11_CONFIG=%s %s initialise 2>%s.err; test $? -eq 5", path,
             THIS_PROGRAM, path);
    CHECK_EQUAL(system(command), 0);
  }
  char name[160];
  snprintf(name, sizeof name, "%s.err", path);
  unlink(name);
}

int main(int argc, char **argv) {
  if (argc == 2 && strcmp(argv[1], "initialise") == 0) return (int)C_Initialize(NULL);
  mock_start(&hsm, 0);
  mock_start(&other, 0);
  snprintf(path, sizeof path, "%s/config.json", hsm.directory);
  setenv("STRONGROOM_PKCS11_CONFIG", path, 1);
  RUN(Server_with_another_CA_is_refused_immediately);
  RUN(Server_with_another_key_is_refused);
  RUN(Next_cluster_key_is_accepted);
  RUN(Expired_certificate_is_refused);
  RUN(HSM_of_another_cluster_is_refused);
  RUN(Only_the_first_key_seen_is_trusted_without_a_configured_key);
  RUN(Changed_address_is_found_without_a_restart);
  RUN(Each_new_connection_reads_the_certificates_and_keeps_the_last_good_ones);
  RUN(Configuration_of_CloudHSM_is_accepted);
  RUN(Configuration_and_CA_may_be_saved_with_a_byte_order_mark_or_in_UTF16);
  RUN(Each_cluster_has_its_own_slot);
  RUN(Retry_mode_off_tries_once);
  RUN(The_clients_key_is_read_with_the_configuration);
  RUN(C_Initialize_fails_when_the_configuration_is_not_valid);
  mock_stop(&hsm);
  mock_stop(&other);
  return CHECK_END();
}
