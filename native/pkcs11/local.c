#include "local.h"

#include <openssl/crypto.h>

#include "cluster.h"
#include "fork.h"
#include "log.h"
#include "protocol.g.h"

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

static enum sr_io move(struct sr_link *link, const sr_connect_local_socket_request *request) {
  struct sr_call call;
  sr_connect_local_socket_reply reply;
  sr_call_begin(&call, link->cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
  sr_write_connect_local_socket(&call.frame, call.id, call.epoch, call.sequence, request);
  enum sr_io io = sr_link_direct(link, &call, sr_now() + TIMEOUT);
  if (io == SR_IO_OK && call.rv == CKR_OK && sr_read_connect_local_socket(&call.reader, &call.arena, &reply) &&
      accept_hsm(&link->connection, &reply)) {
    sr_call_end(&call);
    sr_call_begin(&call, link->cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
    sr_write_move_to_local_socket(&call.frame, call.id, call.epoch, call.sequence,
                                  &(sr_move_to_local_socket_request){0});
    io = sr_link_direct(link, &call, sr_now() + TIMEOUT);
    if (io == SR_IO_OK && call.rv == CKR_OK) sr_connection_move_to_spare(&link->connection);
  }
  if (call.rv == CKR_USER_NOT_LOGGED_IN) link->connection.batches = 0;  // the application may log in again
  if (link->connection.is_local) sr_log(SR_LOG_DEBUG, "a connection has moved to a local socket");
  else
    sr_log(io == SR_IO_OK ? SR_LOG_DEBUG : SR_LOG_WARN, "a connection can't move to a local socket: %s",
           call.cause[0] != '\0' ? call.cause : "the socket's peer lacks the HSM's user id or secret");
  sr_call_end(&call);
  return io;
}

bool sr_link_should_move(struct sr_link *link) {
  if (++link->connection.batches != SR_BATCHES_BEFORE_MOVE || link->cluster->config->only_tls) return false;
  if (sr_cluster_has_ticket(link->cluster)) return true;
  link->connection.batches = 0;  // the HSM requires a login
  return false;
}

bool sr_link_move(struct sr_link *link) {
  struct sr_connection *c = &link->connection;
  char place[96];
  if (!sr_local_place(c->fd, place, sizeof place)) return true;
  uint64_t name[2] = {sr_any_number(), sr_any_number()};  // not a secret
  sr_connect_local_socket_request request = {.place = {(const uint8_t *)place, strlen(place), true},
                                             .name = {(const uint8_t *)name, sizeof name, true}};
  sr_openssl_enter();
  bool listens = replace_spare(c, sr_local_listen(request.name.data));
  sr_openssl_leave();
  bool is_lost = listens && move(link, &request) != SR_IO_OK;
  sr_openssl_enter();
  replace_spare(c, -1);
  sr_openssl_leave();
  return !is_lost;
}
