#include "failover.h"

#include "connect.h"
#include "exchange.h"
#include "instance.h"
#include "log.h"

enum {
  LIST_INTERVAL = 30000,  // milliseconds between two requests for the cluster's list of HSMs
  LIST_TIMEOUT = 5000,   // milliseconds to wait for the list
  SLOWER = 4,             // a Hello may take this many times as long as the slowest recent one
  HALF_LIFE = 10000,      // milliseconds after which the time of a slow Hello counts only half
  MAX_TIMEOUT = 4000,
};

uint64_t sr_cluster_home(const struct sr_cluster *cluster) { return atomic_load(&cluster->home_count); }

bool sr_unlock_hsms(struct sr_cluster *cluster, uint64_t before) {
  bool moved = cluster->hsms.home != before;
  if (moved) atomic_fetch_add(&cluster->home_count, 1);
  pthread_mutex_unlock(&cluster->lock);
  return moved;
}

uint64_t sr_lock_hsms(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  return cluster->hsms.home;
}

void sr_lose(struct sr_cluster *cluster, uint64_t number, const char *cause) {
  uint64_t before = sr_lock_hsms(cluster), now = sr_now();
  struct sr_hsm lost = {0};
  const struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, number);
  if (hsm != NULL) lost = *hsm;
  sr_hsms_lose(&cluster->hsms, number, now);
  bool others = sr_hsms_has_other(&cluster->hsms, number, now);
  if (!sr_unlock_hsms(cluster, before)) return;
  atomic_store(&cluster->list_at,
               now);  // the next connection requests the list, because this HSM may have been removed
  if (others)
    sr_log(SR_LOG_WARN, "changing from %s port %u to another HSM of the cluster: %s", lost.address.host,
           lost.address.port, cause);
}

void sr_cluster_show_ticket(struct sr_cluster *cluster) { atomic_fetch_add(&cluster->home_count, 1); }

void sr_cluster_leave(struct sr_cluster *cluster, uint64_t hsm) {
  sr_lose(cluster, hsm, "it does not have the newest changes that this client has seen");
}

// The caller holds the lock.
static uint64_t slowest_hello(const struct sr_cluster *cluster, uint64_t now) {
  uint64_t half_lives = (now - cluster->slowest_hello_at) / HALF_LIFE;
  return half_lives < 64 ? cluster->slowest_hello >> half_lives : 0;
}

uint64_t sr_hello_timeout(struct sr_cluster *cluster, uint64_t least) {
  uint64_t now = sr_now();
  pthread_mutex_lock(&cluster->lock);
  uint64_t patience = SLOWER * slowest_hello(cluster, now);
  pthread_mutex_unlock(&cluster->lock);
  if (patience > MAX_TIMEOUT) patience = MAX_TIMEOUT;
  return patience > least ? patience : least;
}

void sr_note_hello(struct sr_cluster *cluster, uint64_t begun) {
  uint64_t now = sr_now();
  pthread_mutex_lock(&cluster->lock);
  if (now - begun >= slowest_hello(cluster, now)) {
    cluster->slowest_hello = now - begun;
    cluster->slowest_hello_at = now;
  }
  pthread_mutex_unlock(&cluster->lock);
}

// Also returns false if the reply that the leader of `silent` waits for arrives first.
static bool answers_hello(struct sr_cluster *cluster, const struct sr_link *silent,
                          const struct sr_hsm_address *address, uint64_t patience, char *error, size_t error_size) {
  struct sr_link *probe = &cluster->links[SR_PROBE_LINK];
  probe->connection.awaited = &silent->connection;
  return sr_answers_hello(cluster, probe, address, patience, error, error_size);
}

// Asks the other HSMs, the best one first, until one answers.
static bool does_another_answer(struct sr_cluster *cluster, const struct sr_link *silent, uint64_t patience) {
  uint64_t asked[2 * SR_MAX_HSMS] = {silent->hsm};
  char error[192];
  for (unsigned count = 1; count < sizeof asked / sizeof *asked; count++) {
    pthread_mutex_lock(&cluster->lock);
    struct sr_hsm *next = sr_hsms_next(&cluster->hsms, asked, count, sr_now()), other = {0};
    if (next != NULL) other = *next;
    pthread_mutex_unlock(&cluster->lock);
    if (next == NULL || atomic_load(&cluster->instance->closing) || sr_connection_has_input(&silent->connection))
      return false;
    asked[count] = other.number;
    if (!answers_hello(cluster, silent, &other.address, patience, error, sizeof error)) continue;
    pthread_mutex_lock(&cluster->lock);
    next = sr_hsms_find(&cluster->hsms, other.number);
    if (next != NULL) next->lost_until = 0;
    pthread_mutex_unlock(&cluster->lock);
    return true;
  }
  return false;
}

// Whether to keep the connections of a silent HSM.
static bool is_kept(struct sr_cluster *cluster, const struct sr_link *link, const struct sr_hsm_address *address) {
  char error[192] = "";
  uint64_t now = sr_now(), patience = sr_hello_timeout(cluster, SR_SILENCE);
  if (answers_hello(cluster, link, address, patience, error, sizeof error)) {
    pthread_mutex_lock(&cluster->lock);
    cluster->answered_at = now;
    pthread_mutex_unlock(&cluster->lock);
    return true;
  }
  if (!does_another_answer(cluster, link, patience)) return true;
  // If the other HSM was slow too, ask this one again later and give it more time. Also keep it if its reply has
  // arrived meanwhile.
  if (sr_hello_timeout(cluster, SR_SILENCE) >= 2 * patience || sr_connection_has_input(&link->connection)) return true;
  sr_lose(cluster, link->hsm, error);
  return false;
}

bool sr_wait_on(void *owner) {
  struct sr_link *link = owner;
  struct sr_cluster *cluster = link->cluster;
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, link->hsm);
  bool is_alone = cluster->hsms.count < 2;
  bool is_lost = hsm == NULL || (hsm->losses > 0 && hsm->number != cluster->hsms.home);
  bool has_answered = cluster->answered_at > link->connection.silent_since;
  struct sr_hsm_address address = {0};
  if (hsm != NULL) address = hsm->address;
  pthread_mutex_unlock(&cluster->lock);
  if (is_lost) return false;
  if (is_alone || has_answered) return true;
  if (atomic_exchange(&cluster->is_probing, true))
    return true;  // another thread is checking; its result is visible after the next silence
  bool kept = is_kept(cluster, link, &address);
  atomic_store(&cluster->is_probing, false);
  return kept;
}

static void take_list(struct sr_cluster *cluster, const sr_list_hsms_reply *reply) {
  uint64_t before = sr_lock_hsms(cluster), now = sr_now();
  sr_hsms_list(&cluster->hsms, reply->hsms.items, reply->hsms.count, now);
  if (!cluster->is_settled) sr_hsms_settle(&cluster->hsms, now);
  cluster->is_settled = true;
  unsigned count = cluster->hsms.count;
  bool moved = sr_unlock_hsms(cluster, before);
  sr_log(SR_LOG_DEBUG, "the cluster's list has %zu HSMs; %u are known%s", reply->hsms.count, count,
         moved ? "; another HSM is home now" : "");
}

// HSMs of older releases refuse this request. Then the list in the configuration is used.
bool sr_cluster_ask_for_hsms(struct sr_cluster *cluster, struct sr_link *link, uint64_t now) {
  uint64_t due = atomic_load_explicit(&cluster->list_at, memory_order_relaxed);
  if (now < due || !atomic_compare_exchange_strong(&cluster->list_at, &due, now + LIST_INTERVAL)) return true;
  struct sr_call call;
  sr_list_hsms_request request = {0};
  sr_list_hsms_reply reply;
  sr_call_begin(&call, cluster, SR_LANE_FAST, SR_RETRY_ALWAYS);
  sr_write_list_hsms(&call.frame, call.id, call.epoch, call.sequence, &request);
  enum sr_io io = call.frame.failed ? SR_IO_MEMORY : sr_link_direct(link, &call, now + LIST_TIMEOUT);
  if (io != SR_IO_OK) atomic_store(&cluster->list_at, now);  // the next connection requests the list
  else if (call.rv == CKR_OK && sr_read_list_hsms(&call.reader, &call.arena, &reply)) take_list(cluster, &reply);
  sr_call_end(&call);
  return io == SR_IO_OK;
}
