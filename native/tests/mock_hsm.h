// A mock HSM that can simulate faults: closed connections, incomplete frames, wrong ids. It runs in its own process and
// uses the real protocol over TLS 1.3, but it has no real cryptography (see mock/operations.c). Real cryptography is
// tested with the real HSM (live/).
#ifndef STRONGROOM_MOCK_HSM_H
#define STRONGROOM_MOCK_HSM_H

#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>

enum mock_fault {
  MOCK_NONE,
  MOCK_CLOSE,       // closes the connection instead of answering
  MOCK_HALF,        // sends half of the answer, then closes
  MOCK_WRONG_ID,    // replies with an id that no request has
  MOCK_TWICE,       // sends the same reply twice
  MOCK_OVERSIZED,   // sends a frame whose header announces 3 GiB
  MOCK_GARBAGE,     // sends a frame that is not CBOR
  MOCK_LATE_CLOSE,  // executes the request, then closes without a reply, like an HSM that is killed
  MOCK_FAULTS,      // the number of faults above, each of which a call must survive
  MOCK_STOP,        // executes the request, then stops its own process with SIGSTOP before it replies
};

// The reactions of the mock to ConnectLocalSocket.
enum mock_local {
  MOCK_LOCAL_UNKNOWN,        // refuses
  MOCK_LOCAL_NO_CONNECTION,  // agrees, but does not connect
  MOCK_LOCAL_NO_SECRET,      // connects, but writes nothing
  MOCK_LOCAL_WRONG_SECRET,   // connects like a stranger who guesses the secret
  MOCK_LOCAL_WRONG_USER,     // connects like a stranger who relays the secret
  MOCK_LOCAL_MOVE_REFUSED,
  MOCK_LOCAL_MOVES,
};

enum {
  MOCK_CREATIONS = 4096,      // number of created keys that it remembers
  MOCK_FIRST_CREATED = 1000,  // the handle of the first of them; the next has the next number
  MOCK_FOUND = 600,           // each search finds the handles 1 to 600, unless its template contains "missing" or "own"
  MOCK_OWNED = 4,             // the user owns the handles 1 to 4. A search for "own" finds only these
  MOCK_UNCACHED_KEY = 7,      // a key whose permission the library must request before each operation
  MOCK_MISSING_KEY = 404,     // a handle without a key; every other handle is a key with all permissions
  MOCK_PLACES = 4,
};

// An entry of the list of HSMs that the mock gives to clients. Port 0 ends the list.
struct mock_place {
  _Atomic int port, zone;  // zone 1 is "zone-1"
};

// Memory that the test and the mock share. The test sets faults here, and the mock counts requests.
struct mock_control {
  // Faults.
  _Atomic int fault;                // what happens to requests for `fault_function`
  _Atomic uint64_t fault_function;  // SR_FUNCTION_…; 0: none
  _Atomic int fault_every;          // affects every n-th of these requests; 0: only the next one
  _Atomic uint64_t seen;            // number of these requests so far
  _Atomic int delay_microseconds;   // delay of replies
  _Atomic uint64_t slow_function;   // this function takes 1.5 seconds; other connections are served meanwhile
  _Atomic int holds_slow;           // the slow function does not end while this is set
  _Atomic int refuse;               // closes new connections immediately, like an HSM that is starting
  _Atomic int moved_from;           // closes new connections at one of its addresses: 1 the first, 2 the second
  _Atomic int behind_at;            // at this address (1 or 2) it replies that its state is older than the client's
  _Atomic int is_too_old;           // refuses Hello, like an HSM without a common version of the protocol
  _Atomic int drop_all;             // closes each connection after the next reply
  _Atomic int forget_ticket;        // refuses login tickets when a client connects
  _Atomic int forgets_keys;         // refuses the key that was destroyed last
  _Atomic uint64_t destroyed;       // that key
  _Atomic uint64_t refuse_with;     // refuses all requests with this return value, except those that connect; 0: none
  _Atomic int login_has_ended;      // the last use of KEY_WITH_ENDING_LOGIN was refused
  _Atomic int wrong_pins;  // number of wrong PINs since the last right one; the fifth locks the user, as in the HSM
  _Atomic uint64_t last_wrong_pin;  // a checksum; as in the HSM, an unattended user's repetition does not count
  _Atomic int local;       // MOCK_LOCAL_…

  _Atomic int
      cache_milliseconds;  // how long prefetched attributes are valid
  _Atomic int makes_session_keys;
  _Atomic int work_microseconds;  // of each Perform; it serves one at a time
  _Atomic uint64_t
      withheld_function;       // replies to this function are withheld until it changes and another frame arrives
  _Atomic uint64_t forgotten;  // so many of its first connections get no more replies, as behind a firewall

  // Counts.
  _Atomic uint64_t prefetched;  // objects
  _Atomic uint64_t notices;     // frames other than pings whose replies the library does not wait for
  _Atomic uint64_t key_updates;
  _Atomic uint64_t moved;  // connections that have moved to a Unix socket
  _Atomic int64_t open_sessions;
  _Atomic uint64_t
      sessions_lost;  // number of sessions, except the last one, that a request to close all sessions has closed
  _Atomic uint64_t connections, frames, largest_batch, logins, creations, attached_with_ticket;
  _Atomic uint64_t epoch, sequence;  // the cluster's position, which each reply contains
  _Atomic uint64_t counts[256];      // number of frames by function

  struct mock_place places[MOCK_PLACES];  // its list of HSMs; empty: it refuses to list
  char key[65], next_key[65];             // its answer to GetClusterTrust; without a key it refuses

  // Data that all HSMs of a cluster know. It is stored in the control of the first one.
  uint64_t created[MOCK_CREATIONS], created_as[MOCK_CREATIONS];  // ids of requests that created keys, and their handles
  _Atomic uint64_t last_id;                                      // of the last login or change of attributes
  _Atomic uint64_t repeated;  // number of those that had the same id as the previous one
};

// Shared with a test that runs under Wine.
struct mock_shared {
  struct mock_control control;
  int pid, port, other_port;
};

struct mock_hsm {
  pid_t pid;
  int port, other_port;          // it listens on both; the configuration contains the first
  const struct mock_hsm *first;  // the first HSM of its cluster; NULL: this one
  struct mock_control *control;
  char directory[64];  // contains the certificates, the configuration and the library's log
  char config[128];    // path of the configuration
};

// Settings for mocks that are started afterwards.
extern int mock_certificate_seconds;  // how long the certificates are valid; negative: they have already expired
extern int mock_retry_seconds;        // `retry_seconds` in the configuration: how long a call is repeated

// Starts an HSM of a new cluster. With key_hash_in_config, its configuration contains the cluster's key.
void mock_start(struct mock_hsm *hsm, int key_hash_in_config);
// Starts another HSM of the same cluster. It is in no configuration.
void mock_start_beside(struct mock_hsm *hsm, const struct mock_hsm *first);
void mock_stop(struct mock_hsm *hsm);
// Halts the process, which keeps its connections open, and lets it continue.
void mock_pause(const struct mock_hsm *hsm);
void mock_resume(const struct mock_hsm *hsm);
// Resets all faults and empties the list of HSMs.
void mock_reset(struct mock_hsm *hsm);

#endif
