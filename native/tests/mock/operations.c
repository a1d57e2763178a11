// The mock's cryptography. A signature is SHA-256 of the data, twice. Encryption is XOR with a constant, padded to 16
// bytes if the mechanism pads; AES-GCM also XORs the IV. Equal data gives equal results in one or several parts, which
// is all that the tests need. The rules for choosing the IV are those of the real HSM: both pass tests/generated_iv.h.
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <string.h>

#include "known_keys.h"
#include "mock.h"

enum { OPERATIONS = 64, MASK = 0x5A, IV = 12, TAG = 16 };

// An active multi-part operation of a session.
struct operation {
  uint64_t session, use;
  EVP_MD_CTX *digest;
  uint8_t held[16];  // encrypted bytes of an incomplete block
  size_t held_size;
  bool gcm;
  uint8_t iv[IV];
  size_t position;  // in the data
  bool used;
};
static struct operation operations[OPERATIONS];  // guarded by the lock in connections.c

// Returns the size of the complete blocks. `last` pads and returns the rest.
static size_t encrypt(struct operation *o, const uint8_t *in, size_t size, bool last, uint8_t *out) {
  size_t n = 0;
  for (size_t i = 0; i < size; i++) {
    o->held[o->held_size++] = in[i] ^ MASK;
    if (o->held_size == 16) memcpy(out + n, o->held, 16), n += 16, o->held_size = 0;
  }
  if (last) {
    uint8_t pad = (uint8_t)(16 - o->held_size);
    while (o->held_size < 16) o->held[o->held_size++] = pad ^ MASK;
    memcpy(out + n, o->held, 16);
    n += 16;
  }
  return n;
}

static void mask(const sr_bytes *in, uint8_t *out) {
  for (size_t i = 0; i < in->size; i++) out[i] = in->data[i] ^ MASK;
}

static bool generates_iv(const struct request *q) {
  static const uint8_t zeros[IV];
  if (q->mechanism != CKM_AES_GCM || q->use != SR_USE_ENCRYPT) return false;
  if (q->names_generator) return q->generator != CKG_NO_GENERATE;
  return q->iv.size == IV && memcmp(q->iv.data, zeros, IV) == 0;
}

static void choose_iv(const struct request *q, struct operation *o) {
  o->gcm = q->mechanism == CKM_AES_GCM;
  if (generates_iv(q)) RAND_bytes(o->iv, IV);
  else if (q->iv.present) memcpy(o->iv, q->iv.data, q->iv.size < IV ? q->iv.size : IV);
}

static void put_iv(sr_writer *w, const struct request *q, const struct operation *o) {
  if (generates_iv(q)) sr_put_bytes(w, o->iv, IV);
  else sr_put_null(w);
}

static void encrypt_gcm(struct operation *o, const sr_bytes *in, uint8_t *out) {
  for (size_t i = 0; i < in->size; i++) out[i] = in->data[i] ^ MASK ^ o->iv[o->position++ % IV];
}

// Executes an operation whose data is in one request.
static void perform(sr_writer *w, struct request *q) {
  uint8_t signature[64], *text = NULL;
  struct operation whole = {0};
  sr_bytes result = {signature, sizeof signature, true};
  EVP_Digest(q->data.data, q->data.size, signature, NULL, EVP_sha256(), NULL);
  memcpy(signature + 32, signature, 32);
  if (q->use == SR_USE_DIGEST) {
    result.size = 32;
  } else if (q->use == SR_USE_VERIFY) {
    if (q->signature.size != sizeof signature || memcmp(q->signature.data, signature, sizeof signature) != 0) {
      mock_refuse(w, q, CKR_SIGNATURE_INVALID, "the signature is not right");
      return;
    }
    result.size = 0;
  } else if (q->use == SR_USE_ENCRYPT && q->mechanism == CKM_AES_CBC_PAD) {
    result.data = text = malloc(q->data.size + 16);
    result.size = encrypt(&whole, q->data.data, q->data.size, true, text);
  } else if (q->use == SR_USE_DECRYPT && q->mechanism == CKM_AES_CBC_PAD) {
    if (q->data.size % 16 != 0 || q->data.size == 0) {
      mock_refuse(w, q, CKR_ENCRYPTED_DATA_LEN_RANGE, "not a multiple of the block");
      return;
    }
    result.data = text = malloc(q->data.size);
    mask(&q->data, text);
    result.size = q->data.size - text[q->data.size - 1];
  } else if (q->use == SR_USE_DECRYPT && q->mechanism == CKM_RSA_PKCS && q->data.size > 0 && q->data.data[0] == 1) {
    mock_refuse(w, q, CKR_ENCRYPTED_DATA_INVALID, "wrong padding");
    return;
  } else if (q->use == SR_USE_ENCRYPT) {
    result.data = text = malloc(q->data.size + TAG);
    choose_iv(q, &whole);
    encrypt_gcm(&whole, &q->data, text);
    memset(text + q->data.size, 0xEE, TAG);
    result.size = q->data.size + TAG;
  }
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_bytes(w, result.data, result.size);
  put_iv(w, q, &whole);
  free(text);
}

// Returns whether the key may be used in this way, and what the library needs to know about the operation.
static void prepare(sr_writer *w, struct request *q) {
  if (q->key == MOCK_MISSING_KEY) {
    mock_refuse(w, q, CKR_KEY_HANDLE_INVALID, "there is no such key");
    return;
  }
  bool cbc = q->mechanism == CKM_AES_CBC_PAD, encrypts = q->use == SR_USE_ENCRYPT;
  mock_begin_reply(w, q, 8, CKR_OK);
  sr_put_uint(w, q->use == SR_USE_DIGEST ? 32 : q->use == SR_USE_SIGN ? 64 : 0);  // the result has this fixed size; or
  sr_put_uint(w, encrypts ? (cbc ? 1 : 16) : 0);  // it is longer than the data by so much,
  sr_put_uint(w, cbc && encrypts ? 16 : 1);       // rounded up to a block of this size
  sr_put_uint(w, 0);                              // no limit on the length of the data
  sr_put_bool(w, q->mechanism != CKM_ECDSA);      // supports multi-part operations
  sr_put_bool(w, q->key != MOCK_UNCACHED_KEY);    // the library may cache this reply
  sr_put_uint(w, 1);                              // the key's version
  sr_put_bool(w, false);
}

static struct operation *find_operation(const struct request *q) {
  for (size_t i = 0; i < OPERATIONS; i++)
    if (operations[i].used && operations[i].session == q->session && operations[i].use == q->use) return &operations[i];
  return NULL;
}

static void end_operation(struct operation *o) {
  EVP_MD_CTX_free(o->digest);
  memset(o, 0, sizeof *o);
}

static void begin(sr_writer *w, struct request *q) {
  struct operation *o = find_operation(q);
  if (o != NULL) {
    mock_refuse(w, q, CKR_OPERATION_ACTIVE, "an operation is open");
    return;
  }
  for (size_t i = 0; i < OPERATIONS && o == NULL; i++)
    if (!operations[i].used) o = &operations[i];
  if (o == NULL) abort();  // a test must not leave so many operations open
  *o = (struct operation){.session = q->session, .use = q->use, .used = true, .digest = EVP_MD_CTX_new()};
  EVP_DigestInit_ex(o->digest, EVP_sha256(), NULL);
  choose_iv(q, o);
  mock_begin_reply(w, q, 1, CKR_OK);
  put_iv(w, q, o);
}

// Session keys exist only in the HSM whose port is in their handle.
static bool is_of_another_hsm(uint64_t key) { return key >> 62 & 1 && (key & 0xFFFF) != (uint64_t)mock_port; }

static void read_mechanism(struct request *q) {
  size_t fields;
  sr_get_array(&q->fields, &fields);
  sr_get_uint(&q->fields, &q->mechanism);
  sr_skip(&q->fields, 1);
  if (!sr_get_null(&q->fields)) sr_get_bytes(&q->fields, &q->iv, 65536);
  for (int i = 0; i < 2; i++) sr_skip(&q->fields, 1);
  q->names_generator = !sr_get_null(&q->fields);
  if (q->names_generator) sr_get_uint(&q->fields, &q->generator);
  for (int i = 0; i < 3; i++) sr_skip(&q->fields, 1);
}

void mock_start_operation(sr_writer *w, struct request *q) {
  sr_get_uint(&q->fields, &q->session);
  sr_get_uint(&q->fields, &q->use);
  read_mechanism(q);
  sr_get_uint(&q->fields, &q->key);
  if (atomic_load(&mock_control->forgets_keys) && q->key != 0 && q->key == atomic_load(&mock_control->destroyed)) {
    mock_refuse(w, q, CKR_KEY_HANDLE_INVALID, "the key was destroyed");
  } else if (is_of_another_hsm(q->key)) {
    mock_refuse(w, q, CKR_KEY_HANDLE_INVALID, "there is no such session key here");
  } else if (q->function == SR_FUNCTION_PREPARE) {
    prepare(w, q);
  } else if (q->function == SR_FUNCTION_BEGIN) {
    begin(w, q);
  } else if (find_operation(q) != NULL) {
    mock_refuse(w, q, CKR_OPERATION_ACTIVE, "an operation is open");
  } else if (q->key == KEY_WITH_ENDING_LOGIN && atomic_fetch_xor(&mock_control->login_has_ended, 1) == 0) {
    mock_refuse(w, q, CKR_USER_NOT_LOGGED_IN, "the login has ended");
  } else {
    sr_get_bytes(&q->fields, &q->data, MOCK_DATA_LIMIT);
    if (!sr_get_null(&q->fields)) sr_get_bytes(&q->fields, &q->signature, 65536);
    perform(w, q);
  }
}

static void update(sr_writer *w, struct request *q, struct operation *o) {
  sr_get_bytes(&q->fields, &q->data, MOCK_DATA_LIMIT);
  uint8_t *out = malloc(q->data.size + 16);
  size_t size = 0;
  EVP_DigestUpdate(o->digest, q->data.data, q->data.size);
  if (o->gcm && q->use == SR_USE_ENCRYPT) encrypt_gcm(o, &q->data, out), size = q->data.size;
  else if (q->use == SR_USE_ENCRYPT) size = encrypt(o, q->data.data, q->data.size, false, out);
  mock_begin_reply(w, q, 1, CKR_OK);
  sr_put_bytes(w, out, size);
  free(out);
}

static void finish(sr_writer *w, struct request *q, struct operation *o) {
  uint8_t out[64];
  size_t size = q->use == SR_USE_DIGEST ? 32 : 64;
  EVP_DigestFinal_ex(o->digest, out, NULL);
  memcpy(out + 32, out, 32);
  if (o->gcm && q->use == SR_USE_ENCRYPT) memset(out, 0xEE, size = TAG);
  else if (q->use == SR_USE_ENCRYPT) size = encrypt(o, NULL, 0, true, out);
  end_operation(o);
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_bytes(w, out, size);
  sr_put_bool(w, false);
}

void mock_continue_operation(sr_writer *w, struct request *q) {
  sr_get_uint(&q->fields, &q->session);
  sr_get_uint(&q->fields, &q->use);
  struct operation *o = find_operation(q);
  if (q->function == SR_FUNCTION_CANCEL) {
    if (o != NULL) end_operation(o);
    mock_begin_reply(w, q, 0, CKR_OK);
  } else if (o == NULL) {
    mock_refuse(w, q, CKR_OPERATION_NOT_INITIALIZED, "no operation is open");
  } else if (q->function == SR_FUNCTION_UPDATE) {
    update(w, q, o);
  } else {
    finish(w, q, o);
  }
}
