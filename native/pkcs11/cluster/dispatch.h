// Sends a call to a suitable HSM, and repeats it until it has an answer or its time is over.
#ifndef STRONGROOM_DISPATCH_H
#define STRONGROOM_DISPATCH_H

#include "cluster/cluster.h"

enum sr_lane {
  SR_LANE_ANY,     // any HSM can answer it
  SR_LANE_FAST,    // the home replies immediately
  SR_LANE_STATE,   // the same, but the home then keeps something for the session
  SR_LANE_COMMIT,  // the home waits for the store, or makes a session object
  SR_LANE_SLOW,    // key pairs, password hashing
};

enum sr_retry {
  SR_RETRY_ALWAYS,      // repeating it is harmless, or the HSM recognises its number
  SR_RETRY_RECOGNISED,  // may be repeated only until an HSM has answered it
  SR_RETRY_UNSENT,      // must not be repeated after any part of it was sent
};

// Sends call->frame and waits for the reply. Returns the HSM's return value and logs the cause. If there is no reply,
// returns an error such as CKR_DEVICE_ERROR.
CK_RV sr_dispatch(struct sr_caller *caller, struct sr_call *call, enum sr_lane lane, enum sr_retry retry);
// Makes one attempt at one HSM, and logs no refusal. Returns whether the reply is CKR_OK.
bool sr_dispatch_once(struct sr_cluster *cluster, struct sr_call *call, uint64_t hsm);
// Like sr_dispatch_once, for a request that is repeated at the time `due`. Without an answer, it is due sooner.
bool sr_dispatch_periodic(struct sr_cluster *cluster, struct sr_call *call, uint64_t hsm, _Atomic uint64_t *due);
// Makes a periodic task due within ten seconds. A retry after each call could delay every call of the application.
void sr_retry_soon(_Atomic uint64_t *due);
// Whether the HSM answers an echo, which it does only if it has the newest changes. If not, it is avoided for a while.
bool sr_serves(struct sr_cluster *cluster, uint64_t hsm);
// Reports that a reply does not have the expected fields.
CK_RV sr_malformed_reply(void);

#endif
