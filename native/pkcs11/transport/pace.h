// Predicts whether a thread will call again at once. A thread is "looping" if each of its last calls followed the one
// before within microseconds, on the same link. One pause ends that, so few predictions can be wrong.
#ifndef STRONGROOM_PACE_H
#define STRONGROOM_PACE_H

#include <stdbool.h>
#include <stdint.h>

enum { SR_LOOP_CALLS = 32, SR_LOOP_PAUSE = 30000 /* nanoseconds */ };

struct sr_link;
// The links are only compared, so they may have been freed.
struct sr_pace {
  const struct sr_link *link;         // of the last call
  const struct sr_link *expected_at;  // the link that counts this thread in its `expected`
  uint64_t left_at;                   // by sr_now_ns
  unsigned quick_calls;
};

// Notes the start of a call, and returns whether the thread is looping.
static inline bool sr_pace_enter(struct sr_pace *pace, const struct sr_link *link, uint64_t now) {
  if (pace->link != link || now - pace->left_at > SR_LOOP_PAUSE) pace->quick_calls = 0;
  else if (pace->quick_calls < SR_LOOP_CALLS) pace->quick_calls++;
  pace->link = link;
  return pace->quick_calls == SR_LOOP_CALLS;
}

#endif
