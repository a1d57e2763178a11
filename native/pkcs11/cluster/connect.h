// Opens an attached connection: TLS, a check of the cluster's key, Hello, Attach. pool.h chooses the HSM.
#ifndef STRONGROOM_CONNECT_H
#define STRONGROOM_CONNECT_H

#include "cluster/cluster.h"

enum { SR_CONNECT_TIMEOUT = 5000 };  // milliseconds

struct sr_attempt {
  uint64_t hsm;  // the number of its entry
  struct sr_hsm_address address;
  struct sr_address peer;       // that of an open link to the same HSM, or empty. It saves a look-up, which can hang
  struct sr_address last_peer;  // that of the last link to the same HSM, or empty
  uint64_t silence;             // milliseconds that the HSM may be silent
  bool resets;                  // first end this instance's sessions and login there
  bool is_for_home;             // if not, the HSM must accept the ticket, and a refusal does not end the login
  char linked_id[33];  // that of the open links to this address, or empty. A load balancer may lead to another HSM
  char home_id[33];    // an HSM with this id is never reset, because it may have several addresses

  char id[33];
  uint8_t key_hash[32];  // of the key that the server has proved
  uint64_t round_trip;  // nanoseconds
  bool has_shown_ticket, has_asked_to_move;
  char error[192];
};

// Also requests the cluster's list of HSMs if that is due. After a failure, the connection is closed.
enum sr_io sr_connect(struct sr_cluster *cluster, struct sr_connection *c, struct sr_attempt *attempt);

// Sends one call on a connection that presents no ticket. The caller reads the reply, and closes the connection.
enum sr_io sr_call_on_new_connection(struct sr_cluster *cluster, struct sr_connection *c, struct sr_attempt *attempt,
                                     struct sr_call *call);

// Whether the HSM answers a Hello on a new connection, which is then closed. Gives up if data arrives on `awaited`.
bool sr_answers_hello(struct sr_cluster *cluster, struct sr_connection *c, struct sr_attempt *attempt,
                      const struct sr_connection *awaited);

// Returns how long an HSM may be silent on a new connection, in milliseconds: `least`, or longer if HSMs were slow
// recently. On a busy machine all HSMs are slow, and changing to another one would not help.
uint64_t sr_hello_timeout(struct sr_cluster *cluster, uint64_t least);
// Records that an HSM has answered a Hello after so many milliseconds.
void sr_note_hello(struct sr_cluster *cluster, uint64_t took);

// Whether the calling thread must request the cluster's list now. This is true for one thread every 30 seconds.
bool sr_is_list_due(struct sr_cluster *cluster, uint64_t now);

#endif
