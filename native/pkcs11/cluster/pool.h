// Lends the cluster's links to calls, and opens and closes them.
//
// A program with one call at a time has one link. The HSM serves each link's quick requests on one thread, so a busy
// program gets further links. Links to one HSM are opened one at a time. Otherwise a reset could end the login that
// another new link has just restored.
#ifndef STRONGROOM_POOL_H
#define STRONGROOM_POOL_H

#include "cluster/cluster.h"

// Where a call may go. Any other value is the number of one HSM.
#define SR_HOME UINT64_MAX
#define SR_ANY_HSM (UINT64_MAX - 1)

struct sr_lease {
  struct sr_pooled_link *place;
  uint64_t hsm;
  bool is_home;
  bool is_movable;  // the call could have gone to another HSM
  unsigned ahead;   // movable calls that the HSM had before this one
  uint64_t begun;   // nanoseconds
  // The sessions that the HSM must open and close before the request.
  bool opens_session;
  uint64_t closed[SR_CLOSED_SESSIONS];
  unsigned closed_count;
};

// If the home is lost, the HSM of the link becomes home. Returns false and fails the call if no HSM can be reached.
bool sr_pool_borrow(struct sr_caller *caller, uint64_t where, struct sr_lease *lease, struct sr_call *call);
// Gives the link back, and learns from the call's outcome. It also updates `is_home`. `leaves_state`: a successful
// call may leave something at the home that no other HSM has.
void sr_pool_return(struct sr_caller *caller, struct sr_lease *lease, const struct sr_call *call, bool leaves_state);

// Makes the HSM home, unless something still needs the present home.
void sr_pool_prefer(struct sr_cluster *cluster, uint64_t hsm);
// Closes the links that no call will use again.
void sr_pool_sweep(struct sr_cluster *cluster);
// After a login: moves the idle links of the home to a local socket, if it is on this machine.
void sr_pool_move_locally(struct sr_cluster *cluster);

// Whether a session can be opened without waiting, because the home would accept it.
bool sr_pool_may_defer_open(struct sr_cluster *cluster);
// Tells the HSMs that know the session of its end, with their next calls. Returns false if the home must be told now.
bool sr_pool_defer_close(const struct sr_caller *caller);
// Tells the home with its next call, because it could not be told now.
void sr_pool_close_later(struct sr_cluster *cluster, uint64_t session);

#endif
