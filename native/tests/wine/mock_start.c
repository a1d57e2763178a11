// The mock HSMs stay Linux processes (../hosts/mock_process.c). Wine maps their files as shared memory.
#include <stdio.h>
#include <windows.h>

#include "base/system.h"
#include "mock_hsm.h"

int mock_certificate_seconds = 86400, mock_retry_seconds = 4;

static void start(struct mock_hsm *hsm, const char *directory, unsigned number, int key_hash_in_config) {
  char path[128];
  snprintf(path, sizeof path, "%s/%u", directory, number);
  if (shell("build/mock_process %s %u %d %d %d", directory, number, key_hash_in_config, mock_certificate_seconds,
            mock_retry_seconds) != 0)
    abort();
  HANDLE file = CreateFileA(path, GENERIC_READ | GENERIC_WRITE, 0, NULL, OPEN_EXISTING, 0, NULL);
  struct mock_shared *shared =
      MapViewOfFile(CreateFileMappingA(file, NULL, PAGE_READWRITE, 0, 0, NULL), FILE_MAP_WRITE, 0, 0, 0);
  hsm->control = &shared->control;
  hsm->pid = shared->pid;
  hsm->port = shared->port;
  hsm->other_port = shared->other_port;
}

void mock_start(struct mock_hsm *hsm, int key_hash_in_config) {
  *hsm = (struct mock_hsm){0};
  snprintf(hsm->directory, sizeof hsm->directory, "/tmp/strongroom-mock-%llx", sr_any_number());
  snprintf(hsm->config, sizeof hsm->config, "%s/config.json", hsm->directory);
  if (!CreateDirectoryA(hsm->directory, NULL)) abort();
  start(hsm, hsm->directory, 0, key_hash_in_config);
}

void mock_start_beside(struct mock_hsm *hsm, const struct mock_hsm *first) {
  static unsigned started;
  *hsm = (struct mock_hsm){.first = first};
  start(hsm, first->directory, ++started, 0);
}

// Waits until no thread runs or sleeps any more.
static void halt(const struct mock_hsm *hsm, const char *signal) {
  shell("p=%lld; kill -%s $p; while grep -qs '^State:.[RSD]' /proc/$p/task/*/status; do :; done", hsm->pid, signal);
}

void mock_pause(const struct mock_hsm *hsm) { halt(hsm, "STOP"); }

void mock_resume(const struct mock_hsm *hsm) { shell("kill -CONT %lld", hsm->pid); }

void mock_stop(struct mock_hsm *hsm) {
  halt(hsm, "KILL");
  if (hsm->first == NULL) shell("rm -r %s", hsm->directory);
}
