#include "cluster/follow.h"

#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "cluster/connect.h"
#include "cluster/dispatch.h"

enum { LEARN_INTERVAL = 30000, SILENCE = 1000 };  // milliseconds

bool sr_follow_is_due(struct sr_cluster *cluster, uint64_t now) {
  uint64_t due = atomic_load_explicit(&cluster->trust.learn_at, memory_order_relaxed);
  return now >= due && atomic_compare_exchange_strong(&cluster->trust.learn_at, &due, now + LEARN_INTERVAL) &&
         cluster->trust.follows;
}

static void new_question(struct sr_cluster *cluster, struct sr_call *call) {
  sr_cluster_new_call(cluster, call);
  sr_write_get_cluster_trust(&call->frame, call->id, call->epoch, call->sequence, &(sr_get_cluster_trust_request){0});
}

static bool read_key(const sr_bytes *text, struct sr_key_hash *out) {
  char digits[65];
  if (text->size == 0) return sr_key_hash_parse(NULL, out);
  snprintf(digits, sizeof digits, "%.*s", (int)text->size, (const char *)text->data);
  return sr_key_hash_parse(digits, out);
}

// If the list lacks the address that was asked, the client comes through NAT or a name. Then it keeps its addresses.
static bool read_answer(struct sr_call *call, const struct sr_hsm_address *asked, struct sr_cluster_facts *out) {
  sr_get_cluster_trust_reply reply;
  if (!sr_read_get_cluster_trust(&call->reader, &call->arena, &reply) || reply.hsms.count > SR_MAX_HSMS) return false;
  out->hsm_count = 0;
  for (size_t i = 0; i < reply.hsms.count; i++) {
    const sr_hsm_place *place = &reply.hsms.items[i];
    struct sr_hsm_address *hsm = &out->hsms[i];
    if (place->address.size == 0 || place->port == 0 || place->port > UINT16_MAX) return false;
    snprintf(hsm->host, sizeof hsm->host, "%.*s", (int)place->address.size, (const char *)place->address.data);
    hsm->port = (uint16_t)place->port;
    if (hsm->port == asked->port && strcmp(hsm->host, asked->host) == 0) out->hsm_count = (unsigned)reply.hsms.count;
  }
  return read_key(&reply.key, &out->key) && out->key.is_set && read_key(&reply.next_key, &out->next_key);
}

static bool has_news(struct sr_cluster *cluster, const struct sr_attempt *attempt) {
  struct sr_call call;
  struct sr_cluster_facts facts;
  new_question(cluster, &call);
  bool is_answered = sr_dispatch_periodic(cluster, &call, attempt->hsm, &cluster->trust.learn_at) &&
                     read_answer(&call, &attempt->address, &facts);
  sr_call_end(&call);
  return is_answered && !sr_trust_knows(&cluster->trust, &facts);
}

// An open link may lead to the thief of a key that is no longer trusted. So only a new connection counts.
static void confirm(struct sr_cluster *cluster, struct sr_attempt *attempt) {
  struct sr_call call;
  struct sr_cluster_facts facts;
  new_question(cluster, &call);
  if (sr_call_on_new_connection(cluster, &cluster->probe, attempt, &call) != SR_IO_OK)
    sr_log(SR_LOG_WARN, "cannot follow a change of the cluster: %s", attempt->error);
  else if (read_answer(&call, &attempt->address, &facts) && memcmp(facts.key.bytes, attempt->key_hash, 32) == 0)
    sr_trust_learn(&cluster->trust, &facts);
  sr_call_end(&call);
  sr_connection_close(&cluster->probe);
}

void sr_follow(struct sr_cluster *cluster, uint64_t number) {
  struct sr_attempt attempt = {.hsm = number, .silence = sr_hello_timeout(cluster, SILENCE)};
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, number);
  if (hsm != NULL) {
    attempt.address = hsm->address;
    attempt.peer = hsm->peer;
  }
  pthread_mutex_unlock(&cluster->lock);
  if (hsm == NULL) cluster->trust.learn_at = 0;
  if (hsm == NULL || !has_news(cluster, &attempt)) return;
  sr_retry_soon(&cluster->trust.learn_at);  // the probe may be busy, or the confirmation may fail

  pthread_mutex_lock(&cluster->lock);
  bool is_probe_busy = cluster->is_probing;
  cluster->is_probing = true;
  pthread_mutex_unlock(&cluster->lock);
  if (is_probe_busy) return;
  confirm(cluster, &attempt);
  pthread_mutex_lock(&cluster->lock);
  cluster->is_probing = false;
  pthread_mutex_unlock(&cluster->lock);
}
