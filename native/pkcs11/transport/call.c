#include "transport/call.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void sr_call_init(struct sr_call *call, uint64_t id, uint64_t epoch, uint64_t sequence) {
  memset(call, 0, offsetof(struct sr_call, frame_inline));
  call->id = id;
  call->epoch = epoch;
  call->sequence = sequence;
  sr_writer_init(&call->frame, call->frame_inline, sizeof call->frame_inline);
  call->frame.may_borrow = true;
}

static void drop_body(struct sr_call *call) {
  if (call->body == NULL) return;
  sr_wipe(call->body, call->body_size);
  if (call->body != call->body_inline) free(call->body);
  call->body = NULL;
}

void sr_call_end(struct sr_call *call) {
  sr_writer_free(&call->frame);
  sr_arena_free(&call->arena);
  drop_body(call);
}

enum sr_io sr_reply_next(struct sr_connection *c, struct sr_reply *reply) {
  do {
    sr_reader r = {0};
    size_t count;
    enum sr_io io = sr_connection_frame(c, &r.data, &r.size);
    if (io != SR_IO_OK) return io;
    if (!sr_get_array(&r, &count) || count < 4 || !sr_get_uint(&r, &reply->id) || !sr_get_uint(&r, &reply->rv) ||
        !sr_get_uint(&r, &reply->epoch) || !sr_get_uint(&r, &reply->sequence))
      return SR_IO_MALFORMED;
    reply->rest = (sr_bytes){r.data + r.offset, r.size - r.offset, true};
    if (reply->rv != CKR_OK && (count < 5 || !sr_get_text(&r, &reply->rest, 1024))) return SR_IO_MALFORMED;
  } while (reply->id == SR_NO_ID);
  return SR_IO_OK;
}

void sr_call_answer(struct sr_call *call, const struct sr_reply *reply) {
  drop_body(call);
  call->outcome = SR_ANSWERED;
  call->rv = reply->rv;
  call->epoch = reply->epoch;
  call->sequence = reply->sequence;
  call->cause[0] = '\0';
  if (reply->rv != CKR_OK) {
    snprintf(call->cause, sizeof call->cause, "%.*s", (int)reply->rest.size, (const char *)reply->rest.data);
    return;
  }
  call->body_size = reply->rest.size;
  call->body = call->body_size <= sizeof call->body_inline ? call->body_inline : malloc(call->body_size);
  call->reader = (sr_reader){.data = call->body, .size = call->body_size};
  if (call->body != NULL) memcpy(call->body, reply->rest.data, call->body_size);
  else sr_call_fail(call, SR_NO_MEMORY, sr_io_cause(SR_IO_MEMORY));
}

void sr_call_fail(struct sr_call *call, enum sr_outcome outcome, const char *cause) {
  call->outcome = outcome;
  snprintf(call->cause, sizeof call->cause, "%s", cause);
}

enum sr_io sr_call_directly(struct sr_call *call, struct sr_connection *c, struct sr_wait *wait) {
  struct sr_piece pieces[SR_WRITER_PIECES];
  struct sr_reply reply;
  bool is_added = !call->frame.failed && sr_connection_add(c, pieces, sr_writer_pieces(&call->frame, pieces));
  enum sr_io io = is_added ? SR_IO_AGAIN : SR_IO_MEMORY;
  while (io == SR_IO_AGAIN) {
    enum sr_io received = sr_connection_await(c, wait);
    io = sr_reply_next(c, &reply);
    if (io == SR_IO_AGAIN && received != SR_IO_OK) io = received;
  }
  if (io == SR_IO_OK && reply.id != call->id) io = SR_IO_MALFORMED;
  if (io == SR_IO_OK) sr_call_answer(call, &reply);
  else sr_call_fail(call, SR_LOST, sr_io_cause(io));
  return call->outcome == SR_NO_MEMORY ? SR_IO_MEMORY : io;
}
