#include "cluster/cluster.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/system.h"

bool sr_cluster_init(struct sr_cluster *cluster, struct sr_client *client, unsigned index) {
  enum { FEWEST_LINKS = 2, MOST_LINKS = 16 };
  unsigned cores = sr_processors();
  memset(cluster, 0, sizeof *cluster);
  cluster->client = client;
  cluster->index = index;
  cluster->config = &client->config->clusters[index];
  cluster->links_per_hsm = cores < FEWEST_LINKS ? FEWEST_LINKS : cores > MOST_LINKS ? MOST_LINKS : cores;
  cluster->only_tls = cluster->config->only_tls;
  sr_hsms_init(&cluster->hsms, cluster->config, sr_any_number());
  sr_trust_init(&cluster->trust, client->config, index);
  // This process may know newer addresses than its files.
  sr_hsms_configure(&cluster->hsms, cluster->trust.facts.hsms, cluster->trust.facts.hsm_count);
  pthread_mutex_init(&cluster->lock, NULL);
  pthread_cond_init(&cluster->connected, NULL);
  // Prefer writers. By default, threads that keep opening sessions could block a close forever.
  sr_rwlock_init(&cluster->opening);
  sr_connection_init(&cluster->probe, &client->closing);
  for (struct sr_pooled_link *place = cluster->links; place < cluster->links + SR_LINKS; place++) {
    sr_link_init(&place->link, &client->closing);
    place->cluster = cluster;
  }
  return sr_verdicts_init(&cluster->verdicts);
}

void sr_cluster_end(struct sr_cluster *cluster) {
  for (unsigned i = 0; i < SR_LINKS; i++) sr_link_destroy(&cluster->links[i].link);
  sr_connection_destroy(&cluster->probe);
  sr_trust_destroy(&cluster->trust);
  sr_hsms_end(&cluster->hsms);
  free(cluster->mechanisms);
  sr_verdicts_free(&cluster->verdicts);
  sr_wipe(cluster->ticket, sizeof cluster->ticket);
  pthread_rwlock_destroy(&cluster->opening);
  pthread_cond_destroy(&cluster->connected);
  pthread_mutex_destroy(&cluster->lock);
}

void sr_cluster_abandon(struct sr_cluster *cluster) {
  for (unsigned i = 0; i < SR_LINKS; i++) sr_connection_abandon(&cluster->links[i].link.connection);
  sr_connection_abandon(&cluster->probe);
}

void sr_cluster_new_call(struct sr_cluster *cluster, struct sr_call *call) {
  sr_call_init(call, atomic_fetch_add(&cluster->last_id, 1) + 1, cluster->epoch, cluster->sequence);
}

uint64_t sr_cluster_next_creation(struct sr_cluster *cluster) {
  return atomic_fetch_add(&cluster->last_creation, 1) + 1;
}

void sr_cluster_saw(struct sr_cluster *cluster, uint64_t epoch, uint64_t sequence) {
  uint64_t e = atomic_load(&cluster->epoch), s = atomic_load(&cluster->sequence);
  if (epoch < e || (epoch == e && sequence <= s)) return;
  // The removal of a lost HSM ends all tickets of earlier epochs. Without a new one, the next failover would log out.
  if (epoch > e) sr_cluster_outdate_ticket(cluster);
  pthread_mutex_lock(&cluster->lock);
  e = atomic_load(&cluster->epoch);
  s = atomic_load(&cluster->sequence);
  if (epoch > e || (epoch == e && sequence > s)) {
    atomic_store(&cluster->epoch, epoch);
    atomic_store(&cluster->sequence, sequence);
  }
  pthread_mutex_unlock(&cluster->lock);
}

uint64_t sr_cluster_down_since(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  uint64_t since = cluster->down_since;
  pthread_mutex_unlock(&cluster->lock);
  return since;
}

void sr_cluster_went_down(struct sr_cluster *cluster, const char *cause) {
  pthread_mutex_lock(&cluster->lock);
  bool is_news = cluster->down_since == 0;
  if (is_news) cluster->down_since = sr_now();
  // The network of this machine may be at fault. So the time in which no HSM answers does not count against the home.
  struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  if (home != NULL) home->failing_since = sr_now();
  pthread_mutex_unlock(&cluster->lock);
  if (is_news) sr_log(SR_LOG_WARN, "no HSM of the cluster can be reached, trying again: %s", cause);
}

uint64_t sr_cluster_home(const struct sr_cluster *cluster) { return atomic_load(&cluster->home_count); }

void sr_caller_note_state(struct sr_caller *caller) {
  if (caller->session == 0 || (caller->has_state && caller->home == caller->cluster->home_count)) return;
  caller->has_state = true;
  caller->home = caller->cluster->home_count;
  caller->cluster->sessions_with_state++;
}

void sr_caller_clear_state(struct sr_caller *caller) {
  if (!caller->has_state) return;
  caller->has_state = false;
  pthread_mutex_lock(&caller->cluster->lock);
  if (caller->home == caller->cluster->home_count) caller->cluster->sessions_with_state--;
  pthread_mutex_unlock(&caller->cluster->lock);
}

void sr_cluster_take_list(struct sr_cluster *cluster, const sr_list_hsms_reply *reply) {
  pthread_mutex_lock(&cluster->lock);
  sr_hsms_list(&cluster->hsms, reply->hsms.items, reply->hsms.count);
  unsigned count = cluster->hsms.count;
  pthread_mutex_unlock(&cluster->lock);
  sr_log(SR_LOG_DEBUG, "the cluster's list has %zu HSMs; %u are known", reply->hsms.count, count);
}

static void retire_others(struct sr_cluster *cluster) {
  for (struct sr_hsm *hsm = cluster->hsms.all; hsm < cluster->hsms.all + cluster->hsms.count; hsm++)
    if (hsm->number != cluster->hsms.home) sr_hsm_retire(hsm, true);
}

void sr_cluster_keep_ticket(struct sr_cluster *cluster, uint64_t login, const sr_bytes *ticket,
                            uint64_t lifetime_seconds) {
  pthread_mutex_lock(&cluster->lock);
  if (ticket->size <= sizeof cluster->ticket && (login == SR_NEW_LOGIN || login == cluster->login_count)) {
    if (login == SR_NEW_LOGIN) {
      cluster->login_count++;
      retire_others(cluster);
    }
    memcpy(cluster->ticket, ticket->data, ticket->size);
    cluster->ticket_size = ticket->size;
    cluster->ticket_refused = false;
    atomic_store(&cluster->renew_at, sr_now() + lifetime_seconds * 500);
  }
  pthread_mutex_unlock(&cluster->lock);
}

bool sr_cluster_has_ticket(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  bool has = cluster->ticket_size > 0;
  pthread_mutex_unlock(&cluster->lock);
  return has;
}

bool sr_cluster_is_logged_in(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  bool is_logged_in = cluster->ticket_size > 0 && !cluster->ticket_refused;
  pthread_mutex_unlock(&cluster->lock);
  return is_logged_in;
}

bool sr_cluster_drop_ticket(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  bool was_valid = cluster->ticket_size > 0 && !cluster->ticket_refused;
  sr_wipe(cluster->ticket, sizeof cluster->ticket);
  cluster->ticket_size = 0;
  cluster->ticket_refused = false;
  atomic_store(&cluster->renew_at, 0);
  atomic_fetch_add(&cluster->login_count, 1);
  retire_others(cluster);
  const struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  uint64_t number = cluster->hsms.home, attempt = home != NULL ? home->connects : 0;
  while ((home = sr_hsms_find(&cluster->hsms, number)) != NULL && home->is_connecting && home->connects == attempt)
    pthread_cond_wait(&cluster->connected, &cluster->lock);
  pthread_mutex_unlock(&cluster->lock);
  return was_valid;
}

void sr_cluster_outdate_ticket(struct sr_cluster *cluster) {
  uint64_t due = atomic_load(&cluster->renew_at);
  if (due != 0) atomic_compare_exchange_strong(&cluster->renew_at, &due, 1);
}

void sr_cluster_reset_others(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  retire_others(cluster);
  pthread_mutex_unlock(&cluster->lock);
}

void sr_cluster_reconnect_home(struct sr_cluster *cluster, bool resets) {
  pthread_mutex_lock(&cluster->lock);
  struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  if (home != NULL) sr_hsm_retire(home, resets);
  pthread_mutex_unlock(&cluster->lock);
}
