#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <linux/futex.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/un.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

#include "base/system.h"

const bool sr_system_forks = true;

bool sr_system_prepare(void (*before_fork)(void), void (*in_parent)(void), void (*in_child)(void)) {
  return pthread_atfork(before_fork, in_parent, in_child) == 0;
}

unsigned sr_processors(void) { return (unsigned)get_nprocs(); }

// The thread inherits the signal mask. On Linux, sigprocmask affects only the calling thread.
bool sr_thread_start(void *(*run)(void *), void *argument) {
  sigset_t all, before;
  pthread_t thread;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  bool is_started = pthread_create(&thread, NULL, run, argument) == 0;
  sigprocmask(SIG_SETMASK, &before, NULL);
  if (is_started) pthread_detach(thread);
  return is_started;
}

// If the kernel has no random data yet, the clock and the process id are sufficient.
uint64_t sr_any_number(void) {
  uint64_t number;
  return getrandom(&number, sizeof number, GRND_NONBLOCK) == sizeof number ? number : sr_now_ns() ^ (uint64_t)getpid();
}

const char *sr_environment(const char *name, char *room, size_t size) {
  (void)room, (void)size;
  return getenv(name);
}

// With an invalid address, write(2) and read(2) fail with EFAULT. Writing up to PIPE_BUF bytes to an empty pipe never
// blocks and is never partial.
static bool copy(const int ends[2], const void *from, void *to, size_t size) {
  return write(ends[1], from, size) == (ssize_t)size && read(ends[0], to, size) == (ssize_t)size;
}

bool sr_caller_memory_read(const void *from, void *to, size_t size) {
  int ends[2];
  if (size > SR_CALLER_BYTES || pipe2(ends, O_CLOEXEC) != 0) return false;
  bool done = copy(ends, from, to, size);
  close(ends[0]);
  close(ends[1]);
  return done;
}

bool sr_caller_memory_replace(void *at, const void *expected, const void *with, size_t size) {
  uint8_t now[SR_CALLER_BYTES];
  int ends[2];
  if (size > SR_CALLER_BYTES || pipe2(ends, O_CLOEXEC) != 0) return false;
  bool done = copy(ends, at, now, size) && memcmp(now, expected, size) == 0 && copy(ends, with, at, size);
  close(ends[0]);
  close(ends[1]);
  return done;
}

uint64_t sr_now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

uint64_t sr_now_with_sleep(void) {
  struct timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / SR_MILLISECOND;
}

void sr_sleep(uint64_t milliseconds) {
  nanosleep(&(struct timespec){(time_t)(milliseconds / 1000), (long)(milliseconds % 1000) * 1000000}, NULL);
}

const bool sr_system_has_short_waits = true;

void sr_futex_wait(_Atomic uint32_t *word, uint32_t expected, uint32_t bits, uint64_t until) {
  struct timespec limit = {(time_t)(until / 1000000000), (long)(until % 1000000000)};
  syscall(SYS_futex, word, FUTEX_WAIT_BITSET_PRIVATE, expected, until != 0 ? &limit : NULL, NULL, bits);
}

void sr_futex_wake(_Atomic uint32_t *word, uint32_t bits) {
  syscall(SYS_futex, word, FUTEX_WAKE_BITSET_PRIVATE, INT_MAX, NULL, NULL, bits);
}

bool sr_rwlock_init(pthread_rwlock_t *lock) {
  pthread_rwlockattr_t attributes;
  if (pthread_rwlockattr_init(&attributes) != 0) return false;
  bool good = pthread_rwlockattr_setkind_np(&attributes, PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP) == 0 &&
              pthread_rwlock_init(lock, &attributes) == 0;
  pthread_rwlockattr_destroy(&attributes);
  return good;
}

int sr_resolve(const char *host, const char *port, struct sr_address *found, int room, char *error, size_t error_size) {
  struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV}, *list = NULL;
  int failed = getaddrinfo(host, port, &hints, &list);
  hints.ai_flags = AI_NUMERICSERV | AI_ADDRCONFIG;
  if (failed != 0 && (failed = getaddrinfo(host, port, &hints, &list)) != 0) {
    snprintf(error, error_size, "%s", gai_strerror(failed));
    return failed == EAI_AGAIN ? SR_AGAIN : 0;
  }
  int count = 0;
  for (struct addrinfo *a = list; a != NULL && count < room && a->ai_addrlen <= sizeof found->bytes; a = a->ai_next) {
    found[count] = (struct sr_address){.family = a->ai_family, .size = (int)a->ai_addrlen};
    memcpy(found[count++].bytes, a->ai_addr, a->ai_addrlen);
  }
  freeaddrinfo(list);
  return count;
}

int sr_socket_new(const struct sr_address *to) {
  return socket(to->family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

bool sr_socket_connect(int fd, const struct sr_address *to) {
  return connect(fd, (const struct sockaddr *)to->bytes, (socklen_t)to->size) == 0 || errno == EINPROGRESS ||
         errno == EINTR;
}

bool sr_socket_finish(int fd) {
  int problem, on = 1;
  if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &problem, &(socklen_t){sizeof problem}) != 0) return false;
  if ((errno = problem) != 0) return false;
  struct timeval tick = {.tv_usec = SR_TICK * 1000};
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  // From now on, receiving blocks for one tick. So a reply needs one system call instead of poll and recv.
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &tick, sizeof tick);
  return fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) & ~O_NONBLOCK) == 0;
}

bool sr_socket_was_refused(void) { return errno == ECONNREFUSED; }

void sr_socket_explain(char *error, size_t error_size) { snprintf(error, error_size, "%s", strerror(errno)); }

int sr_socket_wait(int fd, int events, int milliseconds) {
  struct pollfd p = {.fd = fd, .events = (events & SR_READABLE ? POLLIN : 0) | (events & SR_WRITABLE ? POLLOUT : 0)};
  if (poll(&p, 1, milliseconds) <= 0) return 0;
  return (p.revents & POLLIN ? SR_READABLE : 0) | (p.revents & POLLOUT ? SR_WRITABLE : 0) |
         (p.revents & ~(POLLIN | POLLOUT) ? SR_BROKEN : 0);
}

static ssize_t result_of(ssize_t n) {
  return n > 0 ? n : n < 0 && (errno == EAGAIN || errno == EINTR) ? SR_AGAIN : SR_FAILED;
}

ssize_t sr_socket_send(int fd, const void *data, size_t size) {
  return result_of(send(fd, data, size, MSG_NOSIGNAL | MSG_DONTWAIT));
}

ssize_t sr_socket_receive(int fd, void *room, size_t size, enum sr_receive how) {
  return result_of(recv(fd, room, size, how == SR_WAIT_A_TICK ? 0 : MSG_DONTWAIT));
}

void sr_socket_abort(int fd) { setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger)); }

void sr_socket_close(int fd) { close(fd); }

union ip_address {
  struct sockaddr any;
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
};

static bool is_same_host(const union ip_address *own, const union ip_address *peer) {
  if (peer->any.sa_family == AF_INET6) return IN6_ARE_ADDR_EQUAL(&own->v6.sin6_addr, &peer->v6.sin6_addr);
  return own->v4.sin_addr.s_addr == peer->v4.sin_addr.s_addr || ntohl(peer->v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
}

bool sr_local_place(int fd, char *place, size_t size) {
  enum { NETNS_COOKIE = 71 };  // SO_NETNS_COOKIE, since Linux 5.14
  union ip_address own = {0}, peer = {0};
  unsigned long long cookie;
  char boot[36];
  if (getsockname(fd, &own.any, &(socklen_t){sizeof own}) != 0 ||
      getpeername(fd, &peer.any, &(socklen_t){sizeof peer}) != 0 || !is_same_host(&own, &peer) ||
      getsockopt(fd, SOL_SOCKET, NETNS_COOKIE, &cookie, &(socklen_t){sizeof cookie}) != 0)
    return false;
  int file = sr_file_open("/proc/sys/kernel/random/boot_id");
  if (file < 0) return false;
  bool known = read(file, boot, sizeof boot) == sizeof boot;
  close(file);
  return known && snprintf(place, size, "%.36s %llu %u", boot, cookie, ntohs(own.v4.sin_port)) < (int)size;
}

int sr_local_listen(const uint8_t name[16]) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  char *end = stpcpy(address.sun_path + 1, "strongroom-");  // an abstract name begins with a zero byte
  for (unsigned i = 0; i < 16; i++) end += sprintf(end, "%02x", name[i]);
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  enum { PASS_RIGHTS = 83 };  // since Linux 6.16. Closing descriptors that a stranger has sent could block
  setsockopt(fd, SOL_SOCKET, PASS_RIGHTS, &(int){0}, sizeof(int));
  if (fd < 0 || (bind(fd, (struct sockaddr *)&address, (socklen_t)(end - (char *)&address)) == 0 && listen(fd, 1) == 0))
    return fd;
  close(fd);
  return -1;
}

int sr_local_accept(int listener, uint64_t user) {
  struct ucred peer;
  int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (fd < 0 || (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) == 0 && peer.uid == user))
    return fd;
  close(fd);
  return -1;
}

const char *sr_config_file(const char *name, char *room, size_t size) {
  snprintf(room, size, "/opt/cloudhsm/etc/%s", name);
  return room;
}

int sr_file_open(const char *path) { return open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY); }

int sr_file_open_log(const char *path) {
  return open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0640);
}

static bool describe(const struct stat *s, struct sr_file_status *status) {
  *status = (struct sr_file_status){s->st_dev, s->st_ino, s->st_size, s->st_mtime, S_ISREG(s->st_mode)};
  return true;
}

bool sr_file_status(int fd, struct sr_file_status *status) {
  struct stat s;
  return fstat(fd, &s) == 0 && describe(&s, status);
}

bool sr_path_status(const char *path, struct sr_file_status *status) {
  struct stat s;
  return stat(path, &s) == 0 && describe(&s, status);
}

// Asking with prctl could itself kill the program.
static bool may_have_seccomp_filter(void) {
  char status[4096] = "";
  int fd = sr_file_open("/proc/thread-self/status");
  if (fd < 0) return true;
  bool is_read = read(fd, status, sizeof status - 1) > 0;
  close(fd);
  return !is_read || strstr(status, "\nSeccomp:\t0") == NULL;
}

// Needs only the system calls of the log. One write covers the whole old text, so the file is never truncated.
static bool overwrite(const char *path, const char *text, size_t size) {
  enum { MIN_SIZE = 4096 };  // simultaneous writers then write the same length
  int fd = open(path, O_WRONLY | O_CREAT | O_DSYNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0644);
  if (fd < 0) return false;
  struct stat old;
  size_t total = size > MIN_SIZE ? size : MIN_SIZE;
  if (fstat(fd, &old) == 0 && (size_t)old.st_size > total) total = (size_t)old.st_size;
  char *padded = malloc(total);
  bool is_written = false;
  if (padded != NULL) {
    memset(padded, ' ', total);
    memcpy(padded, text, size);
    errno = ENOSPC;  // a short write does not set it
    is_written = write(fd, padded, total) == (ssize_t)total;
  }
  int cause = errno;
  free(padded);
  close(fd);
  errno = cause;
  return is_written;
}

// Programs under a filter can only overwrite the file. So all users who can replace it may also write it. `strongroom
// connect` has the same rule (FileRights.AddWriters).
static bool open_to_folders_writers(int fd, const char *path) {
  char folder[1100];
  struct stat status;
  mode_t mode = 0644;
  snprintf(folder, sizeof folder, "%s", path);
  const char *name = dirname(folder);
  if (stat(name, &status) == 0 && (status.st_mode & S_ISVTX) == 0) {
    bool has_group = fchown(fd, status.st_uid, status.st_gid) == 0 || fchown(fd, (uid_t)-1, status.st_gid) == 0;
    // If the folder has an ACL, its group bits are the ACL's mask.
    char acl[4096];
    ssize_t acl_size = getxattr(name, "system.posix_acl_access", acl, sizeof acl);
    if (acl_size > 0) has_group = has_group && fsetxattr(fd, "system.posix_acl_access", acl, (size_t)acl_size, 0) == 0;
    mode |= status.st_mode & (has_group ? S_IWGRP | S_IWOTH : S_IWOTH);
  }
  return fchmod(fd, mode) == 0;
}

bool sr_file_publish(const char *path, const char *text, size_t size) {
  if (may_have_seccomp_filter()) return overwrite(path, text, size);
  char draft[1100];
  snprintf(draft, sizeof draft, "%s.XXXXXX", path);
  int fd = mkostemp(draft, O_CLOEXEC);
  if (fd < 0) return false;
  errno = ENOSPC;  // a short write does not set it
  bool is_written = write(fd, text, size) == (ssize_t)size && open_to_folders_writers(fd, path) && fsync(fd) == 0 &&
                    rename(draft, path) == 0;
  int cause = errno;
  close(fd);
  if (!is_written) unlink(draft);
  errno = cause;
  return is_written;
}

void sr_file_rename(const char *from, const char *to) {
  syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE);
}

void sr_file_replace(int fd, int next) { dup3(next, fd, O_CLOEXEC); }
