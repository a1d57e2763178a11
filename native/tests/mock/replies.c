// The mock's replies. The table at the end has the code for each function. objects.c handles objects, and operations.c
// cryptography. For a function without a row, the reply is CKR_OK without fields.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "mock.h"
#include "strongroom_vendor.h"

void mock_begin_reply(sr_writer *w, const struct request *q, size_t fields, uint64_t rv) {
  sr_put_array(w, 4 + fields + 1);  // mock_reply adds the last one
  sr_put_uint(w, q->id);
  sr_put_uint(w, rv);
  sr_put_uint(w, atomic_load(&mock_control->epoch));
  sr_put_uint(w, atomic_load(&mock_control->sequence));
}

static void put_string(sr_writer *w, const char *text) { sr_put_text(w, (const uint8_t *)text, strlen(text)); }

void mock_refuse(sr_writer *w, const struct request *q, uint64_t rv, const char *cause) {
  mock_begin_reply(w, q, 2, rv);
  put_string(w, cause);
  sr_put_uint(w, SR_REFUSAL_CODE_OTHER);
}

// Every reply ends with a field of a later version of the protocol, and so do some structs.
static void put_added_field(sr_writer *w) {
  sr_put_array(w, 2);
  put_string(w, "added");
  sr_put_null(w);
}

static void put_hsm_id(sr_writer *w, int port) {
  char id[32];
  snprintf(id, sizeof id, "hsm-%d", port);
  put_string(w, id);
}

static void hello(sr_writer *w, struct request *q) {
  static const uint8_t challenge[32] = {1};
  sr_bytes instance;
  if (mock_control->is_too_old) {
    mock_refuse(w, q, CKR_FUNCTION_NOT_SUPPORTED, "client and HSM have no version of the protocol in common");
    return;
  }
  sr_skip(&q->fields, 1);
  if (sr_get_bytes(&q->fields, &instance, 32) && instance.size == 32)
    memcpy(&mock_instance, instance.data, sizeof mock_instance);
  mock_begin_reply(w, q, 5, CKR_OK);
  sr_put_uint(w, 5);  // the protocol's version
  sr_put_bytes(w, challenge, sizeof challenge);
  put_string(w, "cluster-mock");
  put_hsm_id(w, mock_port);
  sr_put_uint(w, SR_LIMIT_FRAME);
}

static void attach(sr_writer *w, struct request *q) {
  sr_bytes signature, ticket = {0};
  sr_get_bytes(&q->fields, &signature, 64);
  if (!sr_get_null(&q->fields)) sr_get_bytes(&q->fields, &ticket, 512);
  bool good = ticket.present && !atomic_load(&mock_control->forget_ticket);
  if (good) atomic_fetch_add(&mock_control->attached_with_ticket, 1);
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_bool(w, good);
  if (ticket.present && !good) put_string(w, "the user was deleted");
  else sr_put_null(w);
}

// Each instance numbers its requests from 1, so its key is part of the id.
void mock_count_repeated(const struct request *q) {
  uint64_t id = q->id ^ mock_instance;
  if (atomic_exchange(&mock_store->last_id, id) == id) atomic_fetch_add(&mock_store->repeated, 1);
}

static void give_ticket(sr_writer *w, struct request *q) {
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_bytes(w, (const uint8_t *)"ticket", 6);
  sr_put_uint(w, 600);  // seconds until it expires
}

static void login(sr_writer *w, struct request *q) {
  static const char pin[] = "user:password";
  uint64_t user_type;
  sr_bytes given = {0};
  mock_count_repeated(q);
  sr_get_uint(&q->fields, &user_type);
  sr_get_bytes(&q->fields, &given, 256);
  if (atomic_load(&mock_control->login_has_ended)) {
    mock_refuse(w, q, CKR_USER_ALREADY_LOGGED_IN, "another thread has logged in");
    return;
  }
  if (atomic_load(&mock_control->wrong_pins) >= 5) {
    mock_refuse(w, q, CKR_PIN_LOCKED, "five wrong passwords have locked the user");
    return;
  }
  if (given.size != strlen(pin) || memcmp(given.data, pin, given.size) != 0) {
    uint64_t sum = 1;
    for (size_t i = 0; i < given.size; i++) sum = sum * 31 + given.data[i];
    bool is_repeated = atomic_exchange(&mock_control->last_wrong_pin, sum) == sum;
    if (!is_repeated || user_type != SR_USER_TYPE_UNATTENDED_USER) atomic_fetch_add(&mock_control->wrong_pins, 1);
    mock_refuse(w, q, CKR_PIN_INCORRECT, "wrong user or password");
    return;
  }
  atomic_store(&mock_control->wrong_pins, 0);
  atomic_fetch_add(&mock_control->logins, 1);
  give_ticket(w, q);
}

static void get_mechanisms(sr_writer *w, struct request *q) {
  static const sr_mechanism_info mechanisms[] = {
      {CKM_SHA256, 0, 0, CKF_DIGEST, SR_SHAPE_NONE, true},
      {CKM_ECDSA, 256, 256, CKF_SIGN | CKF_VERIFY, SR_SHAPE_NONE, false},
      {CKM_ECDSA_SHA256, 256, 256, CKF_SIGN | CKF_VERIFY | CKF_MESSAGE_SIGN | CKF_MESSAGE_VERIFY | CKF_MULTI_MESSAGE,
       SR_SHAPE_NONE, true},
      {CKM_RSA_PKCS, 2048, 2048, CKF_SIGN | CKF_DECRYPT, SR_SHAPE_NONE, false},
      {CKM_SR_RSA_PKCS_IMPLICIT_REJECTION, 2048, 2048, CKF_DECRYPT, SR_SHAPE_NONE, false},
      {CKM_RSA_X_509, 2048, 2048, CKF_SIGN | CKF_DECRYPT, SR_SHAPE_NONE, false},
      {CKM_AES_KEY_GEN, 16, 32, CKF_GENERATE, SR_SHAPE_NONE, false},
      {CKM_AES_CBC_PAD, 16, 32, CKF_ENCRYPT | CKF_DECRYPT, SR_SHAPE_BYTES, true},
      {CKM_AES_GCM, 16, 32, CKF_ENCRYPT | CKF_DECRYPT | CKF_MESSAGE_ENCRYPT | CKF_MESSAGE_DECRYPT, SR_SHAPE_GCM, false},
  };
  const size_t count = sizeof mechanisms / sizeof mechanisms[0];
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_array(w, count);
  for (size_t i = 0; i < count; i++) {
    sr_put_array(w, 7);
    sr_put_uint(w, mechanisms[i].number);
    sr_put_uint(w, mechanisms[i].min_key_size);
    sr_put_uint(w, mechanisms[i].max_key_size);
    sr_put_uint(w, mechanisms[i].flags);
    sr_put_uint(w, mechanisms[i].shape);
    sr_put_bool(w, mechanisms[i].multipart);
    put_added_field(w);
  }
}

static void put_places(sr_writer *w) {
  size_t count = 0;
  while (count < MOCK_PLACES && atomic_load(&mock_control->places[count].port) != 0) count++;
  sr_put_array(w, count);
  for (size_t i = 0; i < count; i++) {
    char zone[32];
    int port = atomic_load(&mock_control->places[i].port);
    snprintf(zone, sizeof zone, "zone-%d", atomic_load(&mock_control->places[i].zone));
    sr_put_array(w, 5);
    put_hsm_id(w, port);
    put_string(w, "127.0.0.1");
    sr_put_uint(w, (uint64_t)port);
    put_string(w, zone);
    put_added_field(w);
  }
}

static void list_hsms(sr_writer *w, struct request *q) {
  if (atomic_load(&mock_control->places[0].port) == 0) {
    mock_refuse(w, q, CKR_FUNCTION_NOT_SUPPORTED, "this HSM does not serve the function");
    return;
  }
  mock_begin_reply(w, q, 1, CKR_OK);
  put_places(w);
}

static void get_cluster_trust(sr_writer *w, struct request *q) {
  if (mock_control->key[0] == '\0') {
    mock_refuse(w, q, CKR_FUNCTION_NOT_SUPPORTED, "this HSM does not serve the function");
    return;
  }
  mock_begin_reply(w, q, 4, CKR_OK);
  put_string(w, mock_control->key);
  put_string(w, mock_control->next_key);
  put_string(w, "");
  put_places(w);
}

static void open_session(sr_writer *w, struct request *q) {
  atomic_fetch_add(&mock_control->open_sessions, 1);
  mock_begin_reply(w, q, 0, CKR_OK);
}

static void close_session(sr_writer *w, struct request *q) {
  atomic_fetch_sub(&mock_control->open_sessions, 1);
  mock_begin_reply(w, q, 0, CKR_OK);
}

static void close_all_sessions(sr_writer *w, struct request *q) {
  int64_t open = atomic_exchange(&mock_control->open_sessions, 0);
  if (open > 1) atomic_fetch_add(&mock_control->sessions_lost, (uint64_t)open - 1);
  mock_begin_reply(w, q, 0, CKR_OK);
}

static void get_session_info(sr_writer *w, struct request *q) {
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_uint(w, CKS_RW_USER_FUNCTIONS);
}

static void echo(sr_writer *w, struct request *q) {
  sr_get_bytes(&q->fields, &q->data, MOCK_DATA_LIMIT);
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_bytes(w, q->data.data, q->data.size);
}

static void generate_random(sr_writer *w, struct request *q) {
  uint64_t size = 0;
  sr_get_uint(&q->fields, &size);
  uint8_t *zeros = calloc(1, size + 1);
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_bytes(w, zeros, size);
  free(zeros);
}

static void (*const functions[256])(sr_writer *, struct request *) = {
    [SR_FUNCTION_HELLO] = hello,
    [SR_FUNCTION_ATTACH] = attach,
    [SR_FUNCTION_ECHO] = echo,
    [SR_FUNCTION_CONNECT_LOCAL_SOCKET] = mock_connect_local_socket,
    [SR_FUNCTION_MOVE_TO_LOCAL_SOCKET] = mock_move_to_local_socket,
    [SR_FUNCTION_LOGIN] = login,
    [SR_FUNCTION_RENEW_TICKET] = give_ticket,
    [SR_FUNCTION_GET_MECHANISMS] = get_mechanisms,
    [SR_FUNCTION_OPEN_SESSION] = open_session,
    [SR_FUNCTION_CLOSE_SESSION] = close_session,
    [SR_FUNCTION_CLOSE_ALL_SESSIONS] = close_all_sessions,
    [SR_FUNCTION_GET_SESSION_INFO] = get_session_info,
    [SR_FUNCTION_DESTROY_OBJECT] = mock_destroy_object,
    [SR_FUNCTION_GET_ATTRIBUTES] = mock_get_attributes,
    [SR_FUNCTION_PREFETCH_ATTRIBUTES] = mock_prefetch_attributes,
    [SR_FUNCTION_SET_ATTRIBUTES] = mock_set_attributes,
    [SR_FUNCTION_FIND_OBJECTS] = mock_find_objects,
    [SR_FUNCTION_GENERATE_KEY] = mock_generate_key,
    [SR_FUNCTION_PREPARE] = mock_start_operation,
    [SR_FUNCTION_PERFORM] = mock_start_operation,
    [SR_FUNCTION_BEGIN] = mock_start_operation,
    [SR_FUNCTION_UPDATE] = mock_continue_operation,
    [SR_FUNCTION_FINISH] = mock_continue_operation,
    [SR_FUNCTION_CANCEL] = mock_continue_operation,
    [SR_FUNCTION_GENERATE_RANDOM] = generate_random,
    [SR_FUNCTION_LIST_HSMS] = list_hsms,
    [SR_FUNCTION_GET_CLUSTER_TRUST] = get_cluster_trust,
};

void mock_reply(sr_writer *w, struct request *q) {
  bool connects = q->function == SR_FUNCTION_HELLO || q->function == SR_FUNCTION_ATTACH;
  uint64_t refuse_with = atomic_load(&mock_control->refuse_with);
  if (!connects && atomic_load(&mock_control->behind_at) == mock_address)
    mock_refuse(w, q, SR_STATUS_BEHIND, "the test wants this HSM behind");
  else if (!connects && refuse_with != 0 && q->function != SR_FUNCTION_CLOSE_ALL_SESSIONS)
    mock_refuse(w, q, refuse_with, "the test wants it refused");
  else if (functions[q->function & 255] != NULL) functions[q->function & 255](w, q);
  else mock_begin_reply(w, q, 0, CKR_OK);
  put_added_field(w);
}
