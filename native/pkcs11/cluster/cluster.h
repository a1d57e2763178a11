// The state of a configured cluster, which belongs to one slot: its HSMs, the links to them, and the login's ticket.
#ifndef STRONGROOM_CLUSTER_H
#define STRONGROOM_CLUSTER_H

#include <pthread.h>
#include <stdatomic.h>

#include "base/config.h"
#include "base/protocol.g.h"
#include "cluster/hsms.h"
#include "cluster/trust.h"
#include "cluster/verdict.h"
#include "transport/link.h"
#include "transport/tls.h"

enum { SR_LINKS = 64 };

// What all clusters of an instance share.
struct sr_client {
  struct sr_config *config;
  struct sr_instance_key *key;
  uint8_t public_key[32];
  _Atomic bool closing;  // C_Finalize has begun, so all waits must end
};

// A place for one link. The fields after `cluster` are guarded by the cluster's lock.
struct sr_pooled_link {
  struct sr_link link;
  struct sr_cluster *cluster;
  // One thread has an exclusive link for itself, to open, move or close it.
  enum { SR_LINK_FREE, SR_LINK_EXCLUSIVE, SR_LINK_SHARED } state;
  uint64_t hsm, generation;
  unsigned users;
  bool has_asked_to_move;  // to a local socket
};

struct sr_cluster {
  struct sr_client *client;
  unsigned index;
  const struct sr_cluster_config *config;  // does not change while the instance exists
  unsigned links_per_hsm;                  // the usual maximum

  _Atomic uint64_t last_id;        // id of the last request
  _Atomic uint64_t last_creation;  // number of the last creation; a retry keeps the number of the first attempt
  // The newest position that a reply has reported. It is written under `lock`, but read without it. A reader that sees
  // only half of a change sends an older position, which is harmless.
  _Atomic uint64_t epoch, sequence;
  _Atomic uint64_t home_count;        // increased when another HSM becomes home
  _Atomic uint64_t connection_count;  // increased with each new link
  _Atomic uint64_t login_count;       // increased at each login and logout; cached answers are valid only for one login
  _Atomic uint64_t change_count;      // increased after this instance has changed or destroyed an object
  // sr_now() when each task of upkeep.h is due. A `renew_at` of 0 means never.
  _Atomic uint64_t renew_at, list_at, return_at;
  _Atomic bool is_user;                    // the ticket is not an admin's
  _Atomic bool only_tls;                   // no link moves to a local socket
  _Atomic bool has_deferred_open;          // the home may not know all open sessions
  _Atomic unsigned sessions, rw_sessions;  // including those that are being opened
  _Atomic unsigned sessions_with_state;    // those that have something at the home that no other HSM has
  // C_OpenSession holds this lock shared. A thread that may be closing the last session holds it exclusively: closing
  // the last session ends the login, which another thread that is opening a session may still need. Take this lock
  // before a session's lock.
  pthread_rwlock_t opening;

  struct sr_verdicts verdicts;
  struct sr_trust trust;

  pthread_mutex_t lock;      // guards the fields below; never held during a call into OpenSSL or a system call
  pthread_cond_t connected;  // signalled when an attempt to open a link has ended
  struct sr_hsms hsms;
  struct sr_pooled_link links[SR_LINKS];
  unsigned link_count;  // the places after these were never used
  bool is_probing;      // a thread uses `probe` to check whether silent HSMs still answer
  struct sr_connection probe;
  uint64_t slowest_hello;     // the longest recent time of an HSM to answer on a new connection, in milliseconds
  uint64_t slowest_hello_at;  // sr_now() when that was measured; see sr_hello_timeout
  uint64_t down_since;        // sr_now() since when no HSM can be reached; 0: the cluster is reachable
  uint64_t hsms_read_at;      // sr_now() when the addresses in the configuration were last read again
  uint8_t ticket[512];
  size_t ticket_size;
  bool ticket_refused;  // the login has ended; the ticket is still presented, so that each HSM can report the cause

  sr_mechanism_info *mechanisms;  // sorted by number
  size_t mechanism_count;
};

// The sender of a call.
struct sr_caller {
  struct sr_cluster *cluster;
  uint64_t session;  // its id in the protocol; 0: the call belongs to no session
  uint64_t told;     // the bits of the HSMs that know the session
  bool has_state;    // it counts in the cluster's `sessions_with_state`, as long as this is the home count:
  uint64_t home;
};
#define SR_NO_SESSION(of_cluster) (&(struct sr_caller){.cluster = (of_cluster)})

bool sr_cluster_init(struct sr_cluster *cluster, struct sr_client *client, unsigned index);
// Closes the connections, and frees everything.
void sr_cluster_end(struct sr_cluster *cluster);
// In a forked child: closes the inherited descriptors without notifying the HSMs.
void sr_cluster_abandon(struct sr_cluster *cluster);

// Starts a call with a new id and the newest position.
void sr_cluster_new_call(struct sr_cluster *cluster, struct sr_call *call);
void sr_cluster_saw(struct sr_cluster *cluster, uint64_t epoch, uint64_t sequence);
// Returns the number for a new creation. A retry has the same number, so it creates no second object, even over another
// connection.
uint64_t sr_cluster_next_creation(struct sr_cluster *cluster);

// The returned number changes whenever another HSM becomes home.
uint64_t sr_cluster_home(const struct sr_cluster *cluster);
// The first function needs the cluster's lock, and the second one takes it.
void sr_caller_note_state(struct sr_caller *caller);
void sr_caller_clear_state(struct sr_caller *caller);
void sr_cluster_take_list(struct sr_cluster *cluster, const sr_list_hsms_reply *reply);
uint64_t sr_cluster_down_since(struct sr_cluster *cluster);
void sr_cluster_went_down(struct sr_cluster *cluster, const char *cause);

// Functions for the login's ticket.
// `login`: the login count that the ticket belongs to. The ticket of an earlier login is ignored. A new login has
// SR_NEW_LOGIN.
#define SR_NEW_LOGIN UINT64_MAX
void sr_cluster_keep_ticket(struct sr_cluster *cluster, uint64_t login, const sr_bytes *ticket,
                            uint64_t lifetime_seconds);
bool sr_cluster_has_ticket(struct sr_cluster *cluster);
// Whether there is a ticket that the home has not refused.
bool sr_cluster_is_logged_in(struct sr_cluster *cluster);
// Call this before the home is told to end the login. When it returns, no new link can restore the login there. Returns
// whether the ticket was valid.
bool sr_cluster_drop_ticket(struct sr_cluster *cluster);
// The user's credentials or the epoch have changed, so the ticket must be renewed before the next connection.
void sr_cluster_outdate_ticket(struct sr_cluster *cluster);
// Resets each other HSM before its next call, so that no call runs there under a previous login. A new login and a
// dropped ticket do this too.
void sr_cluster_reset_others(struct sr_cluster *cluster);
// Makes the home see the ticket before the next call. `resets`: it first ends all sessions and the login.
void sr_cluster_reconnect_home(struct sr_cluster *cluster, bool resets);

#endif
