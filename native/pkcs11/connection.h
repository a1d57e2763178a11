// One connection to one HSM. It begins with TLS, and can move to a Unix socket (local.h). It sends bytes and receives
// whole frames. Only one thread uses it at a time, the leader of its link (combine.h). The exceptions are `fd` and
// `spare`, which fork also reads, under the fork lock.
#ifndef STRONGROOM_CONNECTION_H
#define STRONGROOM_CONNECTION_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config.h"
#include "system.h"
#include "tls.h"

enum sr_io { SR_IO_OK, SR_IO_CLOSED, SR_IO_TIMEOUT, SR_IO_MALFORMED, SR_IO_MEMORY, SR_IO_UNTRUSTED };

struct sr_connection {
  _Atomic int fd;  // -1: not open
  _Atomic int spare;  // a Unix socket while the connection moves; otherwise -1
  bool is_local;      // it has moved, and has no `tls` and no `received`
  uint64_t batches;   // since it was opened
  struct sr_tls *tls;
  uint8_t *received;  // encrypted data from the socket
  uint8_t *inbox;     // decrypted data; [start, end) has not been returned yet
  size_t start, end, capacity;
  uint64_t last_used;               // milliseconds, CLOCK_MONOTONIC
  unsigned watch_misses;            // how many times in a row polling for a reply failed
  unsigned watch_rest;              // how many further replies are not polled for, because of that
  uint64_t no_yield_until;          // nanoseconds, CLOCK_MONOTONIC
  const _Atomic bool *interrupted;  // set by C_Finalize: stop waiting at the next tick
  // How long the HSM may be silent, in milliseconds, while this side waits for bytes or can't send. 0: until the
  // deadline. After this time `wait_on` decides whether to wait longer. If it is NULL, the wait ends. Each time it
  // returns true, the next allowed silence may be longer.
  uint64_t silence;
  bool (*wait_on)(void *owner);
  void *owner;
  // Another connection of the same thread, or NULL. If data arrives there, all waits here end.
  const struct sr_connection *awaited;
  uint64_t silent_since;
  bool has_heard;  // data was received or sent since then
};

void sr_connection_init(struct sr_connection *c, const _Atomic bool *interrupted);
// Connects and performs the TLS handshake. `key_hash` receives the hash of the server's public key.
enum sr_io sr_connection_open(struct sr_connection *c, const struct sr_hsm_address *address,
                              struct sr_tls_context *context, uint64_t deadline, uint8_t key_hash[32], char *error,
                              size_t error_size);
// Closes the TCP socket, and continues on `spare` without TLS.
void sr_connection_move_to_spare(struct sr_connection *c);
bool sr_connection_is_open(const struct sr_connection *c);
// Starts a wait at the time `now`. See `silence`.
void sr_connection_expect(struct sr_connection *c, uint64_t now, uint64_t silence);
// Whether the peer has closed an idle connection. Called before sending a request that must not be sent twice.
bool sr_connection_has_ended(struct sr_connection *c);
// Whether there is unread data, or the peer has closed the connection.
bool sr_connection_has_input(const struct sr_connection *c);
// Sends all data in as few TLS records as possible. Reads while it can't write, so that two peers with full buffers do
// not wait for each other. It changes the array of pieces.
enum sr_io sr_connection_send(struct sr_connection *c, struct sr_piece *pieces, unsigned count, uint64_t deadline);
// Lets other threads run. Returns false if the caller should stop yielding. While other programs keep the cores busy,
// each yield costs a whole time slice. So after two long yields within 10 ms, this function does not yield for 0.1 s.
bool sr_connection_yield(struct sr_connection *c);
// Polls for the reply for a short time without sleeping. Sleeping and waking up takes longer than the HSM needs for an
// elliptic-curve signature, so polling is faster for a single thread with such requests. It yields the processor to
// threads of other programs. If replies take longer, polling soon stops.
void sr_connection_watch(struct sr_connection *c);
// Returns the next frame without its length. It is valid until the next call.
enum sr_io sr_connection_frame(struct sr_connection *c, uint64_t deadline, const uint8_t **frame, size_t *size);
// Whether another complete frame has already been received, so that reading it needs no system call.
bool sr_connection_has_frame(const struct sr_connection *c);
// Clears plaintext that was already returned. Called when no request is pending.
void sr_connection_wipe(struct sr_connection *c);
// `polite`: send close_notify first.
void sr_connection_close(struct sr_connection *c, bool polite);

#endif
