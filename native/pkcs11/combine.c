#include "combine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster.h"
#include "failover.h"
#include "local.h"
#include "log.h"
#include "system.h"

enum { LINGER = 100000 };  // nanoseconds

// How long to wait for a reply before the connection is given up, for each lane, in milliseconds.
static const uint64_t patience[] = {[SR_LANE_FAST] = 15000, [SR_LANE_COMMIT] = 60000, [SR_LANE_SLOW] = 300000};

void sr_link_init(struct sr_link *link, struct sr_cluster *cluster, unsigned batch_limit,
                  const _Atomic bool *interrupted) {
  link->cluster = cluster;
  pthread_mutex_init(&link->lock, NULL);
  link->first = link->last = NULL;
  atomic_init(&link->busy, false);
  atomic_init(&link->slow, 0);
  atomic_init(&link->queued, 0);
  atomic_init(&link->bells[0], 0);
  atomic_init(&link->bells[1], 0);
  link->batches = 0;
  link->expected = 1;
  link->batch_limit = batch_limit;
  sr_connection_init(&link->connection, interrupted);
  link->hsm = link->home = 0;
  link->batch_size = 0;
}

void sr_link_free(struct sr_link *link) {
  sr_connection_close(&link->connection, true);
  pthread_mutex_destroy(&link->lock);
}

static void ring(_Atomic uint32_t *bell) {
  atomic_fetch_add(bell, 1);
  sr_futex_wake(bell);
}

// Sets the state of the calls and wakes their owners, with one system call for each futex.
static void tell(struct sr_link *link, struct sr_call **calls, unsigned count, uint32_t state) {
  bool rings[2] = {false, false};
  for (unsigned i = 0; i < count; i++) {
    _Atomic uint32_t *word = &calls[i]->state, *bell = calls[i]->bell;
    atomic_store_explicit(word, state, memory_order_release);
    if (bell == word) sr_futex_wake(word);  // the call may no longer exist: see point 6 in combine.h
    else rings[bell == &link->bells[1]] = true;
  }
  for (unsigned i = 0; i < 2; i++)
    if (rings[i]) ring(&link->bells[i]);
}

static void wait_until_told(struct sr_call *call) {
  _Atomic uint32_t *word = &call->state, *bell = call->bell;
  if (bell == word) {
    while (atomic_load_explicit(word, memory_order_acquire) == SR_CALL_WAITS) sr_futex_wait(word, SR_CALL_WAITS);
    return;
  }
  for (;;) {
    uint32_t rung = atomic_load(bell);
    if (atomic_load_explicit(word, memory_order_acquire) != SR_CALL_WAITS) return;
    sr_futex_wait(bell, rung);
  }
}

// Adds a call to the queue. The first call in the queue sleeps on its own futex, because only its thread is woken, to
// lead the next batch.
static void put_last(struct sr_link *link, struct sr_call *call) {
  call->next = NULL;
  call->bell = link->first == NULL ? &call->state : &link->bells[link->batches & 1];
  if (link->first == NULL) link->first = call;
  else link->last->next = call;
  link->last = call;
  atomic_fetch_add_explicit(&link->queued, 1, memory_order_relaxed);
}

static bool is_slow(const struct sr_call *call) { return call->lane != SR_LANE_FAST; }

// Moves calls from the queue into a batch, beginning with the leader's own. Limits their number and total size, so that
// the replies can't fill the socket buffers while this thread still writes. Does not mix fast and slow calls. A single
// frame may have any size.
static void take_batch(struct sr_link *link) {
  size_t bytes = 0, max_bytes = link->connection.is_local ? SR_LOCAL_BATCH_BYTES : SR_BATCH_BYTES;
  link->batch_size = 0;
  pthread_mutex_lock(&link->lock);
  link->batches++;
  while (link->first != NULL && link->batch_size < link->batch_limit) {
    struct sr_call *call = link->first;
    bytes += sr_writer_total(&call->frame);
    if (link->batch_size > 0 && (bytes > max_bytes || is_slow(call) != is_slow(link->batch[0]))) break;
    link->first = call->next;
    link->batch[link->batch_size++] = call;
  }
  atomic_fetch_sub_explicit(&link->queued, link->batch_size, memory_order_relaxed);
  pthread_mutex_unlock(&link->lock);
  link->expected = link->batch_size;
}

// The callers of the previous batch have just been answered, and most of them make another call at once. If the first
// of them led immediately, its batch would have one call, and all others would have to wait for its reply. So it yields
// as long as the queue grows. If a yield takes longer than LINGER, the thread of another program was running, and this
// thread continues.
static void linger(struct sr_link *link) {
  unsigned seen = 0, idle_steps = 0;
  uint64_t begun = sr_now_ns();
  while (idle_steps < 2) {
    unsigned queued = atomic_load_explicit(&link->queued, memory_order_relaxed);
    if (queued >= link->expected) return;
    idle_steps = queued > seen ? 0 : idle_steps + 1;
    seen = queued;
    if (!sr_connection_yield(&link->connection) || sr_now_ns() - begun > LINGER) return;
  }
}

// `slow`: the number of slow calls in the finished batch.
static void hand_over(struct sr_link *link, unsigned slow) {
  pthread_mutex_lock(&link->lock);
  atomic_fetch_sub_explicit(&link->slow, slow, memory_order_relaxed);
  struct sr_call *heir = link->first;
  if (heir == NULL) atomic_store(&link->busy, false);
  pthread_mutex_unlock(&link->lock);
  if (heir != NULL) tell(link, &heir, 1, SR_CALL_LEADS);
}

static enum sr_io send_batch(struct sr_link *link, uint64_t deadline) {
  unsigned count = 0;
  for (unsigned i = 0; i < link->batch_size; i++)
    count += sr_writer_pieces(&link->batch[i]->frame, link->pieces + count);
  return sr_connection_send(&link->connection, link->pieces, count, deadline);
}

// Replies mostly arrive in the order of the requests, so the search starts after the last one found.
static struct sr_call *find_call(struct sr_link *link, uint64_t id, unsigned *hint) {
  for (unsigned i = 0; i < link->batch_size; i++) {
    unsigned at = (*hint + i) % link->batch_size;
    if (link->batch[at] != NULL && link->batch[at]->id == id) {
      struct sr_call *call = link->batch[at];
      link->batch[at] = NULL;
      *hint = at + 1;
      return call;
    }
  }
  return NULL;
}

// A reply is [id, rv, epoch, sequence, field…]. If rv is not CKR_OK, it has a text instead of the fields.
static enum sr_io take_reply(struct sr_link *link, const uint8_t *frame, size_t size, unsigned *hint,
                             struct sr_call **answered) {
  sr_reader r = {.data = frame, .size = size};
  size_t count;
  uint64_t id, rv, epoch, sequence;
  if (!sr_get_array(&r, &count) || count < 4 || !sr_get_uint(&r, &id) || !sr_get_uint(&r, &rv) ||
      !sr_get_uint(&r, &epoch) || !sr_get_uint(&r, &sequence))
    return SR_IO_MALFORMED;
  sr_bytes cause = {0};
  if (rv != CKR_OK && (count != 5 || !sr_get_text(&r, &cause, 1024) || r.offset != r.size)) return SR_IO_MALFORMED;
  struct sr_call *call = find_call(link, id, hint);
  if (call == NULL) return SR_IO_MALFORMED;
  sr_cluster_saw(call->cluster, epoch, sequence);
  call->rv = rv;
  call->hsm = link->hsm;
  call->outcome = SR_ANSWERED;
  if (cause.size > 0) snprintf(call->cause, sizeof call->cause, "%.*s", (int)cause.size, (const char *)cause.data);
  else call->cause[0] = '\0';
  if (rv == CKR_OK && !sr_call_take_body(call, frame + r.offset, size - r.offset)) call->outcome = SR_NO_MEMORY;
  *answered = call;
  return SR_IO_OK;
}

static const char *describe(enum sr_io io) {
  switch (io) {
    case SR_IO_CLOSED:
      return "the HSM closed the connection";
    case SR_IO_TIMEOUT:
      return "the HSM did not reply in time";
    case SR_IO_MALFORMED:
      return "the HSM sent a malformed frame";
    case SR_IO_MEMORY:
      return "out of memory";
    default:
      return "no reason known";
  }
}

static void fail_batch(struct sr_link *link, struct sr_call *own, enum sr_outcome outcome, const char *cause) {
  unsigned others = 0;
  for (unsigned i = 0; i < link->batch_size; i++) {
    struct sr_call *call = link->batch[i];
    if (call == NULL) continue;
    call->outcome = outcome;
    snprintf(call->cause, sizeof call->cause, "%s", cause);
    if (call != own) link->batch[others++] = call;
  }
  link->batch_size = 0;
  tell(link, link->batch, others, SR_CALL_DONE);
}

// Reads until every call of the batch has its reply. Wakes the owners of calls together if their replies came with the
// same read. Those of the last read are woken only after the next leader, so that the next batch is sent before any
// other thread runs.
static enum sr_io read_batch(struct sr_link *link, struct sr_call *own, uint64_t deadline, struct sr_call **told_late,
                             unsigned *late) {
  unsigned left = link->batch_size, hint = 0;
  *late = 0;
  while (left > 0) {
    const uint8_t *frame;
    size_t size;
    struct sr_call *call = NULL;
    enum sr_io io = sr_connection_frame(&link->connection, deadline, &frame, &size);
    if (io == SR_IO_OK) io = take_reply(link, frame, size, &hint, &call);
    if (io != SR_IO_OK) return io;
    left--;
    if (call != own) told_late[(*late)++] = call;
    if (left > 0 && !sr_connection_has_frame(&link->connection)) {
      tell(link, told_late, *late, SR_CALL_DONE);
      *late = 0;
    }
  }
  return SR_IO_OK;
}

static enum sr_outcome ensure_connected(struct sr_link *link, struct sr_cluster *cluster, char *error,
                                        size_t error_size) {
  struct sr_connection *c = &link->connection;
  if (sr_connection_is_open(c) && link->home == sr_cluster_home(cluster) && !sr_connection_has_ended(c))
    return SR_ANSWERED;
  sr_connection_close(c, false);
  return sr_cluster_connect(cluster, link, error, error_size);
}

static void lead(struct sr_link *link, struct sr_call *own) {
  char error[sizeof own->cause] = "";
  struct sr_call *told_late[SR_BATCH];
  unsigned late = 0;
  enum sr_outcome connected = ensure_connected(link, own->cluster, error, sizeof error);
  if (link->expected > 1) linger(link);
  take_batch(link);
  unsigned slow = is_slow(own) ? link->batch_size : 0;
  if (connected != SR_ANSWERED) {
    fail_batch(link, own, connected, error);
    hand_over(link, slow);
    return;
  }
  enum sr_lane lane = SR_LANE_FAST;
  for (unsigned i = 0; i < link->batch_size; i++)
    if (link->batch[i]->lane > lane) lane = link->batch[i]->lane;
  uint64_t now = sr_now(), deadline = now + patience[lane];
  sr_connection_expect(&link->connection, now, SR_SILENCE);
  enum sr_io io = send_batch(link, deadline);
  if (io == SR_IO_OK && lane == SR_LANE_FAST &&
      atomic_load_explicit(&own->cluster->in_flight, memory_order_relaxed) == 1)
    sr_connection_watch(&link->connection);
  if (io == SR_IO_OK) io = read_batch(link, own, deadline, told_late, &late);
  if (io == SR_IO_OK) {
    sr_connection_wipe(&link->connection);
    bool is_open = sr_cluster_ask_for_hsms(own->cluster, link, link->connection.last_used);
    if (is_open && sr_link_should_move(link)) {
      tell(link, told_late, late, SR_CALL_DONE);
      late = 0;
      is_open = sr_link_move(link);
    }
    if (!is_open) sr_connection_close(&link->connection, false);
  } else {
    sr_connection_close(&link->connection, false);
    sr_log(SR_LOG_WARN, "connection lost: %s", describe(io));
    fail_batch(link, own, io == SR_IO_MEMORY ? SR_NO_MEMORY : SR_LOST, describe(io));
  }
  hand_over(link, slow);
  tell(link, told_late, late, SR_CALL_DONE);
}

bool sr_link_exchange(struct sr_link *link, struct sr_call *call) {
  atomic_store_explicit(&call->state, SR_CALL_WAITS, memory_order_relaxed);
  pthread_mutex_lock(&link->lock);
  if (!is_slow(call) && atomic_load_explicit(&link->slow, memory_order_relaxed) > 0) {
    pthread_mutex_unlock(&link->lock);
    return false;
  }
  put_last(link, call);
  if (is_slow(call)) atomic_fetch_add_explicit(&link->slow, 1, memory_order_relaxed);
  bool leads = !atomic_load_explicit(&link->busy, memory_order_relaxed);
  if (leads) atomic_store_explicit(&link->busy, true, memory_order_relaxed);
  pthread_mutex_unlock(&link->lock);
  if (!leads) {
    wait_until_told(call);
    leads = atomic_load_explicit(&call->state, memory_order_relaxed) == SR_CALL_LEADS;
  }
  if (leads) lead(link, call);
  return true;
}

enum sr_io sr_link_direct(struct sr_link *link, struct sr_call *call, uint64_t deadline) {
  const uint8_t *frame;
  size_t size;
  unsigned hint = 0;
  struct sr_call *answered;
  link->batch[0] = call;
  link->batch_size = 1;
  sr_connection_expect(&link->connection, sr_now(), link->connection.silence);
  enum sr_io io = send_batch(link, deadline);
  if (io == SR_IO_OK) io = sr_connection_frame(&link->connection, deadline, &frame, &size);
  if (io == SR_IO_OK) io = take_reply(link, frame, size, &hint, &answered);
  if (io == SR_IO_OK && call->outcome == SR_NO_MEMORY) io = SR_IO_MEMORY;
  if (io != SR_IO_OK) snprintf(call->cause, sizeof call->cause, "%s", describe(io));
  link->batch_size = 0;
  return io;
}
