#include "session/stream.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/system.h"
#include "cluster/cluster.h"
#include "cluster/exchange.h"
#include "session/params.h"
#include "session/session.h"

void sr_result_free(struct sr_result *result) {
  if (result->data == NULL) return;
  sr_wipe(result->data, result->size);
  free(result->block);
  result->data = result->block = NULL;
  result->size = result->capacity = 0;
}

// `more` is a field of the call's reply. The other fields are invalid afterwards.
static CK_RV append(struct sr_result *result, struct sr_call *call, const sr_bytes *more) {
  if (result->data == NULL && more->size > sizeof call->body_inline) {
    // Take over the reply's memory instead of copying it.
    size_t before = (size_t)(more->data - call->body);
    result->block = call->body;
    result->data = call->body + before;
    result->size = result->capacity = more->size;
    sr_wipe(call->body, before);
    sr_wipe(result->data + more->size, call->body_size - before - more->size);
    call->body = NULL;
    return CKR_OK;
  }
  if (result->data == NULL) {
    result->data = result->place;
    result->capacity = sizeof result->place;
  }
  if (more->size > result->capacity - result->size) {
    size_t capacity =
        result->capacity * 2 > result->size + more->size ? result->capacity * 2 : result->size + more->size;
    uint8_t *memory = malloc(capacity);
    if (memory == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
    memcpy(memory, result->data, result->size);
    size_t size = result->size;
    sr_result_free(result);
    *result = (struct sr_result){.data = memory, .size = size, .capacity = capacity, .block = memory};
  }
  if (more->size > 0) memcpy(result->data + result->size, more->data, more->size);
  result->size += more->size;
  return CKR_OK;
}

static CK_RV give_iv(struct sr_operation *o, const sr_bytes *iv) {
  return sr_mechanism_give_iv(&o->mechanism, iv, o->drawn_iv, o->drawn_iv_size);
}

static void doubt_verdict(struct sr_session *s, const struct sr_operation *o, CK_RV rv) {
  if (rv != CKR_OK && !sr_is_about_data(rv)) sr_verdicts_drop(&s->cluster->verdicts, o->key);
}

// If the connection or the HSM of an operation is lost, the operation can't continue.
static CK_RV explain_loss(const struct sr_call *call, CK_RV rv) {
  if (rv == CKR_DEVICE_ERROR && call->outcome == SR_LOST)
    return sr_refuse(CKR_OPERATION_NOT_INITIALIZED, "the operation was lost with the connection to the HSM");
  // The operation is open in the library, so the application has not forgotten its Init.
  if (rv == CKR_OPERATION_NOT_INITIALIZED)
    return sr_refuse(rv, "the operation was lost: its HSM has restarted, or was unreachable for too long");
  return rv;
}

// The Init has accepted a session key that the HSM no longer has. The HSM answers CKR_KEY_HANDLE_INVALID, which
// functions that end an operation may not return.
static CK_RV explain_lost_key(const struct sr_operation *o, CK_RV rv) {
  if (rv != CKR_KEY_HANDLE_INVALID || !sr_is_session_object(o->key)) return rv;
  return sr_refuse(CKR_OPERATION_NOT_INITIALIZED, "the operation's session key was lost with its HSM, or destroyed");
}

static bool needs_home(const struct sr_operation *o) { return sr_is_session_object(o->key) || !o->verdict.cacheable; }

// The caller must end the call. `reply` points into it.
static CK_RV begin(struct sr_session *s, uint64_t use, struct sr_call *call, sr_begin_reply *reply) {
  struct sr_operation *o = &s->operations[use];
  if (o->begun) {
    o->begun = false;
    sr_call_init(call, SR_NO_ID, 0, 0);
    *reply = (sr_begin_reply){0};
    return CKR_OK;
  }
  sr_begin_request request = {.session = s->id, .use = use, .mechanism = o->mechanism, .key = o->key};
  CK_RV rv = sr_exchange_begin(&s->caller, call, &request, reply);
  if (rv == CKR_OPERATION_ACTIVE) {
    // No operation is open here. The one in the HSM is open because its end was lost.
    sr_call_end(call);
    sr_stream_cancel(s, use);
    rv = sr_exchange_begin(&s->caller, call, &request, reply);
  }
  doubt_verdict(s, o, rv);
  return explain_lost_key(o, rv);
}

static CK_RV try_in_parts(struct sr_session *s, uint64_t use, const CK_BYTE *in, CK_ULONG in_size,
                          const sr_bytes *signature, struct sr_result *result) {
  struct sr_call call;
  sr_begin_reply reply;
  CK_RV rv = begin(s, use, &call, &reply);
  bool is_begun = rv == CKR_OK, again = false;
  if (rv == CKR_OK) rv = sr_stream_part(s, use, in, in_size, result);
  if (rv == CKR_OK) rv = sr_stream_finish(s, use, signature, result, &again);
  // The HSM could not store so much output, so it has only verified the input. When the same input is sent again, it
  // returns the output.
  if (rv == CKR_OK && again) rv = sr_stream_part(s, use, in, in_size, result);
  if (rv == CKR_OK && again) rv = sr_stream_finish(s, use, signature, result, &again);
  if (rv != CKR_OK && is_begun) sr_stream_cancel(s, use);
  // Each attempt has another generated IV, and the caller's buffer is written only once.
  if (rv == CKR_OK) rv = give_iv(&s->operations[use], &reply.iv);
  sr_call_end(&call);
  return rv;
}

// All input is here, and the caller has no output yet. So the operation can begin again if its HSM is lost.
static CK_RV in_parts(struct sr_session *s, uint64_t use, const CK_BYTE *in, CK_ULONG in_size,
                      const sr_bytes *signature, struct sr_result *result) {
  enum { MAX_ATTEMPTS = 4 };
  struct sr_operation *o = &s->operations[use];
  if (!o->verdict.multipart)
    return sr_refuse(use == SR_USE_DECRYPT ? CKR_ENCRYPTED_DATA_LEN_RANGE : CKR_DATA_LEN_RANGE,
                     "mechanism 0x%lx accepts at most %u bytes", (CK_ULONG)o->mechanism.number, SR_LIMIT_DATA);
  unsigned attempts = needs_home(o) || o->begun || s->cluster->config->tries_once ? 1 : MAX_ATTEMPTS;
  o->phase = SR_READY;  // a one-part operation stays ready until its result is returned
  while (true) {
    CK_RV rv = try_in_parts(s, use, in, in_size, signature, result);
    if (rv != CKR_OPERATION_NOT_INITIALIZED || --attempts == 0) return rv;
    sr_log(SR_LOG_INFO, "the call has not failed yet: the library begins the lost operation again");
    sr_result_free(result);
    o->total_in = 0;
  }
}

CK_RV sr_stream_whole(struct sr_session *s, uint64_t use, const CK_BYTE *in, CK_ULONG in_size,
                      const sr_bytes *signature, struct sr_result *result) {
  struct sr_operation *o = &s->operations[use];
  if (in_size > SR_LIMIT_DATA || o->begun) return in_parts(s, use, in, in_size, signature, result);
  struct sr_call call;
  sr_perform_reply reply;
  sr_perform_request request = {
      .session = s->id, .use = use, .mechanism = o->mechanism, .key = o->key, .data = {in, in_size, true}};
  if (signature != NULL) request.signature = *signature;
  CK_RV rv = (needs_home(o) ? sr_exchange_perform : sr_exchange_perform_anywhere)(&s->caller, &call, &request, &reply);
  if (rv == CKR_OPERATION_ACTIVE) {
    // No operation is open here. The one in the HSM is open because its end was lost.
    sr_call_end(&call);
    sr_stream_cancel(s, use);
    rv = sr_exchange_perform(&s->caller, &call, &request, &reply);
  }
  if (rv == CKR_OK) {
    rv = give_iv(o, &reply.iv);
    if (rv == CKR_OK) rv = append(result, &call, &reply.data);
  } else {
    doubt_verdict(s, o, rv);
    rv = explain_lost_key(o, rv);
  }
  sr_call_end(&call);
  return rv;
}

CK_RV sr_stream_begin(struct sr_session *s, uint64_t use) {
  struct sr_operation *o = &s->operations[use];
  struct sr_call call;
  sr_begin_reply reply;
  CK_RV rv = begin(s, use, &call, &reply);
  bool is_begun = rv == CKR_OK;
  if (is_begun) rv = give_iv(o, &reply.iv);
  sr_call_end(&call);
  if (is_begun && rv != CKR_OK) sr_stream_cancel(s, use);
  if (rv == CKR_OK) o->phase = SR_STREAMING;
  return rv;
}

CK_RV sr_stream_part(struct sr_session *s, uint64_t use, const CK_BYTE *in, CK_ULONG in_size,
                     struct sr_result *result) {
  CK_RV rv = CKR_OK;
  while (rv == CKR_OK && in_size > 0) {
    CK_ULONG part = in_size < SR_STREAM_PART ? in_size : SR_STREAM_PART;
    struct sr_call call;
    sr_update_reply reply;
    sr_update_request request = {.session = s->id, .use = use, .data = {in, part, true}};
    rv = sr_exchange_update(&s->caller, &call, &request, &reply);
    rv = rv == CKR_OK ? append(result, &call, &reply.data) : explain_loss(&call, rv);
    sr_call_end(&call);
    s->operations[use].total_in += part;
    in += part;
    in_size -= part;
  }
  return rv;
}

CK_RV sr_stream_key(struct sr_session *s, uint64_t use, CK_OBJECT_HANDLE key) {
  struct sr_call call;
  sr_update_reply reply;
  sr_update_request request = {
      .session = s->id, .use = use, .data = {(const uint8_t *)"", 0, true}, .key = {sr_handle_read(key), true}};
  CK_RV rv = sr_exchange_update(&s->caller, &call, &request, &reply);
  rv = explain_loss(&call, rv);
  sr_call_end(&call);
  return rv;
}

CK_RV sr_stream_finish(struct sr_session *s, uint64_t use, const sr_bytes *signature, struct sr_result *result,
                       bool *again) {
  struct sr_call call;
  sr_finish_reply reply;
  sr_finish_request request = {.session = s->id, .use = use};
  if (signature != NULL) request.signature = *signature;
  CK_RV rv = sr_exchange_finish(&s->caller, &call, &request, &reply);
  *again = rv == CKR_OK && reply.again;
  rv = rv == CKR_OK ? append(result, &call, &reply.data) : explain_loss(&call, rv);
  sr_call_end(&call);
  return rv;
}

void sr_stream_cancel(struct sr_session *s, uint64_t use) {
  struct sr_call call;
  sr_cancel_reply reply;
  sr_cancel_request request = {.session = s->id, .use = use};
  // If the HSM can't be told, it has already lost the operation.
  sr_exchange_cancel(&s->caller, &call, &request, &reply);
  sr_call_end(&call);
}
