// One connection to one HSM. It begins with TLS, and can continue on a Unix socket (local.h). It sends bytes and
// receives whole frames. One thread may send while another one receives. The other functions need the connection for
// themselves. Fork also reads `fd` and `spare`, under the fork lock.
#ifndef STRONGROOM_CONNECTION_H
#define STRONGROOM_CONNECTION_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/cbor.h"
#include "base/config.h"
#include "base/system.h"
#include "transport/tls.h"

enum sr_io {
  SR_IO_OK,
  SR_IO_AGAIN,    // nothing has arrived yet, or the socket is full
  SR_IO_REFUSED,  // no process accepts connections at the address
  SR_IO_CLOSED,
  SR_IO_TIMEOUT,
  SR_IO_MALFORMED,
  SR_IO_MEMORY,
  SR_IO_UNTRUSTED,
  SR_IO_NO_LOGIN,  // the HSM has refused the ticket
};

struct sr_connection {
  _Atomic int fd;                   // -1: not open
  _Atomic int spare;                // a Unix socket while the connection moves; otherwise -1
  struct sr_address peer;           // if it is set before the connection is opened, the name is not resolved
  struct sr_address last_peer;      // may be set before the connection is opened; see sr_connection_open
  const _Atomic bool *interrupted;  // set by C_Finalize: stop waiting at the next tick
  pthread_mutex_t tls_lock;         // guards the state in `tls`; never held during a system call
  struct sr_tls *tls;               // NULL on a Unix socket
  uint8_t *record;                  // the sender joins small frames here
  struct sr_buffer output;          // for the socket
  struct sr_buffer inbox;           // decrypted data
};

// Limits the waits of a thread that has the connection for itself.
struct sr_wait {
  uint64_t limit;                       // milliseconds that the HSM may be silent
  const struct sr_connection *awaited;  // if data arrives on this other connection, the wait ends; may be NULL
  uint64_t silence, total;              // nanoseconds so far
};

// Returns the nanoseconds since `begun` of a wait for one tick. If it took much longer, the process was paused, and the
// HSM is not to blame.
uint64_t sr_waited_since(uint64_t begun);
const char *sr_io_cause(enum sr_io io);

void sr_connection_init(struct sr_connection *c, const _Atomic bool *interrupted);
void sr_connection_destroy(struct sr_connection *c);
// Resolves the name, connects and performs the TLS handshake. The look-up does not count towards the wait's limit.
// If the name servers are slow or fail, `last_peer` is tried meanwhile.
// The connection owns `tls` afterwards. `key_hash` receives the hash of the server's public key.
enum sr_io sr_connection_open(struct sr_connection *c, const struct sr_hsm_address *address, struct sr_tls *tls,
                              struct sr_wait *wait, uint8_t key_hash[32], char *error, size_t error_size);
// Closes the TCP socket, and continues on `spare` without TLS.
void sr_connection_move_to_spare(struct sr_connection *c);
void sr_connection_close(struct sr_connection *c);
// In a forked child: closes the descriptors without telling the HSM.
void sr_connection_abandon(struct sr_connection *c);

// Copies the data to the output, in as few TLS records as possible. Returns false if there is not enough memory.
bool sr_connection_add(struct sr_connection *c, const struct sr_piece *pieces, unsigned count);
// Drops the output. Nothing more can be sent afterwards.
void sr_connection_discard(struct sr_connection *c);
// Sends as much of the output as the socket takes without waiting.
enum sr_io sr_connection_flush(struct sr_connection *c);

// Calls recv once. Frames may have arrived even if this reports the end of the connection.
enum sr_io sr_connection_receive(struct sr_connection *c, enum sr_receive how);
// Returns the next complete frame without its length, or SR_IO_AGAIN. It is valid until the next call, which clears it.
enum sr_io sr_connection_frame(struct sr_connection *c, const uint8_t **frame, size_t *size);
// Whether the socket has unread data, or the peer has closed the connection. Any thread may call this.
bool sr_connection_has_input(const struct sr_connection *c);

// Sends the output and waits until more data has arrived.
enum sr_io sr_connection_await(struct sr_connection *c, struct sr_wait *wait);

#endif
