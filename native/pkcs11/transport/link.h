// A link is an open connection that many threads share. No request waits for the reply to another one, and replies may
// come in any order. A link has no thread of its own, so the callers do the work:
// - One caller at a time is the writer. It sends all queued requests with one system call.
// - One caller at a time is the reader. It passes each reply to its call, until its own has arrived.
// - The others sleep.
// Callers that have just got their replies usually call again at once. So queued requests wait until those callers have
// woken up, and then share a write with the new ones. For looping callers (pace.h), they wait until the next call.
//
// Why no caller sleeps forever:
//  1. All state changes under the link's lock. Each release of the lock wakes the first queued caller if it could
//     write, and a caller whose request was sent if it could read.
//  2. The writer never sleeps. It reads while the socket is full, and again after it has written.
//  3. Woken callers always run, so `waking` returns to 0. A looping caller may never call again, so the first queued
//     caller waits for `expected` only with a time limit.
//  4. The reader breaks the link if a call is overdue. That ends all calls.
//  5. No thread is cancelled meanwhile, because sr_instance_enter disables cancellation.
//
// The link's clock runs only while the reader waits. So a program that was paused reads its replies before it gives up.
#ifndef STRONGROOM_LINK_H
#define STRONGROOM_LINK_H

#include <pthread.h>

#include "transport/call.h"
#include "transport/connection.h"
#include "transport/polling.h"

// A silent link sends a ping. If that gets no answer either, the link asks for advice at each tick.
enum sr_advice {
  SR_WAIT_ON,
  SR_RELEASE_MOVABLE,  // calls that any HSM can answer end with SR_LOST; the others wait on
  SR_REPLACE,          // calls that can be repeated end with SR_LOST; the others wait on for a while
  SR_BREAK,
};

struct sr_link;
// `silence` is in milliseconds. `is_long`: the link has been silent for so long that it should be replaced, if its HSM
// answers on another connection.
typedef enum sr_advice sr_adviser(struct sr_link *link, uint64_t silence, bool is_long);

struct sr_calls {
  struct sr_call *first, **end;
};

struct sr_link {
  struct sr_connection connection;
  sr_adviser *advise;
  _Atomic uint32_t bell;   // the futex on which callers sleep, each with its own bit
  _Atomic bool is_broken;  // no call succeeds any more; set under the lock
  struct sr_polling polling;  // only the reader uses it

  pthread_mutex_t lock;  // guards the fields below; never held during a system call
  struct sr_calls queued, sent;
  bool has_writer, has_reader;
  unsigned waking;    // callers that got their reply, and have not run since
  unsigned expected;  // looping callers that got their reply, and have not called since
  uint32_t to_wake;   // the bits for the next release of the lock
  unsigned turn;      // chooses the bit of the next call
  unsigned released;  // replies that may still come for calls that have left
  bool is_pinged;
  // Nanoseconds. The first two are from sr_now_ns, and the others are from the link's clock.
  uint64_t heard_at, expected_until, clock, checked_at, silence, ping_after;
};

void sr_link_init(struct sr_link *link, const _Atomic bool *interrupted);
void sr_link_destroy(struct sr_link *link);
// Must be called after the connection was opened, before the first call.
void sr_link_start(struct sr_link *link, sr_adviser *advise);

// Whether nothing has arrived for so many milliseconds.
bool sr_link_is_quiet(struct sr_link *link, uint64_t milliseconds);
// Returns the link of the calling thread's last call. It may have been freed, so only compare it.
const struct sr_link *sr_link_of_thread(void);
// Sends the call's frame, and returns when the call has its outcome.
void sr_link_exchange(struct sr_link *link, struct sr_call *call);

#endif
