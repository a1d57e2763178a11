// Starts and stops mock HSMs, each in its own process, and resets the faults that a test has set.
#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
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
static void start(struct mock_hsm *hsm, int key_hash_in_config) {
  hsm->control = mmap(NULL, sizeof *hsm->control, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  atomic_store(&hsm->control->epoch, 1);
  int listeners[2] = {listen_at_any_port(&hsm->port), listen_at_any_port(&hsm->other_port)};
  int ready[2];
  if (pipe(ready) != 0) abort();
  hsm->pid = fork();
  if (hsm->pid == 0) {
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
  static const char *const files[] = {"ca.crt", "cluster.pem", "config.json", "log"};
  for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
    char path[128];
    snprintf(path, sizeof path, "%s/%s", hsm->directory, files[i]);
    unlink(path);
  }
  rmdir(hsm->directory);
}

void mock_reset(struct mock_hsm *hsm) {
  struct mock_control *c = hsm->control;
  atomic_store(&c->fault, MOCK_NONE);
  atomic_store(&c->fault_function, 0);
  atomic_store(&c->fault_every, 0);
  atomic_store(&c->seen, 0);
  atomic_store(&c->delay_microseconds, 0);
  atomic_store(&c->slow_function, 0);
  atomic_store(&c->holds_slow, 0);
  atomic_store(&c->refuse, 0);
  atomic_store(&c->drop_all, 0);
  atomic_store(&c->forget_ticket, 0);
  atomic_store(&c->moved_from, 0);
  atomic_store(&c->behind_at, 0);
  atomic_store(&c->forgets_keys, 0);
  atomic_store(&c->destroyed, 0);
  atomic_store(&c->refuse_with, 0);
  atomic_store(&c->open_sessions, 0);
  atomic_store(&c->sessions_lost, 0);
  for (int i = 0; i < MOCK_PLACES; i++) atomic_store(&c->places[i].port, 0);
}
