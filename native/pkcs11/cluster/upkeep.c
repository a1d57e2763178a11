#include "cluster/upkeep.h"

#include "base/system.h"
#include "cluster/connect.h"
#include "cluster/exchange.h"
#include "cluster/follow.h"
#include "cluster/pool.h"

enum { RETURN_INTERVAL = 5000, HOME_INTERVAL = 15000 };  // milliseconds
enum { MAX_QUESTIONS = 8 };

void sr_cluster_renew_ticket(struct sr_cluster *cluster) {
  uint64_t due = atomic_load_explicit(&cluster->renew_at, memory_order_relaxed);
  if (due == 0 || sr_now() < due) return;
  // Only one thread renews the ticket. If it fails, another thread tries again after ten seconds.
  if (!atomic_compare_exchange_strong(&cluster->renew_at, &due, sr_now() + 10000)) return;
  uint64_t login = atomic_load(&cluster->login_count);
  struct sr_call call;
  sr_renew_ticket_request request = {0};
  sr_renew_ticket_reply reply;
  CK_RV rv = sr_exchange_renew_ticket(SR_NO_SESSION(cluster), &call, &request, &reply);
  if (rv == CKR_OK) sr_cluster_keep_ticket(cluster, login, &reply.ticket, reply.lifetime);
  if (rv == CKR_USER_NOT_LOGGED_IN) atomic_store(&cluster->renew_at, 0);
  sr_call_end(&call);
}

// Returns an HSM that has a link and answers, or 0. The application must not wait for one that fails.
static uint64_t healthy_hsm(struct sr_cluster *cluster) {
  uint64_t number = 0;
  pthread_mutex_lock(&cluster->lock);
  for (const struct sr_hsm *hsm = cluster->hsms.all; hsm < cluster->hsms.all + cluster->hsms.count; hsm++)
    if (hsm->links > 0 && hsm->failures == 0 && (number == 0 || hsm->number == cluster->hsms.home))
      number = hsm->number;
  pthread_mutex_unlock(&cluster->lock);
  return number;
}

static void ask_for_list(struct sr_cluster *cluster) {
  uint64_t hsm = healthy_hsm(cluster);
  struct sr_call call;
  sr_list_hsms_reply reply;
  sr_cluster_new_call(cluster, &call);
  sr_write_list_hsms(&call.frame, call.id, call.epoch, call.sequence, &(sr_list_hsms_request){0});
  if (hsm == 0) cluster->list_at = 0;  // the next connection requests it
  else if (sr_dispatch_periodic(cluster, &call, hsm, &cluster->list_at) &&
           sr_read_list_hsms(&call.reader, &call.arena, &reply))
    sr_cluster_take_list(cluster, &reply);
  sr_call_end(&call);
}

// An HSM forgets an instance that has had no connection for a minute. Calls with token keys may all go elsewhere.
static void keep_home_connected(struct sr_cluster *cluster, uint64_t now) {
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  bool is_due = home != NULL && cluster->sessions_with_state > 0 && !home->has_ended && home->lost_until <= now &&
                now >= home->answered_at + HOME_INTERVAL && cluster->down_since == 0;
  uint64_t number = is_due ? home->number : 0;
  pthread_mutex_unlock(&cluster->lock);
  if (number != 0) sr_serves(cluster, number);
}

// After a restart of HSMs, all programs are at the one that restarted first. So each program tries its best HSM again.

static void return_to_best(struct sr_cluster *cluster, uint64_t now) {
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *best = sr_hsms_best(&cluster->hsms, 0, now);
  bool may_move = best != NULL && best->number != cluster->hsms.home && cluster->sessions_with_state == 0;
  bool is_wanted =
      best != NULL && (may_move || best->failures > 0 || (best->links == 0 && best->number != cluster->hsms.home));
  uint64_t number = is_wanted && best->lost_until <= now && cluster->down_since == 0 && !cluster->ticket_refused &&
                            cluster->hsms.count > 1
                        ? best->number
                        : 0;
  pthread_mutex_unlock(&cluster->lock);
  if (number != 0 && sr_serves(cluster, number)) sr_pool_prefer(cluster, number);
}

void sr_cluster_keep_up(struct sr_cluster *cluster) {
  uint64_t now = sr_now(), due = atomic_load_explicit(&cluster->return_at, memory_order_relaxed);
  sr_cluster_renew_ticket(cluster);
  if (sr_is_list_due(cluster, now)) ask_for_list(cluster);
  // The question stays due if its idle link had ended. The application's next call may come too late to repeat it.
  for (int i = 0; i < MAX_QUESTIONS && sr_follow_is_due(cluster, now); i++) sr_follow(cluster, healthy_hsm(cluster));
  if (now < due || !atomic_compare_exchange_strong(&cluster->return_at, &due, now + RETURN_INTERVAL)) return;
  keep_home_connected(cluster, now);
  return_to_best(cluster, now);
  sr_pool_sweep(cluster);
}
