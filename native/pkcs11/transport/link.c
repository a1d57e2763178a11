#include "transport/link.h"

#include "base/log.h"
#include "base/protocol.g.h"
#include "transport/pace.h"

enum { BATCH_CALLS = 64, BATCH_BYTES = 160 << 10 };  // of one write; a Unix socket holds 208 KiB by default

// Milliseconds.
enum {
  IDLE_AFTER = 100,
  FIRST_PING = 150,      // a little less than a tick
  LAST_PING = 1000,      // the pause between pings doubles up to this, while only pings are answered
  REPLACE = 3000,        // silence after which a firewall has probably forgotten the connection
  LAST_REPLACE = 15000,  // the same for calls that can't be repeated
  REPLY_TIME = 60000     // how long a call waits at least for an HSM that answers pings
};

enum { MAX_EXPECTING = 500000 };  // nanoseconds from a reply until no request waits for its caller any more

static _Thread_local struct sr_pace pace_of_thread;

static void append(struct sr_calls *calls, struct sr_call *call) {
  call->next = NULL;
  *calls->end = call;
  calls->end = &call->next;
}

static struct sr_call *take(struct sr_calls *calls, struct sr_call **place) {
  struct sr_call *call = *place;
  if ((*place = call->next) == NULL) calls->end = place;
  return call;
}

void sr_link_init(struct sr_link *link, const _Atomic bool *interrupted) {
  *link = (struct sr_link){.queued.end = &link->queued.first, .sent.end = &link->sent.first};
  sr_connection_init(&link->connection, interrupted);
  pthread_mutex_init(&link->lock, NULL);
}

void sr_link_destroy(struct sr_link *link) {
  sr_connection_destroy(&link->connection);
  pthread_mutex_destroy(&link->lock);
}

void sr_link_start(struct sr_link *link, sr_adviser *advise) {
  link->advise = advise;
  link->is_broken = link->is_pinged = false;
  link->released = link->expected = 0;
  link->silence = 0;
  link->ping_after = FIRST_PING * SR_MILLISECOND;
  link->heard_at = sr_now_ns();
}

static void rouse(struct sr_link *link, struct sr_call *call) {
  if (!atomic_load_explicit(&call->is_asleep, memory_order_relaxed)) return;
  link->to_wake |= call->bit;
  atomic_store_explicit(&call->is_asleep, false, memory_order_release);
}

static bool is_free(const struct sr_link *link) { return !link->has_writer && link->waking == 0; }

static bool may_write(struct sr_link *link) {
  if (link->expected > 0 && sr_now_ns() >= link->expected_until) link->expected = 0;
  return is_free(link) && link->expected == 0;
}

static void unlock(struct sr_link *link) {
  struct sr_call *next = link->queued.first;
  if (next != NULL && is_free(link) && (link->expected == 0 || !next->has_alarm)) rouse(link, next);
  if (link->sent.first != NULL && !link->has_reader && !link->has_writer) rouse(link, link->sent.first);
  uint32_t bits = link->to_wake;
  link->to_wake = 0;
  if (bits != 0) atomic_fetch_add(&link->bell, 1);
  pthread_mutex_unlock(&link->lock);
  if (bits != 0) sr_futex_wake(&link->bell, bits);
}

static void sleep_until_roused(struct sr_link *link, struct sr_call *own) {
  own->has_alarm = own == link->queued.first && link->expected > 0;
  uint64_t until = own->has_alarm ? link->expected_until : 0;
  atomic_store_explicit(&own->is_asleep, true, memory_order_relaxed);
  unlock(link);
  for (uint32_t rung = link->bell; own->is_asleep; rung = link->bell) {
    sr_futex_wait(&link->bell, rung, own->bit, until);
    if (until != 0) break;
  }
  pthread_mutex_lock(&link->lock);
  atomic_store_explicit(&own->is_asleep, false, memory_order_relaxed);
  link->waking -= own->is_waking;
  own->is_waking = false;
}

static void finish(struct sr_link *link, struct sr_call *call) {
  call->state = SR_CALL_DONE;
  call->is_waking = atomic_load_explicit(&call->is_asleep, memory_order_relaxed);
  link->waking += call->is_waking;
  rouse(link, call);
}

static void fail_all(struct sr_link *link, struct sr_calls *calls, enum sr_outcome outcome, enum sr_io io) {
  while (calls->first != NULL) {
    struct sr_call *call = take(calls, &calls->first);
    sr_call_fail(call, outcome, sr_io_cause(io));
    finish(link, call);
  }
}

static void break_link(struct sr_link *link, enum sr_io io) {
  link->is_broken = true;
  fail_all(link, &link->sent, io == SR_IO_MEMORY ? SR_NO_MEMORY : SR_LOST, io);
  fail_all(link, &link->queued, SR_UNSENT, io);
}

static enum sr_io deliver_replies(struct sr_link *link) {
  struct sr_reply reply;
  enum sr_io io;
  while ((io = sr_reply_next(&link->connection, &reply)) == SR_IO_OK) {
    struct sr_call **place = &link->sent.first;
    while (*place != NULL && (*place)->id != reply.id) place = &(*place)->next;
    if (*place == NULL && link->released == 0) return SR_IO_MALFORMED;
    if (*place == NULL) {
      link->released--;
      continue;
    }
    sr_call_answer(*place, &reply);
    if ((*place)->is_looping && link->expected++ == 0) link->expected_until = link->heard_at + MAX_EXPECTING;
    finish(link, take(&link->sent, place));
    link->ping_after = FIRST_PING * SR_MILLISECOND;
  }
  return io == SR_IO_AGAIN ? SR_IO_OK : io;
}

// If the socket is full, the next write sends the rest.
static enum sr_io ping(struct sr_link *link) {
  uint8_t room[32];
  sr_writer frame;
  sr_writer_init(&frame, room, sizeof room);
  sr_write_echo(&frame, SR_NO_ID, 0, 0, &(sr_echo_request){.data = {room, 0, true}});
  link->has_writer = link->is_pinged = true;
  unlock(link);
  bool is_added = sr_connection_add(&link->connection, &(struct sr_piece){frame.data, frame.size}, 1);
  sr_connection_flush(&link->connection);
  pthread_mutex_lock(&link->lock);
  link->has_writer = false;
  return is_added ? SR_IO_OK : SR_IO_MEMORY;
}

// Ends the optional calls whose patience is over, and those that the advice names. The link stays open.
static void release_calls(struct sr_link *link, enum sr_advice advice) {
  for (struct sr_call **place = &link->sent.first; *place != NULL;) {
    bool is_over = (*place)->is_optional && link->silence / SR_MILLISECOND >= (*place)->patience;
    bool is_named =
        advice == SR_REPLACE ? (*place)->is_repeatable : advice == SR_RELEASE_MOVABLE && (*place)->is_movable;
    if (!is_over && !is_named) {
      place = &(*place)->next;
      continue;
    }
    sr_call_fail(*place, SR_LOST, sr_io_cause(SR_IO_TIMEOUT));
    finish(link, take(&link->sent, place));
    link->released++;
  }
}

// A ping can wait behind earlier requests, so a busy link can look dead. The allowed
// silence therefore doubles with each attempt.
static enum sr_io follow_advice(struct sr_link *link) {
  uint64_t silence = link->silence / SR_MILLISECOND, begun = sr_now_ns();
  bool is_long = true, has_repeatable = false, has_others = false;
  release_calls(link, SR_WAIT_ON);
  if (link->sent.first == NULL) return SR_IO_OK;
  for (const struct sr_call *call = link->sent.first; call != NULL; call = call->next) {
    if (silence >= call->patience) return SR_IO_TIMEOUT;
    has_repeatable |= call->is_repeatable;
    has_others |= !call->is_repeatable;
    is_long &= !call->is_repeatable || silence >> (call->attempts < 8 ? call->attempts - 1 : 7) >= REPLACE;
  }
  is_long &= has_repeatable || silence >= LAST_REPLACE;
  unlock(link);
  enum sr_advice advice = link->advise(link, silence, is_long);
  if (sr_connection_has_input(&link->connection)) advice = SR_WAIT_ON;
  pthread_mutex_lock(&link->lock);
  link->silence += sr_waited_since(begun);
  if (advice == SR_BREAK || (advice == SR_REPLACE && (!has_others || silence >= LAST_REPLACE))) return SR_IO_TIMEOUT;
  release_calls(link, advice);
  return SR_IO_OK;
}

static enum sr_io check_times(struct sr_link *link) {
  if (*link->connection.interrupted) return SR_IO_TIMEOUT;
  if (link->clock - link->checked_at >= 1000 * SR_MILLISECOND) {
    link->checked_at = link->clock;
    for (const struct sr_call *call = link->sent.first; call != NULL; call = call->next)
      if (link->clock >= call->due) return SR_IO_TIMEOUT;
  }
  if (link->silence < link->ping_after || link->sent.first == NULL) return SR_IO_OK;
  if (!link->is_pinged && !link->has_writer) return ping(link);
  return link->silence >= link->ping_after + FIRST_PING * SR_MILLISECOND ? follow_advice(link) : SR_IO_OK;
}

static void note_input(struct sr_link *link, uint64_t now) {
  if (link->is_pinged && link->ping_after < LAST_PING * SR_MILLISECOND) link->ping_after *= 2;
  link->is_pinged = false;
  link->silence = 0;
  link->heard_at = now;
}

static enum sr_io poll_for_reply(struct sr_link *link, uint64_t begun) {
  if (!sr_polling_begin(&link->polling, begun)) return SR_IO_AGAIN;
  enum sr_io io;
  uint64_t now;
  do {
    io = sr_connection_receive(&link->connection, SR_NO_WAIT);
    now = sr_now_ns();
  } while (io == SR_IO_AGAIN && now - begun < SR_POLL_FOR);
  sr_polling_end(&link->polling, begun, now);
  return io;
}

// Waits at most one tick for one of the events, and passes on the replies that have arrived. 0: does not wait.
static void read_replies(struct sr_link *link, int events) {
  struct sr_connection *c = &link->connection;
  const struct sr_call *first = link->sent.first;
  bool is_single = events == SR_READABLE && first != NULL && first->is_looping && first->next == NULL &&
                   link->queued.first == NULL && link->waking + link->expected == 0;
  link->has_reader = true;
  unlock(link);
  uint64_t begun = sr_now_ns();
  bool has_room = events & SR_WRITABLE && sr_socket_wait(c->fd, events, SR_TICK) & SR_WRITABLE;
  enum sr_io io = is_single ? poll_for_reply(link, begun) : SR_IO_AGAIN;
  if (io == SR_IO_AGAIN) io = sr_connection_receive(c, events == SR_READABLE ? SR_WAIT_A_TICK : SR_NO_WAIT);
  uint64_t waited = sr_waited_since(begun);
  pthread_mutex_lock(&link->lock);
  link->clock += waited;
  link->silence = has_room ? 0 : link->silence + waited;
  if (io == SR_IO_OK) note_input(link, begun + waited);
  enum sr_io delivered = link->is_broken ? SR_IO_CLOSED : deliver_replies(link);
  if (io == SR_IO_OK || io == SR_IO_AGAIN) io = delivered == SR_IO_OK ? check_times(link) : delivered;
  if (io != SR_IO_OK) {
    bool is_news = !link->is_broken && link->sent.first != NULL;
    break_link(link, io);
    unlock(link);
    if (is_news) sr_log(SR_LOG_WARN, "connection lost: %s", sr_io_cause(io));
    pthread_mutex_lock(&link->lock);
  }
  link->has_reader = false;
}

// A failure of the socket is left to the reader, which first gets the replies that have arrived before it.
static void send_output(struct sr_link *link) {
  enum { LOOK_AGAIN = 5 };  // milliseconds until the writer notices that the reader has left
  struct sr_connection *c = &link->connection;
  for (;;) {
    unlock(link);
    enum sr_io io = sr_connection_flush(c);
    pthread_mutex_lock(&link->lock);
    if (io != SR_IO_AGAIN || link->sent.first == NULL) return;
    if (!link->has_reader) {
      read_replies(link, SR_READABLE | SR_WRITABLE);
      continue;
    }
    unlock(link);
    bool has_room = sr_socket_wait(c->fd, SR_WRITABLE, LOOK_AGAIN) != 0;
    pthread_mutex_lock(&link->lock);
    if (has_room) link->silence = 0;
  }
}

// The frames are copied before their calls count as sent. So no reply can end a call whose frame is still being read.
// They may be sent earlier only if no other caller can read a reply meanwhile.
static void write_requests(struct sr_link *link) {
  struct sr_piece pieces[BATCH_CALLS * (1 + SR_WRITER_PIECES)];
  struct sr_calls batch = {.end = &batch.first};
  unsigned count = 0;
  for (size_t calls = 0, bytes = 0; link->queued.first != NULL && calls < BATCH_CALLS; calls++) {
    bytes += sr_writer_total(&link->queued.first->frame);
    if (calls > 0 && bytes > BATCH_BYTES) break;
    struct sr_call *call = take(&link->queued, &link->queued.first);
    append(&batch, call);
    call->state = SR_CALL_WRITING;
    pieces[count++] = call->notices;
    count += sr_writer_pieces(&call->frame, pieces + count);
  }
  link->has_writer = true;
  unlock(link);
  bool is_added = sr_connection_add(&link->connection, pieces, count);
  pthread_mutex_lock(&link->lock);
  if (!is_added) break_link(link, SR_IO_MEMORY);
  if (link->is_broken) fail_all(link, &batch, is_added ? SR_UNSENT : SR_NO_MEMORY, SR_IO_CLOSED);
  while (batch.first != NULL) {
    struct sr_call *call = take(&batch, &batch.first);
    call->state = SR_CALL_SENT;
    call->attempts++;
    call->due = link->clock + (call->patience > REPLY_TIME ? call->patience : REPLY_TIME) * SR_MILLISECOND;
    append(&link->sent, call);
  }
  if (link->is_broken) sr_connection_discard(&link->connection);
  else send_output(link);
  link->has_writer = false;
}

// The HSM may have closed an idle connection. This must be noticed before a request that can't be repeated is sent.
static bool is_idle(const struct sr_link *link, uint64_t now) {
  return !link->has_reader && !link->has_writer && link->sent.first == NULL &&
         now >= link->heard_at + IDLE_AFTER * SR_MILLISECOND;
}

bool sr_link_is_quiet(struct sr_link *link, uint64_t milliseconds) {
  pthread_mutex_lock(&link->lock);
  bool is_quiet = sr_now_ns() - link->heard_at >= milliseconds * SR_MILLISECOND;
  pthread_mutex_unlock(&link->lock);
  return is_quiet;
}

const struct sr_link *sr_link_of_thread(void) { return pace_of_thread.link; }

void sr_link_exchange(struct sr_link *link, struct sr_call *call) {
  struct sr_pace *pace = &pace_of_thread;
  uint64_t now = sr_now_ns();
  call->is_looping = sr_pace_enter(pace, link, now) && sr_system_has_short_waits;
  pthread_mutex_lock(&link->lock);
  if (pace->expected_at == link) {
    pace->expected_at = NULL;
    if (link->expected > 0) link->expected--;
  }
  if (is_idle(link, now)) {
    link->has_writer = true;
    read_replies(link, 0);
    link->has_writer = false;
  }
  call->state = SR_CALL_QUEUED;
  call->bit = 1u << link->turn++ % 32;
  append(&link->queued, call);
  if (link->is_broken) break_link(link, SR_IO_CLOSED);
  while (call->state != SR_CALL_DONE) {
    if (call->state == SR_CALL_QUEUED && may_write(link)) write_requests(link);
    else if (call->state == SR_CALL_SENT && !link->has_reader) read_replies(link, SR_READABLE);
    else sleep_until_roused(link, call);
  }
  unlock(link);
  if (call->is_looping) pace->expected_at = link;
  pace->left_at = sr_now_ns();
}
