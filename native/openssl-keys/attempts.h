// Limits login attempts with a PIN that nobody types. A server's workers, and programs that a timer starts, all read
// the PIN from the same place. Five wrong attempts lock the user in the HSM. So after a change of the password, the old
// one must be tried only once, not by each process. Programs that run as the same user on the same machine share the
// results of their attempts in /dev/shm.
#ifndef STRONGROOM_KEYS_ATTEMPTS_H
#define STRONGROOM_KEYS_ATTEMPTS_H

#include <stdbool.h>
#include <stdint.h>

enum { ATTEMPT_CLUSTER = 64 };  // bytes that identify a cluster

enum attempt_permission { ATTEMPT_PERMITTED, ATTEMPT_REFUSED_BEFORE, ATTEMPT_BUSY };

struct attempt {
  uint8_t pin[32];  // a salted hash
  uint64_t turn;
};

// Must be called once for each process, before it forks. Returns false if the system refuses.
bool attempts_prepare(void);

// Waits until no other program tries a PIN. Call attempt_end only after ATTEMPT_PERMITTED.
// ATTEMPT_REFUSED_BEFORE: an HSM of the cluster has refused this PIN since the program was started, or within the last
// minute. With `insist`, the PIN is tried again anyway.
// ATTEMPT_BUSY: other programs did not finish their attempts in time.
enum attempt_permission attempt_begin(struct attempt *attempt, const uint8_t cluster[ATTEMPT_CLUSTER], const char *pin,
                                      bool insist);
void attempt_end(const struct attempt *attempt, bool refused);

#endif
