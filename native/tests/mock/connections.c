// The mock's network code: one thread for each connection, frames in both directions, and the faults that a test has
// set.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "mock.h"

enum { IN_SIZE = 4 << 20, OUT_SIZE = 1 << 20, SLOW_MICROSECONDS = 1500000 };

_Thread_local int mock_address;
_Thread_local uint64_t mock_instance;

static pthread_mutex_t reply_lock = PTHREAD_MUTEX_INITIALIZER;  // requests are answered one at a time

static _Thread_local sr_writer withheld;
static _Thread_local bool is_attached;

struct connection {
  int fd, address;
  uint64_t number;
  SSL_CTX *server;
};

// Returns the fault for this frame, or MOCK_NONE.
static int due_fault(uint64_t function) {
  if (atomic_load(&mock_control->fault_function) != function) return MOCK_NONE;
  uint64_t seen = atomic_fetch_add(&mock_control->seen, 1) + 1;
  int every = atomic_load(&mock_control->fault_every);
  if (every > 0) return seen % (uint64_t)every == 0 ? atomic_load(&mock_control->fault) : MOCK_NONE;
  return atomic_exchange(&mock_control->fault, MOCK_NONE);
}

static void append_again(sr_writer *w, size_t mark) {
  size_t length = w->size - mark;
  for (size_t i = 0; i < length; i++) {
    sr_put_bool(w, true);  // makes room for a byte
    w->data[w->size - 1] = w->data[mark + i];
  }
}

// Damages the reply that begins at `mark`. Returns false if the data written so far must be sent and the connection
// closed.
static bool apply_fault(int fault, sr_writer *w, size_t mark) {
  switch (fault) {
    case MOCK_HALF:
      w->size = mark + (w->size - mark) / 2;
      return false;
    case MOCK_LATE_CLOSE:
      w->size = mark;
      return false;
    case MOCK_STOP:
      raise(SIGSTOP);
      return true;
    case MOCK_TWICE:
      append_again(w, mark);
      return true;
    case MOCK_OVERSIZED:
      w->data[mark] = 0xC0;
      return true;
    case MOCK_GARBAGE:
      memset(w->data + mark + 4, 0xFF, w->size - mark - 4);
      return true;
    default:
      return true;
  }
}

// Replies to one frame. Returns false if the connection must be closed after the data written so far is sent.
static bool serve_frame(sr_writer *w, const uint8_t *frame, size_t size) {
  struct request q = {.fields = {.data = frame, .size = size}};
  size_t fields;
  uint64_t epoch, sequence;
  sr_get_array(&q.fields, &fields);
  sr_get_uint(&q.fields, &q.id);
  sr_get_uint(&q.fields, &q.function);
  sr_get_uint(&q.fields, &epoch);
  sr_get_uint(&q.fields, &sequence);
  atomic_fetch_add(&mock_control->frames, 1);
  atomic_fetch_add(&mock_control->counts[q.function & 255], 1);
  mock_control->notices += q.id == 0 && q.function != SR_FUNCTION_ECHO;
  // Like the HSM, the mock closes a connection that sends any request but Hello before Attach.
  if (q.function == SR_FUNCTION_ATTACH) is_attached = true;
  if (!is_attached && q.function != SR_FUNCTION_HELLO) return false;
  int fault = due_fault(q.function);
  if (fault == MOCK_CLOSE) return false;
  if (fault == MOCK_WRONG_ID) q.id += 1000000;
  if (atomic_load(&mock_control->slow_function) == q.function) {
    usleep(SLOW_MICROSECONDS);
    while (atomic_load(&mock_control->holds_slow)) usleep(1000);
  }
  if (mock_control->withheld_function == q.function) w = &withheld;
  size_t mark = sr_frame_begin(w);
  pthread_mutex_lock(&reply_lock);
  if (q.function == SR_FUNCTION_PERFORM && mock_control->work_microseconds > 0)
    usleep((useconds_t)mock_control->work_microseconds);
  mock_reply(w, &q);
  pthread_mutex_unlock(&reply_lock);
  sr_frame_end(w, mark);
  return apply_fault(fault, w, mark);
}

// Replies to all complete frames of `in` together, and keeps the rest for the next call.
static bool serve_frames(SSL *ssl, uint8_t *in, size_t *held, uint8_t *out) {
  sr_writer w;
  sr_writer_init(&w, out, OUT_SIZE);
  size_t at = 0;
  uint64_t batch = 0;
  bool open = true, is_local = mock_has_moved;
  while (open && *held - at >= 4) {
    size_t size = (size_t)in[at] << 24 | (size_t)in[at + 1] << 16 | (size_t)in[at + 2] << 8 | in[at + 3];
    if (*held - at - 4 < size) break;
    open = serve_frame(&w, in + at + 4, size);
    at += 4 + size;
    batch++;
  }
  memmove(in, in + at, *held - at);
  *held -= at;
  if (batch > atomic_load(&mock_control->largest_batch)) atomic_store(&mock_control->largest_batch, batch);
  int delay = atomic_load(&mock_control->delay_microseconds);
  if (delay > 0) usleep((useconds_t)delay);

  if (mock_control->withheld_function == 0 && withheld.size > 0) {
    SSL_write(ssl, withheld.data, (int)withheld.size);
    withheld.size = 0;
  }
  if (w.size > 0 && (is_local ? write(mock_local_socket, w.data, w.size) : SSL_write(ssl, w.data, (int)w.size)) <= 0)
    open = false;
  if (w.owned) free(w.data);
  return open && !atomic_load(&mock_control->drop_all);
}

static void count_key_update(int is_sent, int version, int type, const void *message, size_t size, SSL *ssl,
                             void *unused) {
  (void)version, (void)ssl, (void)unused;
  if (is_sent && type == SSL3_RT_HANDSHAKE && size > 0 && *(const uint8_t *)message == SSL3_MT_KEY_UPDATE)
    mock_control->key_updates++;
}

static void *serve_connection(void *argument) {
  struct connection *c = argument;
  mock_address = c->address;
  SSL *ssl = SSL_new(c->server);
  SSL_set_fd(ssl, c->fd);
  SSL_set_msg_callback(ssl, count_key_update);
  uint8_t room[64];
  sr_writer_init(&withheld, room, sizeof room);
  uint8_t *in = malloc(IN_SIZE), *out = malloc(OUT_SIZE);
  size_t held = 0;
  bool open = SSL_accept(ssl) == 1;
  while (open) {
    ssize_t n = mock_has_moved ? read(mock_local_socket, in + held, IN_SIZE - held)
                               : SSL_read(ssl, in + held, IN_SIZE - (int)held);
    if (n <= 0) break;
    if (c->number <= mock_control->forgotten) continue;
    held += (size_t)n;
    // Like the HSM, it serves all requests that have arrived together.
    fcntl(c->fd, F_SETFL, O_NONBLOCK);
    while (!mock_has_moved && (n = SSL_read(ssl, in + held, IN_SIZE - (int)held)) > 0) held += (size_t)n;
    fcntl(c->fd, F_SETFL, 0);
    open = serve_frames(ssl, in, &held, out);
  }
  sr_writer_free(&withheld);
  SSL_free(ssl);
  shutdown(c->fd, SHUT_RDWR);
  close(c->fd);
  if (mock_local_socket >= 0) close(mock_local_socket);
  free(in);
  free(out);
  free(c);
  return NULL;
}

// Waits for a connection at either address and sets `address` to 1 or 2.
static int accept_next(const int listeners[2], int *address) {
  struct pollfd ready[2] = {{.fd = listeners[0], .events = POLLIN}, {.fd = listeners[1], .events = POLLIN}};
  if (poll(ready, 2, -1) <= 0) return -1;
  *address = ready[0].revents != 0 ? 1 : 2;
  return accept(ready[*address - 1].fd, NULL, NULL);
}

void mock_serve(SSL_CTX *server, const int listeners[2]) {
  signal(SIGPIPE, SIG_IGN);
  for (;;) {
    int address = 0, fd = accept_next(listeners, &address), on = 1;
    if (fd < 0) continue;
    atomic_fetch_add(&mock_control->connections, 1);
    if (atomic_load(&mock_control->refuse) || atomic_load(&mock_control->moved_from) == address) {
      close(fd);
      continue;
    }
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    struct connection *c = malloc(sizeof *c);
    *c = (struct connection){fd, address, mock_control->connections, server};
    pthread_t thread;
    pthread_create(&thread, NULL, serve_connection, c);
    pthread_detach(thread);
  }
}
