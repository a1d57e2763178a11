#include "cluster/failover.h"

#include "base/log.h"
#include "cluster/connect.h"

enum { PROBE_SILENCE = 150, PROBE_VALID = 1000 };  // milliseconds

void sr_lose(struct sr_cluster *cluster, struct sr_hsm *hsm) {
  if (hsm->failures == 0) cluster->list_at = 0;  // the HSM may have been removed
  sr_hsm_lose(hsm, sr_now());
  // Requests that were given up may still open sessions there.
  if (hsm->number != cluster->hsms.home) sr_hsm_retire(hsm, true);
}

void sr_avoid(struct sr_cluster *cluster, uint64_t number, const char *cause) {
  pthread_mutex_lock(&cluster->lock);
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, number);
  bool is_news = hsm != NULL && hsm->failures == 0 && hsm->was_used && cluster->hsms.count > 1;
  struct sr_hsm_address address = is_news ? hsm->address : (struct sr_hsm_address){0};
  if (hsm != NULL) sr_lose(cluster, hsm);
  pthread_mutex_unlock(&cluster->lock);
  if (is_news)
    sr_log(SR_LOG_WARN, "changing from %s port %u to another HSM of the cluster: %s", address.host, address.port,
           cause);
}

// Asks the other HSMs, the best one first, until one answers.
static bool does_another_answer(struct sr_cluster *cluster, const struct sr_link *silent, uint64_t asked,
                                uint64_t patience) {
  while (!cluster->client->closing && !sr_connection_has_input(&silent->connection)) {
    struct sr_attempt attempt = {.silence = patience};
    pthread_mutex_lock(&cluster->lock);
    struct sr_hsm *other = sr_hsms_best(&cluster->hsms, asked, sr_now());
    if (other != NULL) {
      asked |= other->bit;
      attempt.hsm = other->number;
      attempt.address = other->address;
      attempt.last_peer = other->peer;
      if (other->links > 0) attempt.peer = other->peer;
    }
    pthread_mutex_unlock(&cluster->lock);
    if (other == NULL) return false;
    if (!sr_answers_hello(cluster, &cluster->probe, &attempt, &silent->connection)) continue;
    pthread_mutex_lock(&cluster->lock);
    other = sr_hsms_find(&cluster->hsms, attempt.hsm);
    if (other != NULL) other->lost_until = 0;
    pthread_mutex_unlock(&cluster->lock);
    return true;
  }
  return false;
}

// Returns whether the silent HSM answers on a new connection.
static bool probe(struct sr_cluster *cluster, const struct sr_link *link, struct sr_attempt *attempt, uint64_t bit,
                  uint64_t silence) {
  attempt->silence = sr_hello_timeout(cluster, PROBE_SILENCE);
  if (sr_answers_hello(cluster, &cluster->probe, attempt, &link->connection)) return true;
  bool has_other = does_another_answer(cluster, link, bit, attempt->silence);
  if (sr_connection_has_input(&link->connection)) return false;
  if (!has_other && silence >= SR_CONNECT_TIMEOUT) sr_cluster_went_down(cluster, attempt->error);
  // If the other HSM was slow too, ask this one again later and give it more time.
  if (has_other && sr_hello_timeout(cluster, PROBE_SILENCE) < 2 * attempt->silence)
    sr_avoid(cluster, attempt->hsm, attempt->error);
  return false;
}

// Whether the HSM has answered elsewhere, recently and during the link's silence.
static bool is_alive(const struct sr_hsm *hsm, uint64_t silence, uint64_t now) {
  return now - hsm->answered_at < (silence / 2 < PROBE_VALID ? silence / 2 : PROBE_VALID);
}

static enum sr_advice decide(struct sr_cluster *cluster, struct sr_hsm *hsm, bool answers, bool is_long) {
  if (hsm == NULL) return SR_BREAK;
  if (answers && is_long) sr_hsm_retire(hsm, false);  // the firewall has probably forgotten all links
  if (answers || hsm->failures == 0) return answers && is_long ? SR_REPLACE : SR_WAIT_ON;
  if (cluster->hsms.count == 1) return SR_WAIT_ON;
  return sr_hsms_must_keep(&cluster->hsms, hsm, cluster->sessions_with_state > 0, sr_now()) ? SR_RELEASE_MOVABLE
                                                                                            : SR_BREAK;
}

enum sr_advice sr_failover_advise(struct sr_link *link, uint64_t silence, bool is_long) {
  struct sr_pooled_link *place = (struct sr_pooled_link *)link;
  struct sr_cluster *cluster = place->cluster;
  pthread_mutex_lock(&cluster->lock);
  uint64_t now = sr_now();
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, place->hsm);
  bool answers = hsm != NULL && is_alive(hsm, silence, now);
  if (hsm != NULL && !answers && !cluster->is_probing && now - hsm->probed_at >= PROBE_VALID) {
    struct sr_attempt attempt = {.hsm = hsm->number, .address = hsm->address, .peer = link->connection.peer};
    uint64_t bit = hsm->bit;
    cluster->is_probing = true;
    pthread_mutex_unlock(&cluster->lock);
    answers = probe(cluster, link, &attempt, bit, silence);
    pthread_mutex_lock(&cluster->lock);
    cluster->is_probing = false;
    hsm = sr_hsms_find(&cluster->hsms, place->hsm);
    // A probe without a result is repeated at the next tick.
    if (hsm != NULL && (answers || hsm->failures > 0 || silence >= PROBE_VALID)) hsm->probed_at = sr_now();
    if (hsm != NULL && answers) sr_hsm_answered(hsm, hsm->probed_at);
  }
  enum sr_advice advice = decide(cluster, hsm, answers, is_long);
  pthread_mutex_unlock(&cluster->lock);
  return advice;
}
