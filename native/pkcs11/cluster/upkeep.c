#include "cluster/upkeep.h"

#include "base/system.h"
#include "cluster/connect.h"
#include "cluster/exchange.h"
#include "cluster/failover.h"
#include "cluster/pool.h"

enum { RETURN_INTERVAL = 5000 };  // milliseconds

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
  if (rv == CKR_OK && login == atomic_load(&cluster->login_count))
    sr_cluster_keep_ticket(cluster, &reply.ticket, reply.lifetime);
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
  else if (sr_dispatch_once(cluster, &call, hsm) && sr_read_list_hsms(&call.reader, &call.arena, &reply))
    sr_cluster_take_list(cluster, &reply);
  sr_call_end(&call);
}

// After a restart of HSMs, all programs are at the one that restarted first. So each program tries its best HSM again.
// An HSM answers the echo only if it has the newest changes.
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
  if (number == 0) return;
  struct sr_call call;
  sr_cluster_new_call(cluster, &call);
  sr_write_echo(&call.frame, call.id, call.epoch, call.sequence,
                &(sr_echo_request){.data = {call.body_inline, 0, true}});
  if (sr_dispatch_once(cluster, &call, number)) sr_pool_prefer(cluster, number);
  else if (call.outcome == SR_ANSWERED || call.outcome == SR_LOST) sr_avoid(cluster, number, call.cause);
  sr_call_end(&call);
}

void sr_cluster_keep_up(struct sr_cluster *cluster) {
  uint64_t now = sr_now(), due = atomic_load_explicit(&cluster->return_at, memory_order_relaxed);
  sr_cluster_renew_ticket(cluster);
  if (sr_is_list_due(cluster, now)) ask_for_list(cluster);
  if (now < due || !atomic_compare_exchange_strong(&cluster->return_at, &due, now + RETURN_INTERVAL)) return;
  return_to_best(cluster, now);
  sr_pool_sweep(cluster);
}
