// Decides whether a single caller polls for its reply, instead of sleeping. An idle core needs longer to wake up than a
// near HSM needs for a signature. Polling only pays while a core is spare, and the clock shows whether one is:
// - If the reply comes late, the HSM is far away, or waits for this core. Fewer and fewer calls then poll.
// - If the thread has lost its core while it polled, another program or a CPU quota needs it. Polling then rests for a
//   hundred times as long.
#ifndef STRONGROOM_POLLING_H
#define STRONGROOM_POLLING_H

#include <stdbool.h>
#include <stdint.h>

enum { SR_POLL_FOR = 100000, SR_POLL_LOST_CORE = 1000000 };  // nanoseconds
enum { SR_POLL_MAX_MISSES = 10, SR_POLL_REST_FACTOR = 100 };

struct sr_polling {
  uint64_t rests_until;
  unsigned misses, calls_to_skip;
};

static inline bool sr_polling_begin(struct sr_polling *polling, uint64_t now) {
  if (polling->calls_to_skip == 0) return now >= polling->rests_until;
  polling->calls_to_skip--;
  return false;
}

static inline void sr_polling_end(struct sr_polling *polling, uint64_t begun, uint64_t now) {
  if (now - begun >= SR_POLL_LOST_CORE) polling->rests_until = now + (now - begun) * SR_POLL_REST_FACTOR;
  if (now - begun < SR_POLL_FOR) polling->misses = 0;
  else if (polling->misses < SR_POLL_MAX_MISSES) polling->misses++;
  polling->calls_to_skip = (1u << polling->misses) - 1;
}

#endif
