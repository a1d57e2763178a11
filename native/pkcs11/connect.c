#include "connect.h"

#include <stdio.h>
#include <string.h>

#include "failover.h"
#include "instance.h"
#include "log.h"
#include "protocol.g.h"
#include "system.h"

enum { CONNECT_TIMEOUT = 5000 };  // milliseconds

struct sr_tls_context *sr_cluster_tls(struct sr_cluster *cluster, char *error, size_t error_size) {
  pthread_mutex_lock(&cluster->lock);
  struct sr_tls_context *context = cluster->tls;
  pthread_mutex_unlock(&cluster->lock);
  if (context != NULL) return context;
  struct sr_tls_context *made = sr_tls_context_new(cluster->config, error, error_size), *unneeded = NULL;
  if (made == NULL) return NULL;
  pthread_mutex_lock(&cluster->lock);
  if (cluster->tls == NULL) cluster->tls = made;
  else unneeded = made;  // two links connected for the first time at the same moment
  context = cluster->tls;
  pthread_mutex_unlock(&cluster->lock);
  sr_tls_context_free(unneeded);
  return context;
}

// Proves that this instance has its key, with a signature of: 'strongroom attach v1', 0, the challenge, the cluster id,
// 0, the HSM id.
static bool prove(const struct sr_cluster *cluster, const sr_hello_reply *hello, uint8_t signature[64]) {
  static const char purpose[] = "strongroom attach v1";
  uint8_t message[sizeof purpose + 32 + 32 + 1 + 32];
  size_t n = 0;
  if (hello->challenge.size != 32) return false;
  memcpy(message, purpose, sizeof purpose);  // with its zero byte
  n += sizeof purpose;
  memcpy(message + n, hello->challenge.data, 32);
  n += 32;
  memcpy(message + n, hello->cluster.data, hello->cluster.size);
  n += hello->cluster.size;
  message[n++] = 0;
  memcpy(message + n, hello->hsm.data, hello->hsm.size);
  n += hello->hsm.size;
  return sr_instance_key_sign(cluster->instance->key, message, n, signature);
}

static enum sr_outcome refused(struct sr_call *call, enum sr_io io, const char *step, char *error, size_t error_size) {
  snprintf(error, error_size, "%s: %s%s%s", step, io == SR_IO_OK ? sr_rv_name(call->rv) : "",
           io == SR_IO_OK ? ": " : "", call->cause);
  return io == SR_IO_MEMORY ? SR_NO_MEMORY : SR_UNREACHABLE;
}

static enum sr_outcome say_hello(struct sr_cluster *cluster, struct sr_link *link, struct sr_call *call,
                                 sr_hello_reply *reply, uint64_t deadline, char *error, size_t error_size) {
  static const uint64_t versions[] = {SR_PROTOCOL_VERSIONS};
  static const char client[] = "libstrongroom_pkcs11 " SR_VERSION_TEXT;
  sr_hello_request request = {
      .versions = {versions, sizeof versions / sizeof *versions, true},
      .instance = {cluster->instance->public_key, 32, true},
      .client = {(const uint8_t *)client, sizeof client - 1, true},
  };
  sr_call_begin(call, cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
  sr_write_hello(&call->frame, call->id, call->epoch, call->sequence, &request);
  enum sr_io io = call->frame.failed ? SR_IO_MEMORY : sr_link_direct(link, call, deadline);
  if (io != SR_IO_OK || call->rv != CKR_OK) return refused(call, io, "Hello", error, error_size);
  if (!sr_read_hello(&call->reader, &call->arena, reply)) {
    snprintf(error, error_size, "Hello: the HSM's reply is malformed");
    return SR_UNREACHABLE;
  }
  const char *wanted = cluster->config->cluster_id;
  if (wanted[0] != '\0' &&
      (strlen(wanted) != reply->cluster.size || memcmp(wanted, reply->cluster.data, reply->cluster.size) != 0)) {
    snprintf(error, error_size, "the HSM belongs to %.*s, not to %s", (int)reply->cluster.size,
             (const char *)reply->cluster.data, wanted);
    return SR_UNTRUSTED;
  }
  return SR_ANSWERED;
}

// The login has ended, unless the application has logged in again meanwhile. Every connection presents the ticket, so
// log this only once.
static void ticket_refused(struct sr_cluster *cluster, const uint8_t *ticket, size_t size, const sr_bytes *cause) {
  pthread_mutex_lock(&cluster->lock);
  bool same = cluster->ticket_size == size && memcmp(cluster->ticket, ticket, size) == 0;
  bool is_news = same && !cluster->ticket_refused;
  if (same) cluster->ticket_refused = true;
  pthread_mutex_unlock(&cluster->lock);
  if (!is_news) return;
  atomic_store(&cluster->renew_at, 0);
  atomic_fetch_add(&cluster->login_count, 1);
  sr_log(SR_LOG_WARN, "logged out by the HSM: %.*s", (int)cause->size,
         cause->size > 0 ? (const char *)cause->data : "");
}

static enum sr_outcome attach(struct sr_cluster *cluster, struct sr_link *link, const sr_hello_reply *hello,
                              uint64_t deadline, char *error, size_t error_size) {
  uint8_t signature[64], ticket[sizeof cluster->ticket];
  pthread_mutex_lock(&cluster->lock);
  size_t ticket_size = cluster->ticket_size;
  memcpy(ticket, cluster->ticket, ticket_size);
  pthread_mutex_unlock(&cluster->lock);
  if (!prove(cluster, hello, signature)) {
    snprintf(error, error_size, "Attach: cannot sign with the instance's key");
    return SR_UNREACHABLE;
  }
  sr_attach_request request = {.signature = {signature, 64, true}, .ticket = {ticket, ticket_size, ticket_size > 0}};
  sr_attach_reply reply;
  struct sr_call call;
  sr_call_begin(&call, cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
  sr_write_attach(&call.frame, call.id, call.epoch, call.sequence, &request);
  enum sr_io io = call.frame.failed ? SR_IO_MEMORY : sr_link_direct(link, &call, deadline);
  enum sr_outcome outcome = SR_ANSWERED;
  if (io != SR_IO_OK || call.rv != CKR_OK) {
    outcome = refused(&call, io, "Attach", error, error_size);
  } else if (!sr_read_attach(&call.reader, &call.arena, &reply)) {
    snprintf(error, error_size, "Attach: the HSM's reply is malformed");
    outcome = SR_UNREACHABLE;
  } else if (ticket_size > 0 && !reply.logged_in) {
    ticket_refused(cluster, ticket, ticket_size, &reply.cause);
  }
  sr_call_end(&call);
  sr_wipe(ticket, sizeof ticket);
  return outcome;
}

static enum sr_outcome check_key(struct sr_cluster *cluster, const uint8_t hash[32], char *error, size_t error_size) {
  const struct sr_cluster_config *config = cluster->config;
  bool is_next = config->has_next_key_hash && memcmp(hash, config->next_key_hash, 32) == 0;
  bool is_present = config->has_key_hash ? memcmp(hash, config->key_hash, 32) == 0 : sr_instance_pin(cluster, hash);
  if (is_present || is_next) return SR_ANSWERED;
  snprintf(error, error_size,
           "the server's certificate is valid under the customer CA, but does not have the cluster's key");
  return SR_UNTRUSTED;
}

// Connects and exchanges Hello. If the outcome is SR_ANSWERED, the connection stays open. `reply` then points into
// `hello`, so the caller must call sr_call_end for `hello` only when it no longer needs `reply`. Otherwise both are
// already closed.
static enum sr_outcome greet(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm_address *to,
                             uint64_t deadline, struct sr_call *hello, sr_hello_reply *reply, char *error,
                             size_t error_size) {
  struct sr_tls_context *tls = sr_cluster_tls(cluster, error, error_size);
  if (tls == NULL) return SR_UNTRUSTED;
  uint8_t hash[32];
  uint64_t begun = sr_now();
  enum sr_io io = sr_connection_open(&link->connection, to, tls, deadline, hash, error, error_size);
  if (io == SR_IO_UNTRUSTED) return SR_UNTRUSTED;
  if (io != SR_IO_OK) return io == SR_IO_MEMORY ? SR_NO_MEMORY : SR_UNREACHABLE;
  enum sr_outcome outcome = check_key(cluster, hash, error, error_size);
  if (outcome == SR_ANSWERED) {
    outcome = say_hello(cluster, link, hello, reply, deadline, error, error_size);
    if (outcome != SR_ANSWERED) sr_call_end(hello);
  }
  if (outcome == SR_ANSWERED) sr_note_hello(cluster, begun);
  else sr_connection_close(&link->connection, false);
  return outcome;
}

static void expect_silence(struct sr_link *link, uint64_t now, uint64_t silence) {
  link->connection.wait_on = NULL;
  sr_connection_expect(&link->connection, now, silence);
}

enum sr_outcome sr_connect(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm_address *to,
                           uint64_t silence, char id[33], char *error, size_t error_size) {
  uint64_t now = sr_now(), deadline = now + CONNECT_TIMEOUT;
  struct sr_call hello;
  sr_hello_reply reply;
  expect_silence(link, now, silence);
  enum sr_outcome outcome = greet(cluster, link, to, deadline, &hello, &reply, error, error_size);
  if (outcome != SR_ANSWERED) return outcome;
  snprintf(id, 33, "%.*s", (int)reply.hsm.size, (const char *)reply.hsm.data);
  outcome = attach(cluster, link, &reply, deadline, error, error_size);
  if (outcome == SR_ANSWERED) sr_log(SR_LOG_DEBUG, "connected to %s at %s port %u", id, to->host, to->port);
  else sr_connection_close(&link->connection, false);
  sr_call_end(&hello);
  return outcome;
}

bool sr_answers_hello(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm_address *to,
                      uint64_t silence, char *error, size_t error_size) {
  uint64_t now = sr_now();
  struct sr_call hello;
  sr_hello_reply reply;
  expect_silence(link, now, silence);
  if (greet(cluster, link, to, now + CONNECT_TIMEOUT, &hello, &reply, error, error_size) != SR_ANSWERED) return false;
  sr_call_end(&hello);
  sr_connection_close(&link->connection, false);
  return true;
}
