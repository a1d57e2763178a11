// with_mock COMMAND ARGUMENT…: starts a mock HSM, sets $STRONGROOM_PKCS11_CONFIG to its configuration, runs the command
// and returns its exit code. For programs that load the built library and must not contain the mock's code.
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "mock_hsm.h"

int main(int argc, char **argv) {
  if (argc < 2) return 2;
  struct mock_hsm hsm;
  mock_retry_seconds = 50;  // handshakes take long on a busy machine
  mock_start(&hsm, 1);
  setenv("STRONGROOM_PKCS11_CONFIG", hsm.config, 1);
  pid_t child = fork();
  if (child == 0) {
    execvp(argv[1], argv + 1);
    perror(argv[1]);
    _exit(127);
  }
  int status = 0;
  waitpid(child, &status, 0);
  mock_stop(&hsm);
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
