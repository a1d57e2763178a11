#include "caller_memory.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

enum { MAX_COUNT = 4096 };  // PIPE_BUF: writing this many bytes to an empty pipe never blocks and is never partial

// Copies through a pipe. With an invalid address, write(2) and read(2) fail with EFAULT, while a normal copy would end
// the process with SIGSEGV.
static bool copy(const int ends[2], const void *from, void *to, size_t size) {
  return write(ends[1], from, size) == (ssize_t)size && read(ends[0], to, size) == (ssize_t)size;
}

bool sr_caller_memory_read(const void *from, void *to, size_t size) {
  int ends[2];
  if (size > MAX_COUNT || pipe2(ends, O_CLOEXEC) != 0) return false;
  bool done = copy(ends, from, to, size);
  close(ends[0]);
  close(ends[1]);
  return done;
}

bool sr_caller_memory_replace(void *at, const void *expected, const void *with, size_t size) {
  uint8_t now[MAX_COUNT];
  int ends[2];
  if (size > MAX_COUNT || pipe2(ends, O_CLOEXEC) != 0) return false;
  bool done = copy(ends, at, now, size) && memcmp(now, expected, size) == 0 && copy(ends, with, at, size);
  close(ends[0]);
  close(ends[1]);
  return done;
}
