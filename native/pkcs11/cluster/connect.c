#include "cluster/connect.h"

#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "base/protocol.g.h"
#include "base/system.h"
#include "transport/local.h"

enum {
  LIST_INTERVAL = 30000,  // milliseconds between two requests for the cluster's list of HSMs
  SLOWER = 4,             // a Hello may take this many times as long as the slowest recent one
  HALF_LIFE = 10000,      // milliseconds after which the time of a slow Hello counts only half
  MAX_TIMEOUT = 4000,
};

// The steps of one connection.
struct steps {
  struct sr_cluster *cluster;
  struct sr_connection *connection;
  struct sr_attempt *attempt;
  struct sr_wait wait;
  uint8_t proof[64];
  bool is_logged_in;
};

// The caller holds the lock.
static uint64_t slowest_hello(const struct sr_cluster *cluster, uint64_t now) {
  uint64_t half_lives = (now - cluster->slowest_hello_at) / HALF_LIFE;
  return half_lives < 64 ? cluster->slowest_hello >> half_lives : 0;
}

uint64_t sr_hello_timeout(struct sr_cluster *cluster, uint64_t least) {
  pthread_mutex_lock(&cluster->lock);
  uint64_t patience = SLOWER * slowest_hello(cluster, sr_now());
  pthread_mutex_unlock(&cluster->lock);
  if (patience > MAX_TIMEOUT) patience = MAX_TIMEOUT;
  return patience > least ? patience : least;
}

void sr_note_hello(struct sr_cluster *cluster, uint64_t took) {
  pthread_mutex_lock(&cluster->lock);
  uint64_t now = sr_now();
  if (took >= slowest_hello(cluster, now)) {
    cluster->slowest_hello = took;
    cluster->slowest_hello_at = now;
  }
  pthread_mutex_unlock(&cluster->lock);
}

bool sr_is_list_due(struct sr_cluster *cluster, uint64_t now) {
  uint64_t due = atomic_load_explicit(&cluster->list_at, memory_order_relaxed);
  return now >= due && atomic_compare_exchange_strong(&cluster->list_at, &due, now + LIST_INTERVAL);
}

static enum sr_io fail(struct steps *s, enum sr_io io, const char *step, const char *cause) {
  snprintf(s->attempt->error, sizeof s->attempt->error, "%.30s: %.150s", step, cause);
  return io;
}

static enum sr_io send_call(struct steps *s, struct sr_call *call, const char *step) {
  uint64_t begun = sr_now_ns();
  enum sr_io io = sr_call_directly(call, s->connection, &s->wait);
  if (io != SR_IO_OK) return fail(s, io, step, call->cause);
  uint64_t took = sr_now_ns() - begun + 1;
  if (s->attempt->round_trip == 0 || took < s->attempt->round_trip) s->attempt->round_trip = took;
  sr_cluster_saw(s->cluster, call->epoch, call->sequence);
  return SR_IO_OK;
}

// Like send_call, but a refusal is a failure too.
static enum sr_io ask(struct steps *s, struct sr_call *call, const char *step) {
  enum sr_io io = send_call(s, call, step);
  if (io != SR_IO_OK || call->rv == CKR_OK) return io;
  snprintf(s->attempt->error, sizeof s->attempt->error, "%.20s: %.32s: %.130s", step, sr_rv_name(call->rv),
           call->cause);
  return SR_IO_CLOSED;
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
  return sr_instance_key_sign(cluster->client->key, message, n, signature);
}

static enum sr_io take_hello(struct steps *s, struct sr_call *call) {
  sr_hello_reply reply;
  if (!sr_read_hello(&call->reader, &call->arena, &reply))
    return fail(s, SR_IO_MALFORMED, "Hello", "the HSM's reply is malformed");
  const char *wanted = s->cluster->config->cluster_id;
  if (wanted[0] != '\0' &&
      (strlen(wanted) != reply.cluster.size || memcmp(wanted, reply.cluster.data, reply.cluster.size) != 0)) {
    snprintf(s->attempt->error, sizeof s->attempt->error, "the HSM belongs to %.*s, not to %s", (int)reply.cluster.size,
             (const char *)reply.cluster.data, wanted);
    return SR_IO_UNTRUSTED;
  }
  snprintf(s->attempt->id, sizeof s->attempt->id, "%.*s", (int)reply.hsm.size, (const char *)reply.hsm.data);
  return prove(s->cluster, &reply, s->proof) ? SR_IO_OK
                                             : fail(s, SR_IO_CLOSED, "Attach", "cannot sign with the instance's key");
}

static enum sr_io say_hello(struct steps *s) {
  static const uint64_t versions[] = {SR_PROTOCOL_VERSIONS};
  static const char client[] = "libstrongroom_pkcs11 " SR_VERSION_TEXT;
  sr_hello_request request = {
      .versions = {versions, sizeof versions / sizeof *versions, true},
      .instance = {s->cluster->client->public_key, 32, true},
      .client = {(const uint8_t *)client, sizeof client - 1, true},
  };
  struct sr_call call;
  sr_cluster_new_call(s->cluster, &call);
  sr_write_hello(&call.frame, call.id, call.epoch, call.sequence, &request);
  enum sr_io io = ask(s, &call, "Hello");
  if (io == SR_IO_OK) io = take_hello(s, &call);
  else if (call.rv == CKR_FUNCTION_NOT_SUPPORTED)
    fail(s, io, "Hello", "the HSM is too old for this client. Upgrade it to Strongroom 0.11.0 or later");
  // The HSM checks the client's certificate after the handshake, and then only closes the connection.
  else if (io == SR_IO_CLOSED && sr_tls_is_own_certificate_expired(s->connection->tls))
    fail(s, io, "Hello", "the HSM closed the connection. This client's certificate has expired: renew it");
  sr_call_end(&call);
  return io;
}

static enum sr_io greet(struct steps *s) {
  struct sr_attempt *a = s->attempt;
  struct sr_tls *tls = sr_trust_new_tls(&s->cluster->trust, a->error, sizeof a->error);
  if (tls == NULL) return SR_IO_UNTRUSTED;
  uint8_t *hash = a->key_hash;
  s->wait.total = 0;
  s->connection->peer = a->peer;
  s->connection->last_peer = a->last_peer;
  enum sr_io io = sr_connection_open(s->connection, &a->address, tls, &s->wait, hash, a->error, sizeof a->error);
  if (io == SR_IO_OK && !sr_trust_has_key(&s->cluster->trust, hash)) {
    snprintf(a->error, sizeof a->error, "%s", sr_trust_refusal(&s->cluster->trust));
    return SR_IO_UNTRUSTED;
  }
  if (io == SR_IO_OK) io = say_hello(s);
  if (io == SR_IO_OK) sr_note_hello(s->cluster, s->wait.total / SR_MILLISECOND);
  return io;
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

static enum sr_io attach(struct steps *s, bool shows_ticket) {
  struct sr_cluster *cluster = s->cluster;
  uint8_t ticket[sizeof cluster->ticket];
  pthread_mutex_lock(&cluster->lock);
  size_t size = shows_ticket ? cluster->ticket_size : 0;
  memcpy(ticket, cluster->ticket, size);
  pthread_mutex_unlock(&cluster->lock);
  s->attempt->has_shown_ticket |= size > 0;
  sr_attach_request request = {.signature = {s->proof, sizeof s->proof, true}, .ticket = {ticket, size, size > 0}};
  sr_attach_reply reply;
  struct sr_call call;
  sr_cluster_new_call(cluster, &call);
  sr_write_attach(&call.frame, call.id, call.epoch, call.sequence, &request);
  enum sr_io io = ask(s, &call, "Attach");
  if (io == SR_IO_OK && !sr_read_attach(&call.reader, &call.arena, &reply))
    io = fail(s, SR_IO_MALFORMED, "Attach", "the HSM's reply is malformed");
  s->is_logged_in = io == SR_IO_OK && size > 0 && reply.logged_in;
  if (io == SR_IO_OK && size > 0 && !reply.logged_in) {
    if (s->attempt->is_for_home) ticket_refused(cluster, ticket, size, &reply.cause);
    else io = fail(s, SR_IO_NO_LOGIN, "Attach", "the HSM does not accept the login's ticket");
  }
  sr_call_end(&call);
  sr_wipe(ticket, sizeof ticket);
  return io;
}

// Closing all sessions also ends the login, so the ticket must be presented on another connection afterwards.
static enum sr_io reset(struct steps *s) {
  enum sr_io io = attach(s, false);
  if (io != SR_IO_OK) return io;
  struct sr_call call;
  sr_cluster_new_call(s->cluster, &call);
  sr_write_close_all_sessions(&call.frame, call.id, call.epoch, call.sequence, &(sr_close_all_sessions_request){0});
  io = ask(s, &call, "CloseAllSessions");
  sr_call_end(&call);
  sr_connection_close(s->connection);
  return io == SR_IO_OK ? greet(s) : io;
}

// If the HSM refuses, the list in the configuration is used.
static enum sr_io ask_for_list(struct steps *s) {
  struct sr_call call;
  sr_list_hsms_reply reply;
  sr_cluster_new_call(s->cluster, &call);
  sr_write_list_hsms(&call.frame, call.id, call.epoch, call.sequence, &(sr_list_hsms_request){0});
  enum sr_io io = send_call(s, &call, "ListHsms");
  if (io != SR_IO_OK) s->cluster->list_at = 0;
  else if (call.rv == CKR_OK && sr_read_list_hsms(&call.reader, &call.arena, &reply))
    sr_cluster_take_list(s->cluster, &reply);
  sr_call_end(&call);
  return io;
}

// The list can be matched with an address in the configuration only if its HSM's id is known.
static void note_id(struct steps *s) {
  pthread_mutex_lock(&s->cluster->lock);
  struct sr_hsm *hsm = sr_hsms_find(&s->cluster->hsms, s->attempt->hsm);
  if (hsm != NULL && strcmp(hsm->id, s->attempt->id) != 0) {
    strcpy(hsm->id, s->attempt->id);
    s->cluster->list_at = 0;
  }
  pthread_mutex_unlock(&s->cluster->lock);
}

enum sr_io sr_connect(struct sr_cluster *cluster, struct sr_connection *c, struct sr_attempt *attempt) {
  struct steps s = {.cluster = cluster, .connection = c, .attempt = attempt, .wait.limit = attempt->silence};
  enum sr_io io = greet(&s);
  if (io == SR_IO_OK && attempt->linked_id[0] != '\0' && strcmp(attempt->id, attempt->linked_id) != 0)
    io = fail(&s, SR_IO_CLOSED, "Hello", "the address leads to several HSMs");
  if (io == SR_IO_OK && attempt->resets && strcmp(attempt->id, attempt->home_id) != 0) io = reset(&s);
  if (io == SR_IO_OK) io = attach(&s, true);
  if (io == SR_IO_OK) note_id(&s);
  if (io == SR_IO_OK && sr_is_list_due(cluster, sr_now())) io = ask_for_list(&s);
  attempt->has_asked_to_move = io == SR_IO_OK && s.is_logged_in && !cluster->only_tls;
  if (attempt->has_asked_to_move && !sr_local_move(c)) {
    cluster->only_tls = true;
    sr_connection_close(c);
    attempt->resets = false;
    return sr_connect(cluster, c, attempt);
  }
  if (io != SR_IO_OK) sr_connection_close(c);
  else sr_log(SR_LOG_DEBUG, "connected to %s at %s port %u", attempt->id, attempt->address.host, attempt->address.port);
  return io;
}

enum sr_io sr_call_on_new_connection(struct sr_cluster *cluster, struct sr_connection *c, struct sr_attempt *attempt,
                                     struct sr_call *call) {
  struct steps s = {.cluster = cluster, .connection = c, .attempt = attempt, .wait.limit = attempt->silence};
  enum sr_io io = greet(&s);
  if (io == SR_IO_OK) io = attach(&s, false);
  if (io == SR_IO_OK) io = ask(&s, call, "the request");
  return io;
}

bool sr_answers_hello(struct sr_cluster *cluster, struct sr_connection *c, struct sr_attempt *attempt,
                      const struct sr_connection *awaited) {
  struct steps s = {
      .cluster = cluster, .connection = c, .attempt = attempt, .wait = {.limit = attempt->silence, .awaited = awaited}};
  enum sr_io io = greet(&s);
  sr_connection_close(c);
  return io == SR_IO_OK;
}
