// One request and its reply. A call is on the stack of the thread that makes it. While it waits in a link's queue,
// other threads may write its reply (combine.h).
#ifndef STRONGROOM_CALL_H
#define STRONGROOM_CALL_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "cbor.h"
#include "pkcs11.h"

struct sr_cluster;

// Determines which links may carry a call, how long it may take, and which other calls can share its batch. See
// combine.h.
enum sr_lane {
  SR_LANE_FAST,    // the HSM replies immediately
  SR_LANE_COMMIT,  // the HSM waits for the store
  SR_LANE_SLOW,    // key pairs, password hashing
};

enum sr_retry {
  SR_RETRY_ALWAYS,  // repeating it is harmless, or the HSM recognises its number
  SR_RETRY_UNSENT,  // must not be repeated after any part of it was sent
};

enum sr_outcome {
  SR_ANSWERED,
  SR_UNREACHABLE,  // no HSM could be reached; nothing was sent
  SR_LOST,         // sent at least in part, but the connection ended before the reply
  SR_UNTRUSTED,    // the server does not belong to the cluster; nothing was sent
  SR_NO_MEMORY,
};

enum { SR_CALL_WAITS, SR_CALL_LEADS, SR_CALL_DONE };

struct sr_call {
  struct sr_cluster *cluster;
  enum sr_lane lane;
  enum sr_retry retry;
  uint64_t id, epoch, sequence;
  unsigned attempts;
  unsigned behind;  // number of attempts that an HSM refused because it had not read the newest changes
  sr_writer frame;

  // The reply. The leader writes it. The owner reads it after `state` is SR_CALL_DONE.
  enum sr_outcome outcome;
  uint64_t rv;
  uint64_t hsm;   // the HSM that replied; its number in the cluster's `hsms`
  uint8_t *body;  // the fields after the first four, if rv is CKR_OK
  size_t body_size;
  char cause[192];

  struct sr_call *next;    // next call in the link's queue; guarded by the link's lock
  _Atomic uint32_t state;  // SR_CALL_…
  _Atomic uint32_t *bell;  // the futex that the owner sleeps on: `state`, or one of the link's; guarded by its lock

  sr_reader reader;
  sr_arena arena;
  uint8_t frame_inline[512];
  uint8_t body_inline[512];
};

void sr_call_begin(struct sr_call *call, struct sr_cluster *cluster, enum sr_lane lane, enum sr_retry retry);
// Sends call->frame and waits for the reply. Reconnects and retries within the cluster's time limit. Returns the HSM's
// return value and logs the cause. If there is no reply, returns an error such as CKR_DEVICE_ERROR.
CK_RV sr_call_run(struct sr_call *call);
// Reports that the reply does not have the expected fields.
CK_RV sr_call_malformed(struct sr_call *call);
// Frees and clears the call's memory. Must be called after every call, successful or not.
void sr_call_end(struct sr_call *call);

// For the leader: copies the reply's fields. Returns false if there is not enough memory.
bool sr_call_take_body(struct sr_call *call, const uint8_t *body, size_t size);

#endif
