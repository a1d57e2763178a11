#include "cluster.h"

#include <stdlib.h>
#include <string.h>

#include "exchange.h"
#include "instance.h"
#include "log.h"
#include "system.h"

bool sr_cluster_init(struct sr_cluster *cluster, struct sr_instance *instance, unsigned index,
                     const struct sr_cluster_config *config) {
  memset(cluster, 0, sizeof *cluster);
  cluster->instance = instance;
  cluster->index = index;
  cluster->config = config;
  sr_hsms_init(&cluster->hsms, config, sr_any_number());
  pthread_mutex_init(&cluster->returning, NULL);
  pthread_mutex_init(&cluster->lock, NULL);
  // Prefer writers. By default, threads that keep opening sessions could block a close forever.
  sr_rwlock_init(&cluster->opening);
  for (unsigned i = 0; i < SR_LINKS; i++)
    sr_link_init(&cluster->links[i], cluster, i < SR_SINGLE_LINKS ? SR_BATCH : 1, &instance->closing);
  return sr_verdicts_init(&cluster->verdicts);
}

void sr_cluster_end(struct sr_cluster *cluster) {
  // Closing the connections politely frees the sessions in the HSM immediately. Otherwise the HSM frees them when it
  // notices that the connections have ended.
  for (unsigned i = 0; i < SR_LINKS; i++) sr_link_free(&cluster->links[i]);
  sr_tls_context_free(cluster->tls);
  free(cluster->mechanisms);
  sr_verdicts_free(&cluster->verdicts);
  sr_wipe(cluster->ticket, sizeof cluster->ticket);
  pthread_rwlock_destroy(&cluster->opening);
  pthread_mutex_destroy(&cluster->returning);
  pthread_mutex_destroy(&cluster->lock);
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

static struct sr_link *idle_of(struct sr_cluster *cluster, unsigned from, unsigned to) {
  for (unsigned i = from; i < to; i++)
    if (!atomic_load_explicit(&cluster->links[i].busy, memory_order_relaxed)) return &cluster->links[i];
  return NULL;
}

static unsigned next_turn(struct sr_cluster *cluster) {
  return atomic_fetch_add_explicit(&cluster->turn, 1, memory_order_relaxed);
}

// Returns the shared link of this thread. A thread keeps its link, so the callers of one batch are also the callers of
// the next one. The kernel then keeps them on one core, and seldom has to wake a thread on another core.
// New threads take the links in turn. If one link gets most of the calls, one thread moves in each round of calls.
static unsigned shared_link(struct sr_cluster *cluster) {
  enum { ROUND = 256, MAX_COUNT = ROUND * 5 / 8 };
  _Static_assert(SR_SHARED_LINKS == 2, "a thread moves to the other link");
  static _Thread_local unsigned own = SR_SHARED_LINKS;  // none yet
  if (own == SR_SHARED_LINKS) own = next_turn(cluster) % SR_SHARED_LINKS;
  if (own == 1) atomic_fetch_add_explicit(&cluster->second_link_calls, 1, memory_order_relaxed);
  if (atomic_fetch_add_explicit(&cluster->shared_calls, 1, memory_order_relaxed) % ROUND == ROUND - 1) {
    unsigned second = atomic_exchange_explicit(&cluster->second_link_calls, 0, memory_order_relaxed);
    if (own == 1 ? second > MAX_COUNT : second < ROUND - MAX_COUNT) own = 1 - own;
  }
  return own;
}

// With more connections than cores, threads only take turns. Batches are then faster.
static unsigned single_links(void) {
  static _Atomic unsigned count;
  if (count == 0) count = sr_processors() > SR_SHARED_LINKS ? SR_SINGLE_LINKS : SR_SHARED_LINKS;
  return count;
}

// A link may become busy or idle right after it was checked. Then the choice is less efficient but still correct,
// because sr_link_exchange never lets a fast call wait for a slow one.
struct sr_link *sr_cluster_choose(struct sr_cluster *cluster, enum sr_lane lane) {
  unsigned others = atomic_fetch_add_explicit(&cluster->in_flight, 1, memory_order_relaxed);
  struct sr_link *links = cluster->links, *idle = NULL;
  // If this is the only call, use the first connection for everything. So a single-threaded program needs no second
  // one.
  if (others == 0 && !atomic_load_explicit(&links[0].busy, memory_order_relaxed)) return &links[0];
  switch (lane) {
    case SR_LANE_FAST: {
      unsigned single = single_links();
      if (others < single) idle = idle_of(cluster, 0, single);
      if (idle != NULL) return idle;
      struct sr_link *shared = &links[shared_link(cluster)];
      return atomic_load_explicit(&shared->slow, memory_order_relaxed) > 0 ? &links[SR_FAST_LINK] : shared;
    }
    case SR_LANE_COMMIT:
      idle = idle_of(cluster, SR_SHARED_LINKS, SR_SINGLE_LINKS);
      return idle != NULL ? idle : &links[SR_SHARED_LINKS + next_turn(cluster) % (SR_SINGLE_LINKS - SR_SHARED_LINKS)];
    default:
      idle = idle_of(cluster, SR_SINGLE_LINKS, SR_CALL_LINKS);
      return idle != NULL ? idle : &links[SR_SINGLE_LINKS + next_turn(cluster) % (SR_CALL_LINKS - SR_SINGLE_LINKS)];
  }
}

void sr_cluster_keep_ticket(struct sr_cluster *cluster, const sr_bytes *ticket, uint64_t lifetime_seconds) {
  if (ticket->size > sizeof cluster->ticket) return;
  pthread_mutex_lock(&cluster->lock);
  memcpy(cluster->ticket, ticket->data, ticket->size);
  cluster->ticket_size = ticket->size;
  cluster->ticket_refused = false;
  pthread_mutex_unlock(&cluster->lock);
  atomic_store(&cluster->renew_at, sr_now() + lifetime_seconds * 500);
}

bool sr_cluster_has_ticket(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  bool has = cluster->ticket_size > 0;
  pthread_mutex_unlock(&cluster->lock);
  return has;
}

void sr_cluster_drop_ticket(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  sr_wipe(cluster->ticket, sizeof cluster->ticket);
  cluster->ticket_size = 0;
  pthread_mutex_unlock(&cluster->lock);
  atomic_store(&cluster->renew_at, 0);
  atomic_fetch_add(&cluster->login_count, 1);
}

void sr_cluster_outdate_ticket(struct sr_cluster *cluster) {
  uint64_t due = atomic_load(&cluster->renew_at);
  if (due != 0) atomic_compare_exchange_strong(&cluster->renew_at, &due, 1);
}

void sr_cluster_renew_ticket(struct sr_cluster *cluster) {
  uint64_t due = atomic_load_explicit(&cluster->renew_at, memory_order_relaxed);
  if (due == 0 || sr_now() < due) return;
  // Only one thread renews the ticket. If it fails, another thread tries again after ten seconds.
  if (!atomic_compare_exchange_strong(&cluster->renew_at, &due, sr_now() + 10000)) return;
  uint64_t login = atomic_load(&cluster->login_count);
  struct sr_call call;
  sr_renew_ticket_request request = {0};
  sr_renew_ticket_reply reply;
  CK_RV rv = sr_exchange_renew_ticket(cluster, &call, &request, &reply);
  if (rv == CKR_OK && login == atomic_load(&cluster->login_count))
    sr_cluster_keep_ticket(cluster, &reply.ticket, reply.lifetime);
  if (rv == CKR_USER_NOT_LOGGED_IN) atomic_store(&cluster->renew_at, 0);
  sr_call_end(&call);
}
