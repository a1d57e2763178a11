#include "cluster/dispatch.h"

#include "base/log.h"
#include "base/system.h"
#include "cluster/failover.h"
#include "cluster/pool.h"

// How long an HSM may be silent while no other one answers, in milliseconds.
static const uint64_t patience[] = {[SR_LANE_ANY] = 15000,
                                    [SR_LANE_FAST] = 15000,
                                    [SR_LANE_STATE] = 15000,
                                    [SR_LANE_COMMIT] = 60000,
                                    [SR_LANE_SLOW] = 300000};

CK_RV sr_malformed_reply(void) { return sr_refuse(CKR_DEVICE_ERROR, "the HSM's reply does not follow the protocol"); }

static void new_echo(struct sr_cluster *cluster, struct sr_call *call) {
  sr_cluster_new_call(cluster, call);
  sr_write_echo(&call->frame, call->id, call->epoch, call->sequence,
                &(sr_echo_request){.data = {call->body_inline, 0, true}});
}

// Firewalls forget idle connections. An echo finds that out before a request is sent that can't be repeated.
static bool is_alive(struct sr_cluster *cluster, struct sr_link *link) {
  enum { LONG_IDLE = 2000 };  // milliseconds
  if (!sr_link_is_quiet(link, LONG_IDLE)) return true;
  struct sr_call call;
  new_echo(cluster, &call);
  call.patience = patience[SR_LANE_FAST];
  call.is_repeatable = true;
  sr_link_exchange(link, &call);
  sr_call_end(&call);
  return call.outcome == SR_ANSWERED;
}

// Makes one attempt. Then the call has its outcome. The HSM learns of opened and closed sessions in the same write.
static void attempt(struct sr_caller *caller, struct sr_call *call, uint64_t where, bool leaves_state,
                    struct sr_lease *lease) {
  if (!sr_pool_borrow(caller, where, lease, call)) return;
  if ((!call->is_repeatable || call->is_recognised) && !is_alive(caller->cluster, &lease->place->link)) {
    sr_call_fail(call, SR_UNSENT, sr_io_cause(SR_IO_TIMEOUT));
    sr_pool_return(caller, lease, call, false);
    return;
  }
  uint8_t room[24 * (SR_CLOSED_SESSIONS + 1)];
  sr_writer notices;
  sr_writer_init(&notices, room, sizeof room);
  for (unsigned i = 0; i < lease->closed_count; i++)
    sr_write_close_session(&notices, SR_NO_ID, 0, 0, &(sr_close_session_request){.session = lease->closed[i]});
  if (lease->opens_session)
    sr_write_open_session(&notices, SR_NO_ID, 0, 0, &(sr_open_session_request){.session = caller->session});
  call->notices = (struct sr_piece){notices.data, notices.size};
  call->is_movable = lease->is_movable;
  sr_link_exchange(&lease->place->link, call);
  call->notices = (struct sr_piece){0};
  if (call->outcome == SR_ANSWERED) sr_cluster_saw(caller->cluster, call->epoch, call->sequence);
  sr_pool_return(caller, lease, call, leaves_state);
}

bool sr_dispatch_once(struct sr_cluster *cluster, struct sr_call *call, uint64_t hsm) {
  struct sr_lease lease;
  call->patience = 1000;
  call->is_repeatable = call->is_optional = true;
  attempt(SR_NO_SESSION(cluster), call, hsm, false, &lease);
  return call->outcome == SR_ANSWERED && call->rv == CKR_OK;
}

void sr_retry_soon(_Atomic uint64_t *due) {
  enum { RETRY_INTERVAL = 10000 };  // milliseconds
  uint64_t planned = *due, soon = sr_now() + RETRY_INTERVAL;
  if (soon < planned) atomic_compare_exchange_strong(due, &planned, soon);
}

bool sr_dispatch_periodic(struct sr_cluster *cluster, struct sr_call *call, uint64_t hsm, _Atomic uint64_t *due) {
  if (sr_dispatch_once(cluster, call, hsm)) return true;
  if (call->outcome == SR_UNSENT) *due = 0;  // its idle link had ended
  else if (call->outcome != SR_ANSWERED || call->rv == SR_STATUS_BEHIND) sr_retry_soon(due);
  return false;
}

bool sr_serves(struct sr_cluster *cluster, uint64_t hsm) {
  struct sr_call call;
  new_echo(cluster, &call);
  bool serves = sr_dispatch_once(cluster, &call, hsm);
  if (!serves && call.outcome == SR_UNSENT) serves = sr_dispatch_once(cluster, &call, hsm);  // its idle link had ended
  if (!serves && (call.outcome == SR_ANSWERED || call.outcome == SR_LOST)) sr_avoid(cluster, hsm, call.cause);
  sr_call_end(&call);
  return serves;
}

// If the store is away, all HSMs are behind. Leaving the home would then cost the session objects for nothing.
static bool may_leave_home(struct sr_cluster *cluster) {
  if (cluster->sessions_with_state == 0) return true;
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  const struct sr_hsm *other = sr_hsms_best(&cluster->hsms, home != NULL ? home->bit : 0, sr_now());
  uint64_t number = other != NULL ? other->number : 0;
  pthread_mutex_unlock(&cluster->lock);
  return number != 0 && sr_serves(cluster, number);
}

// Returns 5, 10, 20 … 250 ms. The call's number varies the time, so that threads do not all try again at the same time.
static uint64_t pause_before(unsigned failures, uint64_t id) {
  uint64_t pause = failures >= 6 ? 250 : 5u << failures;
  return pause / 2 + id * 2654435761u % (pause / 2 + 1);
}

// A call is repeated for retry_milliseconds after its first failure. If no HSM could be reached for longer than that
// already, it is tried only once, so that the application gets the error soon.
static bool may_try_again(struct sr_cluster *cluster, const struct sr_call *call, unsigned failures,
                          uint64_t failed_at) {
  uint64_t budget = cluster->config->tries_once ? 0 : cluster->client->config->retry_milliseconds;

  if (call->outcome == SR_UNSENT && failures <= SR_LINKS) return true;  // each idle link may have ended
  uint64_t down_since = sr_cluster_down_since(cluster), now = sr_now();
  if (now - failed_at >= budget) return false;
  return call->outcome != SR_UNREACHABLE || down_since == 0 || now - down_since < budget;
}

// A call is repeated at the home in two cases. Another HSM refused it, perhaps only because it lacks the login. Or the
// home moved during the call, so its effect on the session is lost.
static bool must_ask_home(const struct sr_call *call, const struct sr_lease *lease) {
  if (lease->is_home) return false;
  return lease->is_movable ? call->rv != CKR_OK && !sr_is_about_data(call->rv)
                           : call->is_repeatable && !call->is_recognised;
}

static CK_RV report(struct sr_cluster *cluster, const struct sr_call *call) {
  if (call->rv == CKR_OK) return CKR_OK;
  const char *cause = call->cause[0] != '\0' ? call->cause : "the HSM reported no cause";
  // The program had logged in, so its login has ended. The warning shows the program's operator the cause.
  if (call->rv == CKR_USER_NOT_LOGGED_IN && sr_cluster_has_ticket(cluster))
    return sr_refuse_with_warning(CKR_USER_NOT_LOGGED_IN, "%s", cause);
  return sr_refuse((CK_RV)call->rv, "%s", cause);
}

CK_RV sr_dispatch(struct sr_caller *caller, struct sr_call *call, enum sr_lane lane, enum sr_retry retry) {
  if (call->frame.failed)
    return sr_refuse(sr_writer_total(&call->frame) > SR_WRITER_LIMIT / 2 ? CKR_DATA_LEN_RANGE : CKR_HOST_MEMORY,
                     "the request is too large, or there is not enough memory");
  struct sr_cluster *cluster = caller->cluster;
  struct sr_lease lease;
  uint64_t where = lane == SR_LANE_ANY ? SR_ANY_HSM : SR_HOME, failed_at = 0, refuser = 0;
  call->patience = patience[lane];
  call->is_repeatable = retry != SR_RETRY_UNSENT;
  call->is_recognised = retry == SR_RETRY_RECOGNISED;
  for (unsigned failures = 0, behind = 0, at_home = 0;;) {
    attempt(caller, call, where, lane >= SR_LANE_STATE, &lease);
    if (call->outcome == SR_ANSWERED && call->rv != SR_STATUS_BEHIND) {
      if (!must_ask_home(call, &lease) || at_home++ == SR_MAX_HSMS) break;
      if (lease.is_movable) refuser = lease.hsm;
      where = SR_HOME;
      continue;
    }
    if (cluster->client->closing)
      return sr_refuse(CKR_CRYPTOKI_NOT_INITIALIZED, "C_Finalize was called during this call");
    call->was_lost |= call->outcome == SR_LOST;
    if (failures++ == 0) failed_at = sr_now();
    if (call->outcome == SR_NO_MEMORY) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
    if (call->outcome == SR_UNTRUSTED) return sr_refuse(CKR_DEVICE_ERROR, "%s", call->cause);
    if (call->outcome == SR_LOST && !call->is_repeatable)
      return sr_refuse(CKR_DEVICE_ERROR, "the reply was lost, and the request can't be repeated: %s", call->cause);
    // The HSM did not execute the request, so any request may be sent again. The home gets a second chance.
    if (call->outcome == SR_ANSWERED && (!lease.is_home || (++behind % 2 == 0 && may_leave_home(cluster))))
      sr_avoid(cluster, lease.hsm, call->cause);
    if (!may_try_again(cluster, call, failures, failed_at)) {
      // Spreading must not make a call fail that the home would have answered.
      if (where == SR_HOME || call->outcome == SR_UNREACHABLE || lease.is_home)
        return sr_refuse(CKR_DEVICE_ERROR, "no HSM answers: %s", call->cause);
      where = SR_HOME;
    }
    if (call->outcome == SR_UNREACHABLE || (call->outcome != SR_UNSENT && failures > 1))
      sr_sleep(pause_before(failures, call->id));
  }
  if (refuser != 0 && refuser != lease.hsm && call->rv == CKR_OK)
    sr_avoid(cluster, refuser, "it refuses what the home accepts");
  return report(cluster, call);
}
