// Everything that differs between operating systems. ../system has one file for each of them. Beyond this, the library
// uses only C11, pthreads, and read, write and close. Paths and other texts are UTF-8.
#ifndef STRONGROOM_SYSTEM_H
#define STRONGROOM_SYSTEM_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/types.h>

// The process

extern const bool sr_system_forks;
// Must be called once before sockets are used. Registers the handlers of fork, if the system has it.
bool sr_system_prepare(void (*before_fork)(void), void (*in_parent)(void), void (*in_child)(void));
unsigned sr_processors(void);
// Starts a thread that gets no signals, and that nobody waits for. Returns false if that is not possible.
bool sr_thread_start(void *(*run)(void *), void *argument);
// Not for secrets.
uint64_t sr_any_number(void);
// Returns the value of a variable, which may be in `room`. NULL: it is not set, or does not fit.
const char *sr_environment(const char *name, char *room, size_t size);

// Memory

// Access to at most SR_CALLER_BYTES at an address from the caller. If it is invalid, these return false.
enum { SR_CALLER_BYTES = 4096 };
bool sr_caller_memory_read(const void *from, void *to, size_t size);
// Also returns false if the bytes are no longer equal to `expected`.
bool sr_caller_memory_replace(void *at, const void *expected, const void *with, size_t size);

// Clears a secret. The empty instruction keeps the compiler from removing the write.
static inline void sr_wipe(void *secret, size_t size) {
  memset(secret, 0, size);
  __asm__ volatile("" : : "r"(secret) : "memory");
}

// Time and waiting

#define SR_MILLISECOND UINT64_C(1000000)  // in nanoseconds
uint64_t sr_now_ns(void);  // nanoseconds of a monotonic clock
static inline uint64_t sr_now(void) { return sr_now_ns() / SR_MILLISECOND; }
uint64_t sr_now_with_sleep(void);  // milliseconds of a clock that also runs while the machine is suspended
void sr_sleep(uint64_t milliseconds);
// Sleeps if the word has this value, until a wake has one of these bits. It can return without a reason.
// `until` is a time of sr_now_ns, or 0 for no limit. A limit needs sr_system_has_short_waits.
void sr_futex_wait(_Atomic uint32_t *word, uint32_t expected, uint32_t bits, uint64_t until);
extern const bool sr_system_has_short_waits;  // of less than a millisecond
void sr_futex_wake(_Atomic uint32_t *word, uint32_t bits);
// Creates a lock whose new readers wait behind a waiting writer.
bool sr_rwlock_init(pthread_rwlock_t *lock);

// TCP sockets, which child programs do not inherit

enum { SR_AGAIN = -1, SR_FAILED = -2 };
enum { SR_READABLE = 1, SR_WRITABLE = 2, SR_BROKEN = 4 };
enum { SR_TICK = 200 };  // milliseconds after which a waiting thread checks the time and whether C_Finalize has begun
enum sr_receive { SR_WAIT_A_TICK, SR_NO_WAIT };

struct sr_address {
  int family, size;
  uint64_t bytes[4];  // sockaddr_in or sockaddr_in6
};

// Returns the number of addresses, or SR_AGAIN if the name servers have failed. Without an address, it sets `error`.
int sr_resolve(const char *host, const char *port, struct sr_address *found, int room, char *error, size_t error_size);
int sr_socket_new(const struct sr_address *to);  // -1 after a failure
// Begins to connect. Wait until the socket is writable or broken, and then call sr_socket_finish.
bool sr_socket_connect(int socket, const struct sr_address *to);
bool sr_socket_finish(int socket);
// Whether the last of these three calls has failed because no process listens at the address.
bool sr_socket_was_refused(void);
// Describes why the last of these three calls has failed.
void sr_socket_explain(char *error, size_t error_size);
// Returns the events that have happened, or 0.
int sr_socket_wait(int socket, int events, int milliseconds);
// These return the number of bytes, SR_AGAIN or SR_FAILED. The end of the connection is a failure. Sending never waits.
ssize_t sr_socket_send(int socket, const void *data, size_t size);
ssize_t sr_socket_receive(int socket, void *room, size_t size, enum sr_receive how);
// Makes sr_socket_close drop the data that the peer has not received yet.
void sr_socket_abort(int socket);
void sr_socket_close(int socket);

// Unix sockets to an HSM on this machine. Wait, receive and close with the functions above.

// Writes the `place` of ConnectLocalSocket. False: the TCP socket's peer is another machine, or the system can't tell.
bool sr_local_place(int socket, char *place, size_t size);
// These return a socket, or -1. Neither waits.
// Send with sr_socket_send. The documented seccomp filter does not allow sendmsg.
int sr_local_listen(const uint8_t name[16]);
int sr_local_accept(int listener, uint64_t user);  // fails if another user has connected

// Files. Failures set errno. An open file can be renamed.

struct sr_file_status {
  uint64_t device, number;  // together, they identify the file
  int64_t size, modified;   // bytes, and seconds since 1970
  bool is_regular;
};

// Returns the path of a file in CloudHSM's folder for configurations, in `room`.
const char *sr_config_file(const char *name, char *room, size_t size);
// These return a descriptor, or -1. Each write to a log is appended as a whole. A log's link is not followed.
int sr_file_open(const char *path);
int sr_file_open_log(const char *path);
bool sr_file_status(int fd, struct sr_file_status *status);
bool sr_path_status(const char *path, struct sr_file_status *status);
// Replaces a file completely or not at all. Everybody can read the new one, and the folder's writers can write it.
// Not available on Windows.
// A seccomp filter may forbid the calls for that. Under one, the file is overwritten, and padded with spaces.
bool sr_file_publish(const char *path, const char *text, size_t size);
// Does nothing if `to` exists.
void sr_file_rename(const char *from, const char *to);
// Makes `fd` refer to the file of `next`, while other threads write to it.
void sr_file_replace(int fd, int next);

#endif
