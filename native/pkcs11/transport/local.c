#include "transport/local.h"

#include <openssl/crypto.h>

#include "base/fork.h"
#include "base/log.h"
#include "base/protocol.g.h"
#include "transport/call.h"

enum { TIMEOUT = 5000, SECRET_SIZE = 32 };  // milliseconds, bytes

// Call this under the fork lock, together with the call that has made the socket.
static bool replace_spare(struct sr_connection *c, int fd) {
  int old = atomic_exchange(&c->spare, fd);
  if (old >= 0) sr_socket_close(old);
  return fd >= 0;
}

// Any process can connect to the listener. Only the HSM knows the secret, and has written it before its reply.
static bool accept_hsm(struct sr_connection *c, const sr_connect_local_socket_reply *reply) {
  uint8_t read[SECRET_SIZE];
  sr_openssl_enter();
  bool accepted = replace_spare(c, sr_local_accept(c->spare, reply->user));
  sr_openssl_leave();
  return accepted && reply->secret.size == sizeof read &&
         sr_socket_receive(c->spare, read, sizeof read, SR_NO_WAIT) == sizeof read &&
         CRYPTO_memcmp(read, reply->secret.data, sizeof read) == 0;
}

static enum sr_io move(struct sr_connection *c, const sr_connect_local_socket_request *request) {
  struct sr_call call;
  struct sr_wait wait = {.limit = TIMEOUT};
  sr_connect_local_socket_reply reply;
  sr_call_init(&call, 1, 0, 0);
  sr_write_connect_local_socket(&call.frame, call.id, 0, 0, request);
  enum sr_io io = sr_call_directly(&call, c, &wait);
  if (io == SR_IO_OK && call.rv == CKR_OK && sr_read_connect_local_socket(&call.reader, &call.arena, &reply) &&
      accept_hsm(c, &reply)) {
    sr_call_end(&call);
    sr_call_init(&call, 2, 0, 0);
    sr_write_move_to_local_socket(&call.frame, call.id, 0, 0, &(sr_move_to_local_socket_request){0});
    io = sr_call_directly(&call, c, &wait);
    if (io == SR_IO_OK && call.rv == CKR_OK) sr_connection_move_to_spare(c);
  }
  if (c->tls == NULL) sr_log(SR_LOG_DEBUG, "a connection has moved to a local socket");
  else
    sr_log(io == SR_IO_OK ? SR_LOG_DEBUG : SR_LOG_WARN, "a connection can't move to a local socket: %s",
           call.cause[0] != '\0' ? call.cause : "the socket's peer lacks the HSM's user id or secret");
  sr_call_end(&call);
  return io;
}

bool sr_local_move(struct sr_connection *c) {
  char place[96];
  if (!sr_local_place(c->fd, place, sizeof place)) return true;
  uint64_t name[2] = {sr_any_number(), sr_any_number()};  // not a secret
  sr_connect_local_socket_request request = {.place = {(const uint8_t *)place, strlen(place), true},
                                             .name = {(const uint8_t *)name, sizeof name, true}};
  sr_openssl_enter();
  bool listens = replace_spare(c, sr_local_listen(request.name.data));
  sr_openssl_leave();
  bool is_lost = listens && move(c, &request) != SR_IO_OK;
  sr_openssl_enter();
  replace_spare(c, -1);
  sr_openssl_leave();
  return !is_lost;
}
