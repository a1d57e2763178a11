// The mock's objects. It stores none: every handle is a key, and only the data that tests check is remembered.
#include "known_keys.h"
#include "mock.h"
#include "strongroom_vendor.h"

// A repeated request gets the key that the first one has created, at any HSM.
void mock_generate_key(sr_writer *w, struct request *q) {
  uint64_t number = 0, handle = 0;
  sr_get_uint(&q->fields, &q->session);
  sr_get_uint(&q->fields, &number);
  number ^= mock_instance;
  for (size_t i = 0; i < MOCK_CREATIONS && mock_store->created[i] != 0; i++)
    if (mock_store->created[i] == number) handle = mock_store->created_as[i];
  if (handle == 0) {
    uint64_t made = atomic_fetch_add(&mock_store->creations, 1);
    handle = MOCK_FIRST_CREATED + made;
    mock_store->created[made % MOCK_CREATIONS] = number;
    mock_store->created_as[made % MOCK_CREATIONS] = handle;
    atomic_fetch_add(&mock_control->sequence, 1);
  }
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_uint(w, mock_control->makes_session_keys ? 1ull << 62 | (uint64_t)mock_port : handle);
}

void mock_destroy_object(sr_writer *w, struct request *q) {
  uint64_t number;
  sr_get_uint(&q->fields, &q->session);
  sr_get_uint(&q->fields, &number);
  sr_get_uint(&q->fields, &q->key);
  atomic_store(&mock_control->destroyed, q->key);
  mock_begin_reply(w, q, 0, CKR_OK);
}

static void put_attribute(sr_writer *w, uint64_t type, uint64_t key) {
  bool known = type == CKA_LABEL || type == CKA_WRAP_TEMPLATE || type == CKA_PUBLIC_KEY_INFO || type == CKA_SR_OWNED;
  sr_put_array(w, 4);
  sr_put_uint(w, type);
  sr_put_uint(w, type == CKA_VALUE ? CKR_ATTRIBUTE_SENSITIVE : known ? CKR_OK : CKR_ATTRIBUTE_TYPE_INVALID);
  if (type == CKA_LABEL) {
    sr_put_bytes(w, (const uint8_t *)"label", 5);
  } else if (type == CKA_SR_OWNED) {
    sr_put_bytes(w, &(uint8_t){key <= MOCK_OWNED}, 1);
  } else if (type == CKA_PUBLIC_KEY_INFO && key % 2 == 1) {
    uint8_t info[KNOWN_RSA_INFO];
    known_rsa_info(info);
    sr_put_bytes(w, info, sizeof info);
  } else if (type == CKA_PUBLIC_KEY_INFO) {
    sr_put_bytes(w, known_ec_info, sizeof known_ec_info);
  } else {
    sr_put_null(w);
  }
  if (type != CKA_WRAP_TEMPLATE) {
    sr_put_null(w);
    return;
  }
  sr_put_array(w, 1);  // the template prescribes one attribute
  sr_put_array(w, 3);
  sr_put_uint(w, CKA_EXTRACTABLE);
  sr_put_bytes(w, (const uint8_t *)"\1", 1);
  sr_put_null(w);
}

void mock_get_attributes(sr_writer *w, struct request *q) {
  size_t count = 0;
  uint64_t type = 0;
  sr_get_uint(&q->fields, &q->session);
  sr_get_uint(&q->fields, &q->key);
  sr_get_array(&q->fields, &count);
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_array(w, count);
  for (size_t i = 0; i < count; i++) {
    sr_get_uint(&q->fields, &type);
    put_attribute(w, type, q->key);
  }
}

// Like the HSM, it leaves out a secret value that the caller may read.
void mock_prefetch_attributes(sr_writer *w, struct request *q) {
  uint64_t handles[128], types[128];
  size_t objects = 0, count = 0;
  sr_get_uint(&q->fields, &q->session);
  sr_get_array(&q->fields, &objects);
  for (size_t i = 0; i < objects; i++) sr_get_uint(&q->fields, &handles[i]);
  size_t all = 0;
  sr_get_array(&q->fields, &all);
  for (size_t i = 0; i < all; i++) count += sr_get_uint(&q->fields, &types[count]) && types[count] != CKA_VALUE;
  mock_control->prefetched += objects;
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_array(w, objects);
  for (size_t i = 0; i < objects; i++) {
    sr_put_array(w, 2);
    sr_put_uint(w, handles[i]);
    sr_put_array(w, count);
    for (size_t k = 0; k < count; k++) put_attribute(w, types[k], handles[i]);
  }
  sr_put_uint(w, (uint64_t)mock_control->cache_milliseconds);
}

void mock_set_attributes(sr_writer *w, struct request *q) {
  mock_count_repeated(q);
  mock_begin_reply(w, q, 0, CKR_OK);
}

// Every search finds the objects 1 to MOCK_FOUND, in pages as long as the request allows.
void mock_find_objects(sr_writer *w, struct request *q) {
  uint64_t after = 0, limit = 0;
  sr_get_uint(&q->fields, &q->session);
  uint64_t last = MOCK_FOUND;
  if (memmem(q->fields.data, q->fields.size, "missing", 7) != NULL) last = 0;
  if (memmem(q->fields.data, q->fields.size, "own", 3) != NULL) last = MOCK_OWNED;
  sr_skip(&q->fields, 1);
  sr_get_uint(&q->fields, &after);
  sr_get_uint(&q->fields, &limit);
  uint64_t left = after < last ? last - after : 0, count = left < limit ? left : limit;
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_array(w, count);
  for (uint64_t i = 1; i <= count; i++) sr_put_uint(w, after + i);
  sr_put_bool(w, count < left);
}
