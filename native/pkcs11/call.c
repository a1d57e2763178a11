#include "call.h"

#include <stdlib.h>
#include <string.h>

#include "cluster.h"
#include "instance.h"
#include "log.h"
#include "system.h"

void sr_call_begin(struct sr_call *call, struct sr_cluster *cluster, enum sr_lane lane, enum sr_retry retry) {
  call->cluster = cluster;
  call->lane = lane;
  call->retry = retry;
  call->id = atomic_fetch_add(&cluster->last_id, 1) + 1;
  call->epoch = atomic_load(&cluster->epoch);
  call->sequence = atomic_load(&cluster->sequence);
  call->attempts = call->behind = 0;
  call->rv = CKR_OK;
  call->body = NULL;
  call->body_size = 0;
  call->cause[0] = '\0';
  call->arena = (sr_arena){0};
  sr_writer_init(&call->frame, call->frame_inline, sizeof call->frame_inline);
  call->frame.may_borrow = true;
}

void sr_call_end(struct sr_call *call) {
  sr_writer_free(&call->frame);
  sr_arena_free(&call->arena);
  if (call->body != NULL) {
    sr_wipe(call->body, call->body_size);
    if (call->body != call->body_inline) free(call->body);
    call->body = NULL;
  }
}

bool sr_call_take_body(struct sr_call *call, const uint8_t *body, size_t size) {
  call->body = size <= sizeof call->body_inline ? call->body_inline : malloc(size);
  if (call->body == NULL) return false;
  memcpy(call->body, body, size);
  call->body_size = size;
  call->reader = (sr_reader){.data = call->body, .size = size};
  return true;
}

CK_RV sr_call_malformed(struct sr_call *call) {
  (void)call;
  return sr_refuse(CKR_DEVICE_ERROR, "the HSM's reply does not follow the protocol");
}

// Returns 5, 10, 20 … 250 ms. The call's number varies the time, so that threads do not all try again at the same time.
static uint64_t pause_before(unsigned attempt, uint64_t id) {
  uint64_t pause = attempt >= 6 ? 250 : 5u << attempt;
  return pause / 2 + id * 2654435761u % (pause / 2 + 1);
}

// Makes one attempt over the link that is best now. Then the call has its outcome.
static void attempt(struct sr_call *call) {
  struct sr_cluster *cluster = call->cluster;
  struct sr_link *link = sr_cluster_choose(cluster, call->lane);
  call->attempts++;
  // A slow call may have been added to the link since it was chosen.
  if (!sr_link_exchange(link, call)) sr_link_exchange(&cluster->links[SR_FAST_LINK], call);
  atomic_fetch_sub_explicit(&cluster->in_flight, 1, memory_order_relaxed);
}

// Whether to repeat a call. It is repeated for up to retry_milliseconds. If no HSM could be reached for longer than
// that already, it is tried only once, so that the application gets the error soon.
static bool may_try_again(const struct sr_call *call, uint64_t started) {
  struct sr_cluster *cluster = call->cluster;
  uint64_t budget = cluster->config->tries_once ? 0 : cluster->instance->config->retry_milliseconds, now = sr_now();
  if (atomic_load(&cluster->instance->closing)) return false;
  if (now - started >= budget) return false;
  uint64_t down_since = sr_cluster_down_since(cluster);
  return call->outcome != SR_UNREACHABLE || down_since == 0 || now - down_since < budget;
}

CK_RV sr_call_run(struct sr_call *call) {
  if (call->frame.failed)
    return sr_refuse(sr_writer_total(&call->frame) > SR_WRITER_LIMIT / 2 ? CKR_DATA_LEN_RANGE : CKR_HOST_MEMORY,
                     "the request is too large, or there is not enough memory");
  uint64_t started = sr_now();
  for (;;) {
    attempt(call);
    if (call->outcome == SR_ANSWERED && call->rv != SR_STATUS_BEHIND) break;
    if (call->outcome == SR_NO_MEMORY) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
    if (call->outcome == SR_UNTRUSTED) return sr_refuse(CKR_DEVICE_ERROR, "%s", call->cause);
    if (call->outcome == SR_LOST && call->retry == SR_RETRY_UNSENT)
      return sr_refuse(CKR_DEVICE_ERROR, "the reply was lost, and the request can't be repeated: %s", call->cause);
    if (!may_try_again(call, started)) return sr_refuse(CKR_DEVICE_ERROR, "no HSM answers: %s", call->cause);
    // The HSM did not execute the request, so any request may be sent again. Ask the home a second time before leaving
    // it, because its session objects would be lost.
    if (call->outcome == SR_ANSWERED && ++call->behind % 2 == 0) sr_cluster_leave(call->cluster, call->hsm);
    // Reconnect immediately if the connection was lost. Wait only if the HSM can't be reached.
    if (call->outcome == SR_UNREACHABLE || call->attempts > 1) sr_sleep(pause_before(call->attempts, call->id));
  }
  if (call->rv == CKR_OK) return CKR_OK;
  const char *cause = call->cause[0] != '\0' ? call->cause : "the HSM reported no cause";
  // The program had logged in, so its login has ended. The warning shows the program's operator the cause.
  if (call->rv == CKR_USER_NOT_LOGGED_IN && sr_cluster_has_ticket(call->cluster))
    return sr_refuse_with_warning(CKR_USER_NOT_LOGGED_IN, "%s", cause);
  return sr_refuse((CK_RV)call->rv, "%s", cause);
}
