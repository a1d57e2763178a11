// Starts and stops mock HSMs, each in its own process.
#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "mock.h"

struct mock_control *mock_control, *mock_store;
int mock_port;

static int listen_at_any_port(int *port) {
  int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  socklen_t size = sizeof address;
  if (bind(listener, (struct sockaddr *)&address, size) != 0 || listen(listener, 64) != 0) abort();
  getsockname(listener, (struct sockaddr *)&address, &size);
  *port = ntohs(address.sin_port);
  return listener;
}

// The parent only waits until the files exist. It does not use OpenSSL, so that only the library uses OpenSSL in the
// test's process.
void mock_fork(struct mock_hsm *hsm, int key_hash_in_config, bool ends_with_parent) {
  atomic_store(&hsm->control->epoch, 1);
  int listeners[2] = {listen_at_any_port(&hsm->port), listen_at_any_port(&hsm->other_port)};
  int ready[2];
  if (pipe(ready) != 0) abort();
  hsm->pid = fork();
  if (hsm->pid == 0) {
    if (ends_with_parent) prctl(PR_SET_PDEATHSIG, SIGKILL);
    close(ready[0]);
    const struct mock_hsm *first = hsm->first != NULL ? hsm->first : hsm;
    mock_port = hsm->port;
    mock_control = hsm->control;
    mock_store = first->control;
    if (first == hsm) mock_write_files(hsm, key_hash_in_config);
    SSL_CTX *server = mock_load_cluster_key(first);
    if (write(ready[1], "x", 1) != 1) abort();
    close(ready[1]);
    mock_serve(server, listeners);
  }
  close(listeners[0]);
  close(listeners[1]);
  close(ready[1]);
  char byte;
  if (read(ready[0], &byte, 1) != 1) abort();
  close(ready[0]);
}

static void start(struct mock_hsm *hsm, int key_hash_in_config) {
  hsm->control = mmap(NULL, sizeof *hsm->control, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  mock_fork(hsm, key_hash_in_config, true);
}

void mock_start(struct mock_hsm *hsm, int key_hash_in_config) {
  memset(hsm, 0, sizeof *hsm);
  strcpy(hsm->directory, "/tmp/strongroom-mock-XXXXXX");
  if (mkdtemp(hsm->directory) == NULL) abort();
  snprintf(hsm->config, sizeof hsm->config, "%s/config.json", hsm->directory);
  start(hsm, key_hash_in_config);
}

void mock_start_beside(struct mock_hsm *hsm, const struct mock_hsm *first) {
  memset(hsm, 0, sizeof *hsm);
  hsm->first = first;
  start(hsm, 0);
}

void mock_stop(struct mock_hsm *hsm) {
  kill(hsm->pid, SIGKILL);
  waitpid(hsm->pid, NULL, 0);
  if (hsm->first != NULL) return;
  static const char *const files[] = {"ca.crt", "cluster.pem", "config.json", "log", "output"};
  for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
    char path[128];
    snprintf(path, sizeof path, "%s/%s", hsm->directory, files[i]);
    unlink(path);
  }
  rmdir(hsm->directory);
}

void mock_pause(const struct mock_hsm *hsm) {
  if (kill(hsm->pid, SIGSTOP) != 0 || waitpid(hsm->pid, NULL, WUNTRACED) != hsm->pid) abort();
}

void mock_resume(const struct mock_hsm *hsm) { kill(hsm->pid, SIGCONT); }
