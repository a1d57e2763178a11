// Chooses the HSM that a link connects to: the home, or else the first other one that answers, which then becomes home.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connect.h"
#include "exchange.h"
#include "failover.h"
#include "instance.h"
#include "log.h"

enum {
  REREAD_INTERVAL = 1000,  // milliseconds between two checks of the configuration
  CONNECT_SILENCE = 400,   // milliseconds that an HSM may be silent during connecting if there are others to try
  CLOSE_TIMEOUT = 5000,   // milliseconds to wait for the reply to CloseAllSessions
};

// A former home may still have sessions of this instance, and a login that has since ended elsewhere. Closing all
// sessions there also ends the login, so the ticket must be presented again afterwards.
static enum sr_outcome return_to(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm *to,
                                 uint64_t silence, char id[33], char *error, size_t error_size) {
  enum sr_outcome outcome = sr_connect(cluster, link, &to->address, silence, id, error, error_size);
  if (outcome != SR_ANSWERED) return outcome;
  struct sr_call call;
  sr_close_all_sessions_request request = {0};
  sr_call_begin(&call, cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
  sr_write_close_all_sessions(&call.frame, call.id, call.epoch, call.sequence, &request);
  enum sr_io io = call.frame.failed ? SR_IO_MEMORY : sr_link_direct(link, &call, sr_now() + CLOSE_TIMEOUT);
  bool done = io == SR_IO_OK && call.rv == CKR_OK;
  if (!done) snprintf(error, error_size, "closing the old sessions: %s", call.cause);
  sr_call_end(&call);
  sr_connection_close(&link->connection, false);
  if (!done) return SR_UNREACHABLE;
  pthread_mutex_lock(&cluster->lock);
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, to->number);
  if (hsm != NULL) hsm->was_used = false;
  pthread_mutex_unlock(&cluster->lock);
  return sr_connect(cluster, link, &to->address, silence, id, error, error_size);
}

static enum sr_outcome connect_to(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm *to,
                                  uint64_t silence, char *error, size_t error_size) {
  char id[33] = "";
  enum sr_outcome outcome;
  if (to->was_used) {
    // The other links wait for the first one, because they must not use sessions that it is about to close.
    pthread_mutex_lock(&cluster->returning);
    pthread_mutex_lock(&cluster->lock);
    const struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, to->number);
    bool is_first = hsm != NULL && hsm->was_used;
    pthread_mutex_unlock(&cluster->lock);
    outcome = is_first ? return_to(cluster, link, to, silence, id, error, error_size)
                       : sr_connect(cluster, link, &to->address, silence, id, error, error_size);
    pthread_mutex_unlock(&cluster->returning);
  } else {
    outcome = sr_connect(cluster, link, &to->address, silence, id, error, error_size);
  }
  if (outcome != SR_ANSWERED) return outcome;
  pthread_mutex_lock(&cluster->lock);
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, to->number);
  if (hsm != NULL) memcpy(hsm->id, id, sizeof id);
  pthread_mutex_unlock(&cluster->lock);
  link->hsm = to->number;
  link->connection.wait_on = sr_wait_on;
  link->connection.owner = link;
  link->connection.silence = SR_SILENCE;
  if (sr_cluster_ask_for_hsms(cluster, link, sr_now())) return SR_ANSWERED;
  snprintf(error, error_size, "ListHsms: no answer");
  sr_connection_close(&link->connection, false);
  return SR_UNREACHABLE;
}

struct tried {
  uint64_t numbers[2 * SR_MAX_HSMS];
  unsigned count;
};

static void note(struct tried *tried, uint64_t number) {
  if (tried->count < sizeof tried->numbers / sizeof tried->numbers[0]) tried->numbers[tried->count++] = number;
}

// Returns false if every HSM was tried.
static bool next(struct sr_cluster *cluster, const struct tried *tried, struct sr_hsm *to, bool *has_other) {
  uint64_t now = sr_now();
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *hsm = sr_hsms_next(&cluster->hsms, tried->numbers, tried->count, now);
  if (hsm != NULL) *to = *hsm;
  *has_other = cluster->hsms.count > 1;
  pthread_mutex_unlock(&cluster->lock);
  return hsm != NULL;
}

// Returns false if another HSM is home and should be tried first. `home_count` is the cluster's count before the ticket
// was presented. If it has changed since, the link will reconnect.
static bool arrive(struct sr_cluster *cluster, struct sr_link *link, const struct tried *tried, uint64_t home_count) {
  uint64_t before = sr_lock_hsms(cluster);
  bool home_was_tried = false, was_down = cluster->down_since != 0;
  for (unsigned i = 0; i < tried->count; i++) home_was_tried |= tried->numbers[i] == before;
  bool arrived = sr_hsms_reached(&cluster->hsms, link->hsm, home_was_tried, sr_now());
  cluster->down_since = 0;
  bool is_current = atomic_load(&cluster->home_count) == home_count;
  link->home = is_current && cluster->hsms.home != before ? home_count + 1 : home_count;
  sr_unlock_hsms(cluster, before);
  if (was_down) sr_log(SR_LOG_INFO, "the cluster is reachable again");
  return arrived;
}

// Tries the home and then the others until one answers. If there are several HSMs, each first gets a short time limit.
// If none answers, those that exceeded it get more time, because all of them may be slow.
static enum sr_outcome search(struct sr_cluster *cluster, struct sr_link *link, char *error, size_t error_size) {
  struct tried tried = {.count = 0}, refused = {.count = 0};
  enum sr_outcome outcome = SR_UNREACHABLE;
  struct sr_hsm to;
  bool is_patient = false, has_other;
  while (!atomic_load(&cluster->instance->closing)) {
    if (!next(cluster, &tried, &to, &has_other)) {
      if (is_patient || refused.count == tried.count) return outcome;
      is_patient = true;
      tried = refused;
      continue;
    }
    uint64_t begun = sr_now(), silence = has_other && !is_patient ? sr_hello_timeout(cluster, CONNECT_SILENCE) : 0;
    uint64_t home_count = sr_cluster_home(cluster);
    outcome = connect_to(cluster, link, &to, silence, error, error_size);
    if (outcome == SR_ANSWERED && arrive(cluster, link, &tried, home_count)) return outcome;
    if (outcome == SR_ANSWERED) {
      sr_connection_close(&link->connection, true);
      continue;
    }
    if (outcome == SR_UNTRUSTED)
      sr_log(SR_LOG_ERROR, "%s port %u is not trusted: %s", to.address.host, to.address.port, error);
    note(&tried, to.number);
    if (silence == 0 || sr_now() - begun < silence) note(&refused, to.number);
    sr_lose(cluster, to.number, error);
  }
  return outcome;
}

static void went_down(struct sr_cluster *cluster, const char *error) {
  uint64_t now = sr_now();
  pthread_mutex_lock(&cluster->lock);
  bool first = cluster->down_since == 0;
  if (first) cluster->down_since = now;
  pthread_mutex_unlock(&cluster->lock);
  if (first) sr_log(SR_LOG_WARN, "no HSM of the cluster can be reached, trying again: %s", error);
}

// An HSM's address in the file may have changed since C_Initialize. Returns true if so.
static bool reread_addresses(struct sr_cluster *cluster) {
  uint64_t now = sr_now();
  pthread_mutex_lock(&cluster->lock);
  bool due = now - cluster->hsms_read_at >= REREAD_INTERVAL;
  if (due) cluster->hsms_read_at = now;
  pthread_mutex_unlock(&cluster->lock);
  if (!due) return false;
  struct sr_hsm_address *named = calloc(SR_MAX_HSMS, sizeof *named);
  unsigned count;
  bool changed = false;
  if (named != NULL && sr_config_read_hsms(cluster->instance->config->path, cluster->index, cluster->config->cluster_id,
                                           named, &count)) {
    uint64_t before = sr_lock_hsms(cluster);
    changed = sr_hsms_configure(&cluster->hsms, named, count, now);
    sr_unlock_hsms(cluster, before);
    if (changed) sr_log(SR_LOG_INFO, "the HSMs in the configuration have changed");
  }
  free(named);
  return changed;
}

enum sr_outcome sr_cluster_connect(struct sr_cluster *cluster, struct sr_link *link, char *error, size_t error_size) {
  if (sr_cluster_tls(cluster, error, error_size) == NULL) return SR_UNTRUSTED;
  enum sr_outcome outcome = search(cluster, link, error, error_size);
  if (outcome == SR_ANSWERED) return outcome;
  went_down(cluster, error);
  // Search again immediately, not at the caller's next attempt. If the cluster has been unreachable for long, a call
  // has only one attempt.
  return reread_addresses(cluster) ? search(cluster, link, error, error_size) : outcome;
}
