// A configured cluster, which belongs to one slot. Contains its HSMs and which of them is home (hsms.h), the login's
// ticket, the HSM's list of mechanisms, and the links.
#ifndef STRONGROOM_CLUSTER_H
#define STRONGROOM_CLUSTER_H

#include <pthread.h>
#include <stdatomic.h>

#include "combine.h"
#include "config.h"
#include "hsms.h"
#include "protocol.g.h"
#include "tls.h"
#include "verdict.h"

struct sr_instance;

struct sr_cluster {
  struct sr_instance *instance;
  unsigned index;
  const struct sr_cluster_config *config;  // does not change while the instance exists; `hsms` below may be newer

  struct sr_link links[SR_LINKS];
  _Atomic unsigned in_flight;  // number of calls that have chosen a link and have not returned
  _Atomic unsigned turn;       // to choose among busy links
  // All calls on the shared links, and the calls on the second of them in the current round.
  _Atomic unsigned shared_calls, second_link_calls;

  _Atomic uint64_t last_id;        // id of the last request
  _Atomic uint64_t last_creation;  // number of the last creation; a retry keeps the number of the first attempt
  _Atomic uint64_t epoch;  // the newest position that a reply has reported; written under `lock`, but read without it:
  _Atomic uint64_t sequence;    // a reader that sees only half of a change sends an older position, which is harmless
  _Atomic uint64_t home_count;  // increased when another HSM becomes home; every link must then reconnect
  _Atomic uint64_t list_at;     // sr_now() when the cluster must be asked for its list of HSMs again
  _Atomic bool is_probing;      // a thread is checking over the link SR_PROBE_LINK whether a silent HSM still answers
  _Atomic uint64_t
      login_count;  // increased at each login and logout, because a cached verdict is valid only for one login
  _Atomic uint64_t renew_at;               // sr_now() when the ticket must be renewed; 0: never
  _Atomic unsigned sessions, rw_sessions;  // including those that are being opened
  // C_OpenSession holds this lock shared. A thread that may be closing the last session holds it exclusively: closing
  // the last session ends the login, which another thread that is opening a session may still need. Take this lock
  // before a session's lock.
  pthread_rwlock_t opening;

  struct sr_verdicts verdicts;

  pthread_mutex_t returning;  // held by the first link that returns to a former home; see search.c
  pthread_mutex_t lock;       // guards the fields below; never held during a call into OpenSSL or a wait
  struct sr_tls_context *tls;
  struct sr_hsms hsms;
  bool is_settled;         // the cluster has sent its list of HSMs at least once
  uint64_t answered_at;    // sr_now() when a silent HSM last proved that it still answers
  uint64_t slowest_hello;  // the longest recent time of an HSM to answer a Hello on a new connection, in milliseconds
  uint64_t slowest_hello_at;  // sr_now() when that was measured; see sr_hello_timeout
  uint64_t down_since;  // sr_now() of the first failed attempt to connect since the last successful one; 0: the cluster
                        // is reachable
  uint64_t hsms_read_at;  // sr_now() when the configuration was last read again
  uint8_t ticket[512];
  size_t ticket_size;
  bool ticket_refused;  // the login has ended; the ticket is still presented, so that each HSM can report the cause
  bool connected_once;
  sr_mechanism_info *mechanisms;  // sorted by number
  size_t mechanism_count;
};

bool sr_cluster_init(struct sr_cluster *cluster, struct sr_instance *instance, unsigned index,
                     const struct sr_cluster_config *config);
// Closes the connections to the HSM politely if it is reachable, and frees everything.
void sr_cluster_end(struct sr_cluster *cluster);

// For the leader of a link (search.c): connects to the home HSM, or else to another one. Sends Hello, and Attach with
// the ticket.
enum sr_outcome sr_cluster_connect(struct sr_cluster *cluster, struct sr_link *link, char *error, size_t error_size);
// For the leader of a link that has received its replies: requests the cluster's list of HSMs if that is due at `now`.
// Returns false if the connection is lost.
bool sr_cluster_ask_for_hsms(struct sr_cluster *cluster, struct sr_link *link, uint64_t now);
// The returned number changes whenever another HSM becomes home.
uint64_t sr_cluster_home(const struct sr_cluster *cluster);
// Makes every link reconnect before its next call and present the ticket.
void sr_cluster_show_ticket(struct sr_cluster *cluster);
// Makes another HSM home, if there is one, because this one does not catch up with the changes that this client has
// seen.
void sr_cluster_leave(struct sr_cluster *cluster, uint64_t hsm);
void sr_cluster_saw(struct sr_cluster *cluster, uint64_t epoch, uint64_t sequence);
uint64_t sr_cluster_down_since(struct sr_cluster *cluster);

// Returns the best link for a call of this lane.
struct sr_link *sr_cluster_choose(struct sr_cluster *cluster, enum sr_lane lane);

// Returns the number for a new creation. A retry has the same number, so it creates no second object, even over another
// connection.
uint64_t sr_cluster_next_creation(struct sr_cluster *cluster);

// Functions for the login's ticket.
void sr_cluster_keep_ticket(struct sr_cluster *cluster, const sr_bytes *ticket, uint64_t lifetime_seconds);
bool sr_cluster_has_ticket(struct sr_cluster *cluster);
void sr_cluster_drop_ticket(struct sr_cluster *cluster);
// The user's credentials or the epoch have changed, so the ticket must be renewed before the next connection.
void sr_cluster_outdate_ticket(struct sr_cluster *cluster);
// Renews the ticket if it is due. This happens in a thread of the application, because the library has no threads.
void sr_cluster_renew_ticket(struct sr_cluster *cluster);

// Returns a copy of one mechanism's details, or CKR_MECHANISM_INVALID. The HSM's list of mechanisms is requested only
// once.
CK_RV sr_cluster_mechanism(struct sr_cluster *cluster, CK_MECHANISM_TYPE number, sr_mechanism_info *out);
// Returns the numbers of all mechanisms, by the standard's rules for lists of unknown length.
CK_RV sr_cluster_mechanism_list(struct sr_cluster *cluster, CK_MECHANISM_TYPE *list, CK_ULONG *count);

#endif
