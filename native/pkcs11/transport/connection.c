#include "transport/connection.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fork.h"
#include "base/protocol.g.h"
#include "transport/lookup.h"

enum {
  RECEIVE_SIZE = 160 << 10,  // a whole batch of replies on a Unix socket
  RECORD_SIZE = 16 << 10,    // maximum plaintext of one TLS record
  PREFER_NEW = 200,          // milliseconds for a look-up, before the last address is tried
  MAX_LOOKUP = 15000,        // a silent name server costs 5 s (resolv.conf(5)), and a host has up to three
  MAX_WAIT = 15000,          // milliseconds for all steps of a wait, even if the HSM is never silent for long
};

uint64_t sr_waited_since(uint64_t begun) {
  const uint64_t waited = sr_now_ns() - begun, longest = 2 * SR_TICK * SR_MILLISECOND;
  return waited < longest ? waited : longest;
}

const char *sr_io_cause(enum sr_io io) {
  return io == SR_IO_TIMEOUT     ? "the HSM did not reply in time"
         : io == SR_IO_MALFORMED ? "the HSM sent a malformed frame"
         : io == SR_IO_MEMORY    ? "out of memory"
                                 : "the HSM closed the connection";
}

void sr_connection_init(struct sr_connection *c, const _Atomic bool *interrupted) {
  *c = (struct sr_connection){.fd = -1, .spare = -1, .interrupted = interrupted};
  pthread_mutex_init(&c->tls_lock, NULL);
}

void sr_connection_destroy(struct sr_connection *c) {
  sr_connection_close(c);
  pthread_mutex_destroy(&c->tls_lock);
}

static bool take_tls_output(struct sr_connection *c) {
  pthread_mutex_lock(&c->tls_lock);
  bool good = sr_tls_take_output(c->tls, &c->output);
  pthread_mutex_unlock(&c->tls_lock);
  return good;
}

static bool add_record(struct sr_connection *c, const uint8_t *data, size_t size) {
  pthread_mutex_lock(&c->tls_lock);
  bool good = sr_tls_write(c->tls, data, size);
  pthread_mutex_unlock(&c->tls_lock);
  return good;
}

static bool add_records(struct sr_connection *c, const struct sr_piece *pieces, unsigned count) {
  size_t filled = 0, used = 0;
  bool good = true;
  for (unsigned i = 0; i < count; i++) {
    for (size_t at = 0, part; good && at < pieces[i].size; at += part) {
      part = pieces[i].size - at < RECORD_SIZE - filled ? pieces[i].size - at : RECORD_SIZE - filled;
      if (part == RECORD_SIZE) {
        good = add_record(c, pieces[i].data + at, part);
        continue;
      }
      memcpy(c->record + filled, pieces[i].data + at, part);
      filled += part;
      if (filled > used) used = filled;
      if (filled == RECORD_SIZE) good = add_record(c, c->record, filled);
      filled %= RECORD_SIZE;
    }
  }
  good = good && (filled == 0 || add_record(c, c->record, filled));
  sr_wipe(c->record, used);
  return good;
}

bool sr_connection_add(struct sr_connection *c, const struct sr_piece *pieces, unsigned count) {
  if (c->tls != NULL) return add_records(c, pieces, count) && take_tls_output(c);
  for (const struct sr_piece *piece = pieces; piece < pieces + count; piece++)
    if (piece->size > 0 && !sr_buffer_append(&c->output, piece->data, piece->size)) return false;
  return true;
}

void sr_connection_discard(struct sr_connection *c) { sr_buffer_free(&c->output); }

enum sr_io sr_connection_flush(struct sr_connection *c) {
  struct sr_buffer *b = &c->output;
  while (b->start < b->end) {
    ssize_t n = sr_socket_send(c->fd, b->data + b->start, b->end - b->start);
    if (n < 0) return n == SR_AGAIN ? SR_IO_AGAIN : SR_IO_CLOSED;
    b->start += (size_t)n;
  }
  if (c->tls == NULL) sr_buffer_tidy(b);
  sr_buffer_rewind(b);
  return SR_IO_OK;
}

// Waits in poll, because recv would also wake up when the HSM reads the request.
static enum sr_io receive_locally(struct sr_connection *c, enum sr_receive how) {
  if (!sr_buffer_reserve(&c->inbox, c->inbox.end == 0 ? RECEIVE_SIZE : RECORD_SIZE)) return SR_IO_MEMORY;
  if (how == SR_WAIT_A_TICK && sr_socket_wait(c->fd, SR_READABLE, SR_TICK) == 0) return SR_IO_AGAIN;
  ssize_t n = sr_socket_receive(c->fd, c->inbox.data + c->inbox.end, c->inbox.capacity - c->inbox.end, SR_NO_WAIT);
  if (n < 0) return n == SR_AGAIN ? SR_IO_AGAIN : SR_IO_CLOSED;
  c->inbox.end += (size_t)n;
  return SR_IO_OK;
}

static enum sr_io decrypt(struct sr_connection *c) {
  for (struct sr_buffer *b = &c->inbox;;) {
    if (!sr_buffer_reserve(b, RECORD_SIZE)) return SR_IO_MEMORY;
    ssize_t got = sr_tls_read(c->tls, b->data + b->end, b->capacity - b->end);
    if (got <= 0) return got == 0 ? SR_IO_OK : SR_IO_CLOSED;
    b->end += (size_t)got;
    if (!sr_tls_has_more(c->tls)) return SR_IO_OK;
  }
}

static ssize_t receive_records(struct sr_connection *c, enum sr_receive how) {
  size_t size;
  uint8_t *room = sr_tls_input_room(c->tls, &size);
  return sr_socket_receive(c->fd, room, size, how);
}

enum sr_io sr_connection_receive(struct sr_connection *c, enum sr_receive how) {
  if (c->tls == NULL) return receive_locally(c, how);
  ssize_t n = receive_records(c, how);
  if (n < 0) return n == SR_AGAIN ? SR_IO_AGAIN : SR_IO_CLOSED;
  pthread_mutex_lock(&c->tls_lock);
  sr_tls_add_input(c->tls, (size_t)n);
  enum sr_io io = decrypt(c);
  pthread_mutex_unlock(&c->tls_lock);
  return io;
}

enum sr_io sr_connection_frame(struct sr_connection *c, const uint8_t **frame, size_t *size) {
  struct sr_buffer *b = &c->inbox;
  if (b->end - b->start >= 4) {
    const uint8_t *p = b->data + b->start;
    *size = (size_t)p[0] << 24 | (size_t)p[1] << 16 | (size_t)p[2] << 8 | p[3];
    if (*size > SR_LIMIT_FRAME) return SR_IO_MALFORMED;
    if (b->end - b->start - 4 >= *size) {
      *frame = p + 4;
      b->start += 4 + *size;
      return SR_IO_OK;
    }
  }
  sr_buffer_tidy(b);
  return SR_IO_AGAIN;
}

bool sr_connection_has_input(const struct sr_connection *c) { return sr_socket_wait(c->fd, SR_READABLE, 0) != 0; }

// Waits until the socket has one of the events. It checks the socket once more before it gives up.
static enum sr_io wait_for(struct sr_connection *c, int events, struct sr_wait *wait) {
  for (wait->silence = 0;;) {
    uint64_t begun = sr_now_ns();
    int happened = sr_socket_wait(c->fd, events, SR_TICK);
    uint64_t waited = sr_waited_since(begun);
    wait->silence += waited;
    wait->total += waited;
    if (*c->interrupted || wait->total >= MAX_WAIT * SR_MILLISECOND) return SR_IO_TIMEOUT;
    if (happened != 0) return SR_IO_OK;
    if (wait->silence >= wait->limit * SR_MILLISECOND || (wait->awaited && sr_connection_has_input(wait->awaited)))
      return sr_socket_wait(c->fd, events, 0) != 0 ? SR_IO_OK : SR_IO_TIMEOUT;
  }
}

static enum sr_io send_and_wait(struct sr_connection *c, struct sr_wait *wait) {
  enum sr_io io;
  while ((io = sr_connection_flush(c)) == SR_IO_AGAIN)
    if ((io = wait_for(c, SR_WRITABLE, wait)) != SR_IO_OK) return io;
  return io == SR_IO_OK ? wait_for(c, SR_READABLE, wait) : io;
}

enum sr_io sr_connection_await(struct sr_connection *c, struct sr_wait *wait) {
  enum sr_io io = send_and_wait(c, wait);
  if (io == SR_IO_OK) io = sr_connection_receive(c, SR_NO_WAIT);
  return io == SR_IO_AGAIN ? SR_IO_OK : io;
}

// Descriptors change only under the fork lock, so that a child knows every descriptor that it inherits.
static void drop_socket(struct sr_connection *c) {
  sr_openssl_enter();
  int fd = atomic_exchange(&c->fd, -1);
  if (fd >= 0) sr_socket_close(fd);
  sr_openssl_leave();
}

static enum sr_io connect_to(struct sr_connection *c, const struct sr_address *address, struct sr_wait *wait) {
  sr_openssl_enter();
  c->fd = sr_socket_new(address);
  sr_openssl_leave();
  if (c->fd < 0) return SR_IO_CLOSED;
  c->peer = *address;
  if (sr_socket_connect(c->fd, address)) {
    enum sr_io io = wait_for(c, SR_WRITABLE, wait);
    if (io != SR_IO_OK || sr_socket_finish(c->fd)) return io;
  }
  return sr_socket_was_refused() ? SR_IO_REFUSED : SR_IO_CLOSED;
}

static enum sr_io connect_any(struct sr_connection *c, const struct sr_hsm_address *to, const struct sr_address *found,
                              int count, struct sr_wait *wait, char *error, size_t error_size) {
  char cause[256] = "";
  enum sr_io io = SR_IO_CLOSED;
  bool was_silent = false;
  for (int i = 0; i < count; i++) {
    if ((io = connect_to(c, &found[i], wait)) == SR_IO_OK) return io;
    was_silent |= io == SR_IO_TIMEOUT;
    sr_socket_explain(cause, sizeof cause);
    drop_socket(c);
  }
  snprintf(error, error_size, "%s port %u: %s", to->host, to->port, was_silent ? "Connection timed out" : cause);
  return was_silent ? SR_IO_TIMEOUT : io;
}

static enum sr_io connect_host(struct sr_connection *c, const struct sr_hsm_address *to, struct sr_wait *wait,
                               char *error, size_t error_size) {
  if (c->peer.size > 0) return connect_any(c, to, (struct sr_address[]){c->peer}, 1, wait, error, error_size);
  struct sr_lookup *lookup = sr_lookup_begin(to);
  if (lookup == NULL) return SR_IO_MEMORY;
  enum sr_io io = SR_IO_CLOSED;
  bool is_done = false;
  bool tries_last =
      c->last_peer.size > 0 && (!sr_lookup_wait(lookup, PREFER_NEW, c->interrupted) || lookup->count == SR_AGAIN);
  if (tries_last) io = connect_any(c, to, &c->last_peer, 1, wait, error, error_size);
  if (io != SR_IO_OK) {
    is_done = sr_lookup_wait(lookup, MAX_LOOKUP, c->interrupted);
    if (is_done && lookup->count > 0) io = connect_any(c, to, lookup->found, lookup->count, wait, error, error_size);
    else
      snprintf(error, error_size, "%s: %s", to->host,
               is_done ? lookup->error : "the name servers did not answer in time");
  }
  sr_lookup_end(lookup, !is_done);
  return io;
}

static enum sr_io shake_hands(struct sr_connection *c, struct sr_wait *wait, char *error, size_t error_size) {
  enum sr_io io = SR_IO_OK;
  while (io == SR_IO_OK) {
    enum sr_tls_step step = sr_tls_handshake(c->tls, error, error_size);
    bool has_output = take_tls_output(c);
    if (has_output && step != SR_TLS_WANTS_INPUT) {
      sr_connection_flush(c);  // the rest goes with the first request
      return step == SR_TLS_DONE ? SR_IO_OK : step == SR_TLS_UNTRUSTED ? SR_IO_UNTRUSTED : SR_IO_CLOSED;
    }
    io = has_output ? send_and_wait(c, wait) : SR_IO_MEMORY;
    ssize_t n = io == SR_IO_OK ? receive_records(c, SR_NO_WAIT) : SR_AGAIN;
    if (n == SR_FAILED) io = SR_IO_CLOSED;
    if (n > 0) sr_tls_add_input(c->tls, (size_t)n);
  }
  snprintf(error, error_size, "TLS handshake: %s",
           io == SR_IO_TIMEOUT ? "the server did not reply in time" : "the connection was closed");
  return io;
}

static void drop_tls(struct sr_connection *c) {
  sr_tls_free(c->tls);
  free(c->record);
  c->tls = NULL;
  c->record = NULL;
}

enum sr_io sr_connection_open(struct sr_connection *c, const struct sr_hsm_address *address, struct sr_tls *tls,
                              struct sr_wait *wait, uint8_t key_hash[32], char *error, size_t error_size) {
  c->tls = tls;
  c->record = malloc(RECORD_SIZE);
  enum sr_io io = c->record != NULL ? connect_host(c, address, wait, error, error_size) : SR_IO_MEMORY;
  if (io == SR_IO_OK) io = shake_hands(c, wait, error, error_size);
  if (io == SR_IO_OK && !sr_tls_peer_key_hash(c->tls, key_hash)) {
    snprintf(error, error_size, "the server's public key can't be read");
    io = SR_IO_UNTRUSTED;
  }
  if (io == SR_IO_OK) return io;
  drop_socket(c);
  sr_connection_close(c);
  return io;
}

void sr_connection_move_to_spare(struct sr_connection *c) {
  sr_openssl_enter();
  sr_socket_close(atomic_exchange(&c->fd, atomic_exchange(&c->spare, -1)));
  sr_openssl_leave();
  drop_tls(c);
}

void sr_connection_close(struct sr_connection *c) {
  if (c->tls != NULL && c->fd >= 0) {
    sr_tls_close_notify(c->tls);
    if (take_tls_output(c)) sr_connection_flush(c);
  }
  if (c->fd >= 0) drop_socket(c);
  drop_tls(c);
  sr_buffer_free(&c->inbox);
  sr_buffer_free(&c->output);
}

void sr_connection_abandon(struct sr_connection *c) {
  int fd = atomic_exchange(&c->fd, -1), spare = atomic_exchange(&c->spare, -1);
  if (fd >= 0) sr_socket_close(fd);
  if (spare >= 0) sr_socket_close(spare);
}
