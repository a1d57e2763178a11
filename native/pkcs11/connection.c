#include "connection.h"

#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fork.h"
#include "protocol.g.h"
#include "system.h"

enum {
  RECEIVE_SIZE = 64 << 10,
  RECORD_SIZE = 16 << 10,  // maximum plaintext of one TLS record
  INBOX_KEPT = 256 << 10,  // a larger inbox is freed after use
  INBOX_LIMIT = 4 << 20,   // maximum data that is read ahead
  MAX_ADDRESSES = 32,      // of one host name
  MAX_SILENCE = 1000,      // milliseconds after which a waiting thread checks again whether the HSM still answers
  WATCH = 100000,          // nanoseconds in which a thread polls for a reply before it sleeps
  YIELDED = 20000,         // nanoseconds; if a yield took longer, another thread was running
  WATCH_RESTS = 6,         // after this many failures in a row, only every 2^6th reply is polled for
};

void sr_connection_init(struct sr_connection *c, const _Atomic bool *interrupted) {
  *c = (struct sr_connection){.interrupted = interrupted};
  atomic_init(&c->fd, -1);
  atomic_init(&c->spare, -1);
}

bool sr_connection_is_open(const struct sr_connection *c) {
  return atomic_load_explicit(&c->fd, memory_order_relaxed) >= 0;
}

void sr_connection_expect(struct sr_connection *c, uint64_t now, uint64_t silence) {
  c->silent_since = now;
  c->silence = silence;
  c->has_heard = false;
}

static bool was_silent_too_long(struct sr_connection *c, uint64_t now) {
  if (c->has_heard) {
    c->has_heard = false;
    c->silent_since = now;
  }
  if (c->silence == 0 || now - c->silent_since < c->silence) return false;
  if (c->wait_on == NULL || !c->wait_on(c->owner)) return true;
  c->silent_since = sr_now();
  c->silence = c->silence * 2 < MAX_SILENCE ? c->silence * 2 : MAX_SILENCE;
  return false;
}

// Called at each tick of every wait.
static bool past(struct sr_connection *c, uint64_t deadline) {
  uint64_t now = sr_now();
  return now >= deadline || atomic_load(c->interrupted) || was_silent_too_long(c, now) ||
         (c->awaited != NULL && sr_connection_has_input(c->awaited));
}

static int wait_for(int fd, int events, uint64_t deadline) {
  uint64_t now = sr_now(), left = deadline > now ? deadline - now : 0;
  return sr_socket_wait(fd, events, left < SR_TICK ? (int)left : SR_TICK);
}

// The descriptor is stored in the connection under the fork lock, so that a child knows every descriptor that it
// inherits.
static int make_socket(struct sr_connection *c, const struct sr_address *to) {
  sr_openssl_enter();
  int fd = sr_socket_new(to);
  atomic_store(&c->fd, fd);
  sr_openssl_leave();
  return fd;
}

static void drop_socket(struct sr_connection *c) {
  sr_openssl_enter();
  int fd = atomic_exchange(&c->fd, -1);
  if (fd >= 0) sr_socket_close(fd);
  sr_openssl_leave();
}

static enum sr_io connect_to(struct sr_connection *c, const struct sr_address *address, uint64_t deadline) {
  int fd = make_socket(c, address);
  if (fd < 0 || !sr_socket_connect(fd, address)) return SR_IO_CLOSED;
  while (wait_for(fd, SR_WRITABLE, deadline) == 0)
    if (past(c, deadline)) return SR_IO_TIMEOUT;
  return sr_socket_finish(fd) ? SR_IO_OK : SR_IO_CLOSED;
}

static enum sr_io connect_host(struct sr_connection *c, const struct sr_hsm_address *to, uint64_t deadline, char *error,
                               size_t error_size) {
  struct sr_address found[MAX_ADDRESSES];
  char port[8], cause[256] = "";
  snprintf(port, sizeof port, "%u", to->port);
  unsigned count = sr_resolve(to->host, port, found, MAX_ADDRESSES, cause, sizeof cause);
  enum sr_io io = SR_IO_CLOSED;
  for (unsigned i = 0; i < count; i++) {
    if ((io = connect_to(c, &found[i], deadline)) == SR_IO_OK) return io;
    sr_socket_explain(cause, sizeof cause);
    drop_socket(c);
  }
  if (count == 0) snprintf(error, error_size, "%s: %s", to->host, cause);
  else
    snprintf(error, error_size, "%s port %s: %s", to->host, port, io == SR_IO_TIMEOUT ? "Connection timed out" : cause);
  return io;
}

static enum sr_io read_some(struct sr_connection *c, enum sr_receive how);

// Waits for a tick, or until the socket accepts more. `flow`: read incoming data meanwhile.
static enum sr_io wait_for_room(struct sr_connection *c, uint64_t deadline, bool flow) {
  if (past(c, deadline)) return SR_IO_TIMEOUT;
  int events = flow && c->end - c->start < INBOX_LIMIT ? SR_READABLE | SR_WRITABLE : SR_WRITABLE;
  enum sr_io io = wait_for(c->fd, events, deadline) & SR_READABLE ? read_some(c, SR_NO_WAIT) : SR_IO_OK;
  return io == SR_IO_TIMEOUT ? SR_IO_OK : io;
}

// Sends the output of TLS.
static enum sr_io flush(struct sr_connection *c, uint64_t deadline, bool flow) {
  size_t sent = 0, size;
  bool has_waited = false;
  const uint8_t *data = sr_tls_output(c->tls, &size);
  while (sent < size) {
    ssize_t n = sr_socket_send(c->fd, data + sent, size - sent);
    if (n >= 0) {
      sent += (size_t)n;
      c->has_heard |= has_waited;
      continue;
    }
    enum sr_io io = n == SR_FAILED ? SR_IO_CLOSED : wait_for_room(c, deadline, flow);
    if (io != SR_IO_OK) return io;
    has_waited = true;
    data = sr_tls_output(c->tls, &size);  // a key update may have moved the data
  }
  sr_tls_output_sent(c->tls);
  return SR_IO_OK;
}

static enum sr_io send_locally(struct sr_connection *c, struct sr_piece *pieces, unsigned count, uint64_t deadline) {
  for (bool has_waited = false;; has_waited = true) {
    ssize_t n = sr_local_send(c->fd, pieces, count);
    if (n == SR_FAILED) return SR_IO_CLOSED;
    size_t sent = n > 0 ? (size_t)n : 0;
    c->has_heard |= has_waited && sent > 0;
    for (; count > 0 && sent >= pieces->size; pieces++, count--) sent -= pieces->size;
    if (count == 0) return SR_IO_OK;
    *pieces = (struct sr_piece){pieces->data + sent, pieces->size - sent};
    enum sr_io io = wait_for_room(c, deadline, true);
    if (io != SR_IO_OK) return io;
  }
}

// Joins the pieces to full records, and encrypts them. Uses `received` as scratch space.
static bool write_records(struct sr_connection *c, const struct sr_piece *pieces, unsigned count) {
  size_t filled = 0, used = 0;
  bool good = true;
  for (unsigned i = 0; i < count; i++) {
    for (size_t at = 0, part; good && at < pieces[i].size; at += part) {
      part = pieces[i].size - at < RECORD_SIZE - filled ? pieces[i].size - at : RECORD_SIZE - filled;
      if (part == RECORD_SIZE) {
        good = sr_tls_write(c->tls, pieces[i].data + at, part);
        continue;
      }
      memcpy(c->received + filled, pieces[i].data + at, part);
      filled += part;
      if (filled > used) used = filled;
      if (filled == RECORD_SIZE) good = sr_tls_write(c->tls, c->received, filled);
      filled %= RECORD_SIZE;
    }
  }
  good = good && sr_tls_write(c->tls, c->received, filled);
  sr_wipe(c->received, used);
  return good;
}

static enum sr_io shake_hands(struct sr_connection *c, uint64_t deadline, char *error, size_t error_size) {
  for (;;) {
    enum sr_tls_step step = sr_tls_handshake(c->tls, error, error_size);
    enum sr_io io = flush(c, deadline, false);
    if (step == SR_TLS_UNTRUSTED) return SR_IO_UNTRUSTED;
    if (step == SR_TLS_FAILED) return SR_IO_CLOSED;
    if (io == SR_IO_OK && step == SR_TLS_DONE) return SR_IO_OK;
    ssize_t n = -1;
    while (io == SR_IO_OK) {
      n = sr_socket_receive(atomic_load(&c->fd), c->received, RECEIVE_SIZE, SR_WAIT_A_TICK);
      if (n > 0) c->silent_since = sr_now();
      if (n > 0) break;
      if (n == SR_FAILED) io = SR_IO_CLOSED;
      else if (past(c, deadline)) io = SR_IO_TIMEOUT;
    }
    if (io == SR_IO_OK && !sr_tls_feed(c->tls, c->received, (size_t)n)) io = SR_IO_MEMORY;
    if (io != SR_IO_OK) {
      snprintf(error, error_size, "TLS handshake: %s",
               io == SR_IO_TIMEOUT ? "the server did not reply in time" : "the connection was closed");
      return io;
    }
  }
}

enum sr_io sr_connection_open(struct sr_connection *c, const struct sr_hsm_address *address,
                              struct sr_tls_context *context, uint64_t deadline, uint8_t key_hash[32], char *error,
                              size_t error_size) {
  enum sr_io io = connect_host(c, address, deadline, error, error_size);
  if (io != SR_IO_OK) return io;
  c->silent_since = sr_now();
  c->start = c->end = 0;
  if (c->received == NULL) c->received = malloc(RECEIVE_SIZE);
  c->tls = sr_tls_new(context);
  if (c->received == NULL || c->tls == NULL) {
    snprintf(error, error_size, "out of memory");
    io = SR_IO_MEMORY;
  } else {
    io = shake_hands(c, deadline, error, error_size);
  }
  if (io == SR_IO_OK && !sr_tls_peer_key_hash(c->tls, key_hash)) {
    snprintf(error, error_size, "the server's public key can't be read");
    io = SR_IO_UNTRUSTED;
  }
  if (io != SR_IO_OK) sr_connection_close(c, false);
  c->last_used = sr_now();
  return io;
}

static void drop_tls(struct sr_connection *c) {
  sr_tls_free(c->tls);
  free(c->received);
  c->tls = NULL;
  c->received = NULL;
}

void sr_connection_move_to_spare(struct sr_connection *c) {
  sr_openssl_enter();
  sr_socket_close(atomic_exchange(&c->fd, atomic_exchange(&c->spare, -1)));
  sr_openssl_leave();
  drop_tls(c);
  c->is_local = true;
}

bool sr_connection_has_ended(struct sr_connection *c) {
  uint64_t now = sr_now();
  if (now - c->last_used < 100) return false;  // busy connections are not checked, because they notice it anyway
  uint8_t byte;
  ssize_t n = sr_socket_receive(atomic_load(&c->fd), &byte, 1, SR_PEEK);
  if (n < 0) return n == SR_FAILED;
  // Data arrived although there is no pending request. It is a session ticket or a close_notify.
  return read_some(c, SR_NO_WAIT) != SR_IO_OK;
}

bool sr_connection_has_input(const struct sr_connection *c) {
  return sr_socket_wait(atomic_load(&c->fd), SR_READABLE, 0) != 0;
}

enum sr_io sr_connection_send(struct sr_connection *c, struct sr_piece *pieces, unsigned count, uint64_t deadline) {
  if (c->is_local) return send_locally(c, pieces, count, deadline);
  return write_records(c, pieces, count) ? flush(c, deadline, true) : SR_IO_CLOSED;
}

bool sr_connection_yield(struct sr_connection *c) {
  enum { TIME_SLICE = 1500000, PAUSE = 100000000 };  // nanoseconds
  uint64_t before = sr_now_ns();
  if (before < c->no_yield_until) return false;
  sched_yield();
  uint64_t after = sr_now_ns();
  if (after - before < TIME_SLICE) return true;
  // A single long yield also happens on an idle machine.
  if (before < c->no_yield_until + PAUSE / 10) c->no_yield_until = after + PAUSE;
  else c->no_yield_until = after;
  return false;
}

// Polls for a reply. Returns whether it arrived in time.
static bool watch(struct sr_connection *c) {
  uint64_t begun = sr_now_ns(), now = begun;
  while (now - begun < WATCH) {
    uint8_t byte;
    if (sr_socket_receive(c->fd, &byte, 1, SR_PEEK) != SR_AGAIN) return true;
    if (!sr_connection_yield(c)) return false;
    uint64_t before = now;
    now = sr_now_ns();
    if (now - before > YIELDED) return false;
  }
  return false;
}

void sr_connection_watch(struct sr_connection *c) {
  if (c->watch_rest > 0) {
    c->watch_rest--;
  } else if (watch(c)) {
    c->watch_misses = 0;
  } else {
    if (c->watch_misses < WATCH_RESTS) c->watch_misses++;
    c->watch_rest = (1u << c->watch_misses) - 1;
  }
}

// Nothing after `end` is ever left uncleared, so the other functions need to clear only up to there.
static bool make_room(struct sr_connection *c, size_t more) {
  size_t used = c->end - c->start;
  if (c->capacity - c->end >= more) return true;
  if (c->capacity >= used + more && c->start >= used) {
    memcpy(c->inbox, c->inbox + c->start, used);
    sr_wipe(c->inbox + used, c->start);
  } else {
    size_t capacity = c->capacity == 0 ? 2 * RECORD_SIZE : c->capacity;
    while (capacity < used + more) capacity *= 2;
    uint8_t *inbox = malloc(capacity);
    if (inbox == NULL) return false;
    if (used > 0) memcpy(inbox, c->inbox + c->start, used);
    if (c->inbox != NULL) sr_wipe(c->inbox, c->end);
    free(c->inbox);
    c->inbox = inbox;
    c->capacity = capacity;
  }
  c->start = 0;
  c->end = used;
  return true;
}

// Waits in poll, because recv would also wake up when the HSM reads the request.
static enum sr_io read_locally(struct sr_connection *c, enum sr_receive how) {
  if (!make_room(c, RECEIVE_SIZE)) return SR_IO_MEMORY;
  ssize_t n = sr_socket_receive(c->fd, c->inbox + c->end, c->capacity - c->end, SR_NO_WAIT);
  if (n == SR_AGAIN && how == SR_WAIT_A_TICK && sr_socket_wait(c->fd, SR_READABLE, SR_TICK) != 0)
    return read_locally(c, SR_NO_WAIT);
  if (n < 0) return n == SR_AGAIN ? SR_IO_TIMEOUT : SR_IO_CLOSED;
  c->has_heard = true;
  c->end += (size_t)n;
  return SR_IO_OK;
}

// Calls recv once and decrypts everything that it returned.
static enum sr_io read_some(struct sr_connection *c, enum sr_receive how) {
  if (c->is_local) return read_locally(c, how);
  ssize_t n = sr_socket_receive(atomic_load_explicit(&c->fd, memory_order_relaxed), c->received, RECEIVE_SIZE, how);
  if (n < 0) return n == SR_AGAIN ? SR_IO_TIMEOUT : SR_IO_CLOSED;
  c->has_heard = true;
  size_t size = (size_t)n;
  for (;;) {
    if (!make_room(c, RECORD_SIZE)) return SR_IO_MEMORY;
    ssize_t got = sr_tls_exchange(c->tls, c->received, size, c->inbox + c->end, c->capacity - c->end);
    if (got < 0) return SR_IO_CLOSED;
    if (got == 0) return SR_IO_OK;
    c->end += (size_t)got;
    size = 0;
    if (!sr_tls_has_more(c->tls)) return SR_IO_OK;
  }
}

static size_t frame_size(const struct sr_connection *c) {
  const uint8_t *p = c->inbox + c->start;
  return (size_t)p[0] << 24 | (size_t)p[1] << 16 | (size_t)p[2] << 8 | p[3];
}

bool sr_connection_has_frame(const struct sr_connection *c) {
  size_t held = c->end - c->start;
  return held >= 4 && held - 4 >= frame_size(c);
}

enum sr_io sr_connection_frame(struct sr_connection *c, uint64_t deadline, const uint8_t **frame, size_t *size) {
  while (!sr_connection_has_frame(c)) {
    if (c->end - c->start >= 4 && frame_size(c) > SR_LIMIT_FRAME) return SR_IO_MALFORMED;
    enum sr_io io = read_some(c, SR_WAIT_A_TICK);
    if (io == SR_IO_TIMEOUT && past(c, deadline)) return SR_IO_TIMEOUT;
    if (io != SR_IO_OK && io != SR_IO_TIMEOUT) return io;
  }
  *size = frame_size(c);
  if (*size > SR_LIMIT_FRAME) return SR_IO_MALFORMED;
  *frame = c->inbox + c->start + 4;
  c->start += 4 + *size;
  return SR_IO_OK;
}

void sr_connection_wipe(struct sr_connection *c) {
  c->last_used = sr_now();
  if (c->inbox == NULL || c->start != c->end) return;
  sr_wipe(c->inbox, c->end);
  c->start = c->end = 0;
  if (c->capacity <= INBOX_KEPT) return;
  free(c->inbox);
  c->inbox = NULL;
  c->capacity = 0;
}

void sr_connection_close(struct sr_connection *c, bool polite) {
  if (c->tls != NULL && polite && sr_connection_is_open(c)) {
    c->silence = 0;
    sr_tls_close_notify(c->tls);
    flush(c, sr_now() + SR_TICK, false);
  }
  drop_socket(c);
  drop_tls(c);
  c->is_local = false;
  c->batches = 0;
  if (c->inbox != NULL) sr_wipe(c->inbox, c->end);
  free(c->inbox);
  c->inbox = NULL;
  c->start = c->end = c->capacity = 0;
}
