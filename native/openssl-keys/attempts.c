#include "attempts.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/pbkdf2.h"

enum { REFUSALS = 64, HASH_ROUNDS = 1000 };
enum { AGAIN_AFTER = 60, TIMEOUT = 15 };  // seconds

// The format's version is part of the file's name, because programs of different releases can run at the same time.
static const char file_format[] = "/dev/shm/strongroom-logins-1-%lu";

static struct shared {
  uint64_t is_ready;
  // The process that is trying a PIN: now() of its attempt in the upper half, its process id in the lower half. 0:
  // none.
  _Atomic uint64_t turn;
  uint8_t salt[16];
  struct {
    uint8_t pin[32];
    uint64_t at;         // now(); 0: the entry is free
  } refusals[REFUSALS];  // only the process whose turn it is changes them
} * shared;

static uint64_t started;  // when this process, or the one that it was forked from, was started

static uint64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_BOOTTIME, &time);
  return (uint64_t)time.tv_sec + 1;
}

static struct shared *map(int fd) {
  void *memory =
      mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, fd < 0 ? MAP_SHARED | MAP_ANONYMOUS : MAP_SHARED, fd, 0);
  if (memory == MAP_FAILED) return NULL;
  struct shared *s = memory;
  if (!s->is_ready) s->is_ready = getrandom(s->salt, sizeof s->salt, 0) == sizeof s->salt;
  return s;
}

// Refuses a file with this name that another user has created.
static struct shared *map_file(void) {
  char path[64];
  struct stat status;
  snprintf(path, sizeof path, file_format, (unsigned long)geteuid());
  int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
  if (fd < 0) return NULL;
  bool good = fstat(fd, &status) == 0 && S_ISREG(status.st_mode) && status.st_uid == geteuid() &&
              (status.st_mode & 077) == 0 && flock(fd, LOCK_EX) == 0 && ftruncate(fd, sizeof *shared) == 0;
  struct shared *s = good ? map(fd) : NULL;
  flock(fd, LOCK_UN);  // the mapping would otherwise keep the lock
  close(fd);
  return s;
}

bool attempts_prepare(void) {
  started = now();
  shared = map_file();
  if (shared == NULL) shared = map(-1);  // without the file, only forked processes share it
  return shared != NULL;
}

static bool has_ended(uint64_t turn) {
  return (turn >> 32) + TIMEOUT <= now() || (kill((pid_t)(uint32_t)turn, 0) != 0 && errno == ESRCH);
}

static bool take_turn(struct attempt *attempt) {
  static const struct timespec moment = {.tv_nsec = 5000000};
  for (uint64_t until = now() + TIMEOUT; now() < until; nanosleep(&moment, NULL)) {
    uint64_t other = atomic_load(&shared->turn);
    attempt->turn = now() << 32 | (uint32_t)getpid();
    if ((other == 0 || has_ended(other)) && atomic_compare_exchange_strong(&shared->turn, &other, attempt->turn))
      return true;
  }
  return false;
}

static void end_turn(const struct attempt *attempt) {
  uint64_t mine = attempt->turn;
  // Does nothing if this turn took too long and another process has taken over.
  atomic_compare_exchange_strong(&shared->turn, &mine, 0);
}

static void hash(struct attempt *attempt, const uint8_t *cluster, const char *pin) {
  uint8_t salt[sizeof shared->salt + ATTEMPT_CLUSTER];
  memcpy(salt, shared->salt, sizeof shared->salt);
  memcpy(salt + sizeof shared->salt, cluster, ATTEMPT_CLUSTER);
  if (!sr_pbkdf2(pin, strlen(pin), salt, sizeof salt, HASH_ROUNDS, attempt->pin, sizeof attempt->pin))
    memset(attempt->pin, 0, sizeof attempt->pin);
}

static int find(const struct attempt *attempt) {
  for (int i = 0; i < REFUSALS; i++)
    if (shared->refusals[i].at != 0 && memcmp(shared->refusals[i].pin, attempt->pin, sizeof attempt->pin) == 0)
      return i;
  return -1;
}

enum attempt_permission attempt_begin(struct attempt *attempt, const uint8_t cluster[ATTEMPT_CLUSTER], const char *pin,
                                      bool insist) {
  hash(attempt, cluster, pin);
  if (!take_turn(attempt)) return ATTEMPT_BUSY;
  int known = find(attempt);
  if (known < 0 || insist) return ATTEMPT_PERMITTED;
  uint64_t at = shared->refusals[known].at;
  if (at < started && at + AGAIN_AFTER <= now()) return ATTEMPT_PERMITTED;
  end_turn(attempt);
  return ATTEMPT_REFUSED_BEFORE;
}

void attempt_end(const struct attempt *attempt, bool refused) {
  int place = find(attempt);
  if (place >= 0) shared->refusals[place].at = 0;
  if (refused) {
    for (int i = place = 0; i < REFUSALS; i++)
      if (shared->refusals[i].at < shared->refusals[place].at) place = i;  // a free entry, or the oldest
    memcpy(shared->refusals[place].pin, attempt->pin, sizeof attempt->pin);
    shared->refusals[place].at = now();
  }
  end_turn(attempt);
}
