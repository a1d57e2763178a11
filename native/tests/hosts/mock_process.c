// mock_process DIRECTORY NUMBER KEY_HASH CERTIFICATE_SECONDS RETRY_SECONDS: starts a mock HSM for a test under Wine,
// and returns when it serves. The file DIRECTORY/NUMBER is its mock_shared. Number 0 is the first HSM of its cluster.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "mock/mock.h"

static struct mock_shared *map(const char *name) {
  int fd = open(name, O_RDWR | O_CREAT, 0600);
  if (fd < 0 || ftruncate(fd, sizeof(struct mock_shared)) != 0) abort();
  return mmap(NULL, sizeof(struct mock_shared), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
}

int main(int count, char **arguments) {
  if (count != 6 || chdir(arguments[1]) != 0) return 2;
  struct mock_shared *own = map(arguments[2]);
  struct mock_hsm first = {.control = &map("0")->control}, other = {.control = &own->control, .first = &first};
  struct mock_hsm *hsm = strcmp(arguments[2], "0") == 0 ? &first : &other;
  snprintf(first.directory, sizeof first.directory, "%s", arguments[1]);
  mock_certificate_seconds = atoi(arguments[4]);
  mock_retry_seconds = atoi(arguments[5]);
  setsid();  // the kernel ends stopped processes when their group loses its parent
  mock_fork(hsm, atoi(arguments[3]), false);
  own->pid = hsm->pid;
  own->port = hsm->port;
  own->other_port = hsm->other_port;
  return 0;
}
