// One request and its reply. A call is on the stack of the thread that makes it. While it is on a link, other threads
// may send its request and write its reply (link.h).
#ifndef STRONGROOM_CALL_H
#define STRONGROOM_CALL_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/cbor.h"
#include "pkcs11.h"
#include "transport/connection.h"

// The id of requests whose replies nobody waits for.
enum { SR_NO_ID = 0 };

enum sr_outcome {
  SR_ANSWERED,
  SR_UNSENT,       // the connection had ended before anything was sent
  SR_UNREACHABLE,  // no HSM could be reached; nothing was sent
  SR_LOST,         // sent at least in part, but no reply has arrived
  SR_UNTRUSTED,    // the server does not belong to the cluster; nothing was sent
  SR_NO_MEMORY,
};

struct sr_call {
  uint64_t id;
  uint64_t epoch, sequence;  // the position in the request, and later that in the reply
  sr_writer frame;
  struct sr_piece notices;  // frames with SR_NO_ID, which are sent before the request
  uint64_t patience;        // milliseconds that the HSM may be silent
  bool is_repeatable;       // repeating it is harmless, or the HSM recognises its number
  bool is_recognised;       // only its number keeps a repetition from taking effect again
  bool was_lost;            // an earlier attempt may have taken effect
  bool is_movable;          // any HSM can answer it
  bool is_optional;         // when its patience ends, it leaves the link without breaking it
  unsigned attempts;        // how often it was sent

  enum sr_outcome outcome;
  uint64_t rv;
  uint8_t *body;  // the fields after the first four, if rv is CKR_OK
  size_t body_size;
  char cause[192];

  // Guarded by the link's lock.
  struct sr_call *next;
  enum { SR_CALL_QUEUED, SR_CALL_WRITING, SR_CALL_SENT, SR_CALL_DONE } state;
  uint64_t due;            // by the link's clock
  uint32_t bit;            // of the link's futex
  bool is_waking;          // it counts in the link's `waking`
  bool is_looping;         // see pace.h
  bool has_alarm;          // its sleep has a time limit
  _Atomic bool is_asleep;  // the owner also reads it without the lock

  sr_reader reader;
  sr_arena arena;
  uint8_t frame_inline[512];
  uint8_t body_inline[512];
};

// A reply is [id, rv, epoch, sequence, field…]. If rv is not CKR_OK, its first field is a text.
// Fields after the known ones are ignored.
struct sr_reply {
  uint64_t id, rv, epoch, sequence;
  sr_bytes rest;  // the fields or the text
};

void sr_call_init(struct sr_call *call, uint64_t id, uint64_t epoch, uint64_t sequence);
// Frees and clears the call's memory. Must be called after every call, successful or not.
void sr_call_end(struct sr_call *call);

// Returns the next reply that has arrived and has an id, or SR_IO_AGAIN. It is valid until the next call.
enum sr_io sr_reply_next(struct sr_connection *c, struct sr_reply *reply);
// Copies the reply into the call.
void sr_call_answer(struct sr_call *call, const struct sr_reply *reply);
void sr_call_fail(struct sr_call *call, enum sr_outcome outcome, const char *cause);

// Makes the call on a connection that no other thread uses.
enum sr_io sr_call_directly(struct sr_call *call, struct sr_connection *c, struct sr_wait *wait);

#endif
