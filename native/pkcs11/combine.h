// Links: a few connections that all threads share. Calls are combined into batches.
//
// The thread that finds a link free becomes its leader. It takes the calls that wait in the link's queue, writes all
// their frames with one system call, reads until each of them has its reply, and passes the lead to
// the next thread. The HSM sends the replies to all frames that it has read in one write. So under load, one send, one
// recv and one wake-up on each side serve many calls. Each link has at most one batch in flight, so calls gather for
// the next one. With many threads, one connection for each thread would make fewer signatures, and some calls would
// wait much longer. bench/RESULTS.md has the speed.
//
// Why no wake-up is lost:
//  1. `busy` and the queue change only under the link's lock. A thread adds its call and reads `busy` in one
//     critical section. Either the link is free and this thread leads, or there is a leader that has not yet given up
//     the lead.
//  2. A leader gives up the lead only in one critical section, in which it checks the queue. If the queue is empty,
//     `busy` becomes false, and later threads see this (1). If not, `busy` stays true, and the first call in the queue
//     is told to lead. So whenever a call is queued, there is a leader, or a call that was told to lead.
//  3. Each batch ends. Every wait in it has a deadline. After the deadline the connection is closed, and the calls
//     of the batch get SR_LOST. Checking whether a silent HSM still answers (failover.c) also has a deadline. So every
//     leader reaches (2).
//  4. A leader's batch starts with its own call, which is the first in the queue. So each change of the leader
//     removes a call from the queue, and every queued call is reached.
//  5. To complete a call, the leader writes its `state` with a release store and then wakes the futex that `bell`
//     points to. For the first call in a queue, this is its own `state`: its thread runs `while (state is WAITS)
//     futex_wait(state, WAITS)`. The other calls share one of the link's two futexes. These are counters that the
//     leader increases between the store and the wake. A waiting thread reads the counter and, if its state is WAITS,
//     calls futex_wait(counter, value read). The kernel compares the word and sleeps in one atomic step. So a thread
//     that saw WAITS either finds the word changed and does not sleep, or sleeps before the wake and is woken. A wake
//     of a shared futex wakes all its threads. Those whose call is not complete sleep again.
//  6. After the store, the call's owner may return and reuse its stack. The wake then uses an address where no
//     thread sleeps, or where another thread sleeps. This is harmless, because every waiting thread checks its word
//     again. A leader reads nothing of a call after the store. The link's own futexes exist as long as the link.
//  7. The function linger only delays a leader's batch by a limited number of steps. No other thread waits for it.
//  8. If a thread were cancelled while it leads or is queued, all this would fail. So sr_instance_enter disables
//     cancellation inside every C_ function.
#ifndef STRONGROOM_COMBINE_H
#define STRONGROOM_COMBINE_H

#include <pthread.h>

#include "call.h"
#include "connection.h"

// Links 0 and 1 are shared by all threads for fast calls. While at most four calls are in flight (two on a machine with
// two cores), each of them has one of the links 0 to 3 for itself. Links 2 and 3 carry calls that wait for the store.
// Links 4 to 7 carry slow calls, one at a time, so that no call waits for a slow one. The last link carries no calls.
// It is used to check whether a silent HSM still answers.
enum {
  SR_SHARED_LINKS = 2,
  SR_FAST_LINK = 1,  // never carries a slow call; link 0 does in a single-threaded program
  SR_SINGLE_LINKS = 4,
  SR_CALL_LINKS = 8,
  SR_PROBE_LINK = SR_CALL_LINKS,
  SR_LINKS,
  SR_BATCH = 128,
  SR_BATCH_BYTES = 64 << 10,
  SR_LOCAL_BATCH_BYTES = 160 << 10,  // a Unix socket holds 208 KiB by default
};

struct sr_link {
  struct sr_cluster *cluster;
  pthread_mutex_t lock;   // guards the queue and changes of `busy`
  unsigned batches;       // number of batches begun
  struct sr_call *first;  // the queue
  struct sr_call *last;
  _Atomic bool busy;  // there is a leader; read without the lock only to choose a link
  _Atomic unsigned
      slow;  // number of calls in the queue and in flight that are not in the fast lane; changed under the lock
  _Atomic unsigned queued;  // number of calls in the queue; read without the lock only by linger
  unsigned batch_limit;     // maximum number of calls
  // Two counters that are also futexes. Calls that will probably be in the same batch sleep on the same one, so one
  // system call wakes them all. Consecutive batches alternate between the two.
  _Atomic uint32_t bells[2];

  // Only the leader uses these fields. The lock passes them to the next leader.
  struct sr_connection connection;
  uint64_t hsm;   // the HSM at the other end of the connection; its number in the cluster's `hsms`
  uint64_t home;  // the cluster's home count when the connection was opened
  struct sr_call *batch[SR_BATCH];
  unsigned batch_size;
  unsigned expected;  // size of the previous batch; the next one will probably be as large
  struct sr_piece pieces[SR_BATCH * SR_WRITER_PIECES];  // the frames of the batch
};

void sr_link_init(struct sr_link *link, struct sr_cluster *cluster, unsigned batch_limit,
                  const _Atomic bool *interrupted);
void sr_link_free(struct sr_link *link);

// Sends the call's frame over this link and returns when the reply has arrived or is lost. Returns false and does
// nothing if a fast call would have to wait for a slow one.
bool sr_link_exchange(struct sr_link *link, struct sr_call *call);

// Like sr_link_exchange, for the leader's own frames, such as Hello.
enum sr_io sr_link_direct(struct sr_link *link, struct sr_call *call, uint64_t deadline);

#endif
