// All requests that the library makes, with their lane. protocol.g.h defines which of them may be repeated. Each has a
// function
//   CK_RV sr_exchange_NAME(caller, call, request, reply)
// Always call sr_call_end(call) afterwards, even after an error. The reply points into the call.
#ifndef STRONGROOM_EXCHANGE_H
#define STRONGROOM_EXCHANGE_H

#include "base/protocol.g.h"
#include "cluster/dispatch.h"

#define SR_EXCHANGES(X)        \
  X(echo, FAST)                \
  X(login, SLOW)               \
  X(login_for_use, SLOW)       \
  X(logout, FAST)              \
  X(renew_ticket, FAST)        \
  X(set_pin, SLOW)             \
  X(init_pin, SLOW)            \
  X(init_token, SLOW)          \
  X(get_token_info, FAST)      \
  X(get_mechanisms, FAST)      \
  X(open_session, FAST)        \
  X(close_session, FAST)       \
  X(close_all_sessions, FAST)  \
  X(get_session_info, FAST)    \
  X(create_object, COMMIT)     \
  X(copy_object, COMMIT)       \
  X(destroy_object, COMMIT)    \
  X(set_attributes, COMMIT)    \
  X(get_attributes, FAST)      \
  X(prefetch_attributes, FAST) \
  X(find_objects, FAST)        \
  X(get_object_size, FAST)     \
  X(generate_key, COMMIT)      \
  X(generate_key_pair, SLOW)   \
  X(wrap_key, FAST)            \
  X(unwrap_key, COMMIT)        \
  X(derive_key, COMMIT)        \
  X(encapsulate_key, COMMIT)   \
  X(decapsulate_key, COMMIT)   \
  X(prepare, STATE)            \
  X(perform, FAST)             \
  X(begin, STATE)              \
  X(update, FAST)              \
  X(finish, FAST)              \
  X(cancel, FAST)              \
  X(generate_random, ANY)      \
  X(seed_random, FAST)

#define SR_DEFINE_EXCHANGE(name, lane) SR_DEFINE_EXCHANGE_AS(name, name, lane)
#define SR_DEFINE_EXCHANGE_AS(function, name, lane)                                                          \
  static inline CK_RV sr_exchange_##function(struct sr_caller *caller, struct sr_call *call,                 \
                                             const sr_##name##_request *request, sr_##name##_reply *reply) { \
    sr_cluster_new_call(caller->cluster, call);                                                              \
    sr_write_##name(&call->frame, call->id, call->epoch, call->sequence, request);                           \
    CK_RV rv = sr_dispatch(caller, call, SR_LANE_##lane, SR_RETRY_OF_##name);                                \
    if (rv != CKR_OK) return rv;                                                                             \
    if (sr_read_##name(&call->reader, &call->arena, reply)) return CKR_OK;                                   \
    return sr_malformed_reply();                                                                             \
  }
SR_EXCHANGES(SR_DEFINE_EXCHANGE)
SR_DEFINE_EXCHANGE_AS(generate_key_from_password, generate_key, SLOW)  // PBKDF2
SR_DEFINE_EXCHANGE_AS(perform_anywhere, perform, ANY)

#endif
