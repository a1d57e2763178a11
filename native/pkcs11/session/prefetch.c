#include "session/prefetch.h"

#include <stdlib.h>
#include <string.h>

#include "base/system.h"
#include "cluster/exchange.h"
#include "session/attributes.h"

enum { FIRST_BATCH = 16, MAX_BATCH = 128, MAX_AGE = 500 };  // objects, objects, milliseconds

// What pkcs11-tool, p11tool, NSS, libp11 and Java read of each object.
static const uint64_t usual_types[] = {CKA_CLASS,
                                       CKA_TOKEN,
                                       CKA_PRIVATE,
                                       CKA_LABEL,
                                       CKA_UNIQUE_ID,
                                       CKA_APPLICATION,
                                       CKA_VALUE,
                                       CKA_OBJECT_ID,
                                       CKA_CERTIFICATE_TYPE,
                                       CKA_ISSUER,
                                       CKA_SERIAL_NUMBER,
                                       CKA_TRUSTED,
                                       CKA_KEY_TYPE,
                                       CKA_SUBJECT,
                                       CKA_ID,
                                       CKA_SENSITIVE,
                                       CKA_ENCRYPT,
                                       CKA_DECRYPT,
                                       CKA_WRAP,
                                       CKA_UNWRAP,
                                       CKA_SIGN,
                                       CKA_SIGN_RECOVER,
                                       CKA_VERIFY,
                                       CKA_VERIFY_RECOVER,
                                       CKA_DERIVE,
                                       CKA_MODULUS,
                                       CKA_MODULUS_BITS,
                                       CKA_PUBLIC_EXPONENT,
                                       CKA_VALUE_LEN,
                                       CKA_EXTRACTABLE,
                                       CKA_LOCAL,
                                       CKA_NEVER_EXTRACTABLE,
                                       CKA_ALWAYS_SENSITIVE,
                                       CKA_MODIFIABLE,
                                       CKA_EC_PARAMS,
                                       CKA_EC_POINT,
                                       CKA_ALWAYS_AUTHENTICATE,
                                       CKA_ALLOWED_MECHANISMS};
enum { USUAL_TYPES = sizeof usual_types / sizeof *usual_types };

struct sr_fetched {
  struct sr_call call;  // owns the memory of the reply
  sr_prefetch_attributes_reply reply;
  uint64_t until, login_count, change_count;
  uint64_t last_read;  // the object
  unsigned reads;      // how often the program went on to another object
};

static void drop_fetched(struct sr_prefetch *p) {
  if (p->fetched != NULL) sr_call_end(&p->fetched->call);
  free(p->fetched);
  p->fetched = NULL;
}

void sr_prefetch_end(struct sr_prefetch *p) {
  drop_fetched(p);
  free(p->found);
  for (size_t i = 0; i < SR_HELD_BLOCKS; i++) free(p->held_blocks[i]);
  *p = (struct sr_prefetch){0};
}

void sr_prefetch_found(struct sr_prefetch *p, const uint64_t *handles, size_t count, bool is_first) {
  if (is_first) {
    drop_fetched(p);
    p->found_count = 0;
    p->batch = FIRST_BATCH;
  }
  uint64_t *found = realloc(p->found, (p->found_count + count + 1) * sizeof *found);
  if (found == NULL) return;
  memcpy(found + p->found_count, handles, count * sizeof *found);
  p->found = found;
  p->found_count += count;
}

static int compare_handles(const void *a, const void *b) {
  uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
  return x < y ? -1 : x > y;
}

static bool contains(const uint64_t *numbers, size_t count, uint64_t number) {
  for (size_t i = 0; i < count; i++)
    if (numbers[i] == number) return true;
  return false;
}

// Returns whether the template has a type that earlier requests did not name.
static bool learn_types(struct sr_prefetch *p, const CK_ATTRIBUTE *template, CK_ULONG count) {
  unsigned before = p->rare_count;
  for (CK_ULONG i = 0; i < count && p->rare_count < SR_RARE_TYPES; i++) {
    uint64_t type = template[i].type;
    if (!contains(usual_types, USUAL_TYPES, type) && !contains(p->rare_types, p->rare_count, type))
      p->rare_types[p->rare_count++] = type;
  }
  return p->rare_count > before;
}

static const sr_found_key *find_object(struct sr_fetched *f, uint64_t object) {
  for (size_t i = 0; f != NULL && i < f->reply.objects.count; i++) {
    if (f->reply.objects.items[i].handle != object) continue;
    f->reads += f->last_read != object;
    f->last_read = object;
    return &f->reply.objects.items[i];
  }
  return NULL;
}

static bool is_valid(const struct sr_fetched *f, const struct sr_cluster *cluster) {
  return f != NULL && sr_now_with_sleep() < f->until && f->login_count == cluster->login_count &&
         f->change_count == cluster->change_count;
}

// A request names at most four times as many objects as the program has read of the previous one. So a program that
// reads found objects in another order causes little extra work.
static CK_RV fetch(struct sr_prefetch *p, struct sr_caller *caller, uint64_t object, bool keeps_batch) {
  if (p->fetched != NULL && !keeps_batch)
    p->batch = p->fetched->reads < MAX_BATCH / 4 ? 4 * p->fetched->reads : MAX_BATCH;
  drop_fetched(p);
  struct sr_fetched *f = p->fetched = malloc(sizeof *f);
  if (f == NULL) return CKR_OK;
  uint64_t types[USUAL_TYPES + SR_RARE_TYPES];
  memcpy(types, usual_types, sizeof usual_types);
  memcpy(types + USUAL_TYPES, p->rare_types, p->rare_count * sizeof *types);
  sr_prefetch_attributes_request request = {
      .session = caller->session, .handles = {&object, 1, true}, .types = {types, USUAL_TYPES + p->rare_count, true}};
  const uint64_t *first =
      p->found != NULL ? bsearch(&object, p->found, p->found_count, sizeof object, compare_handles) : NULL;
  if (first != NULL && p->batch > 0) {
    size_t left = p->found_count - (size_t)(first - p->found);
    request.handles.items = first;
    request.handles.count = left < p->batch ? left : p->batch;
  }
  f->until = sr_now_with_sleep();
  f->login_count = caller->cluster->login_count;
  f->change_count = caller->cluster->change_count;
  f->last_read = f->reads = 0;
  CK_RV rv = sr_exchange_prefetch_attributes(caller, &f->call, &request, &f->reply);
  if (rv == CKR_OK) f->until += f->reply.valid_for < MAX_AGE ? f->reply.valid_for : MAX_AGE;
  else drop_fetched(p);
  return rv == CKR_DEVICE_ERROR ? rv : CKR_OK;
}

static bool has_all(const sr_found_key *cached, const CK_ATTRIBUTE *template, CK_ULONG count,
                    sr_attribute_result *results) {
  for (CK_ULONG i = 0; cached != NULL && i < count; i++) {
    size_t at = 0;
    while (at < cached->attributes.count && cached->attributes.items[at].type != template[i].type) at++;
    if (at == cached->attributes.count) return false;
    results[i] = cached->attributes.items[at];
  }
  return cached != NULL;
}

static CK_RV read_directly(struct sr_caller *caller, uint64_t object, CK_ATTRIBUTE *template, CK_ULONG count) {
  uint64_t types[SR_MAX_ATTRIBUTES];
  for (CK_ULONG i = 0; i < count; i++) types[i] = template[i].type;
  struct sr_call call;
  sr_get_attributes_request request = {.session = caller->session, .handle = object, .types = {types, count, true}};
  sr_get_attributes_reply reply;
  CK_RV rv = sr_exchange_get_attributes(caller, &call, &request, &reply);
  if (rv == CKR_OK) rv = sr_template_fill(template, count, reply.results.items, reply.results.count);
  sr_call_end(&call);
  return rv;
}

// pkcs11-tool 0.23 (Debian 12) reads a freed block when it exports an EC public key. With P-256, the block stays intact
// if glibc's cache for blocks of an EVP_PKEY's size has room. A TLS handshake can fill that cache, so this empties it.
static void protect_old_opensc(struct sr_prefetch *p, const CK_ATTRIBUTE *template, CK_ULONG count) {
  enum { EVP_PKEY_SIZE = 152 };
  if (count != 1 || template->type != CKA_EC_POINT || template->pValue == NULL || p->held_blocks[0] != NULL) return;
  for (size_t i = 0; i < SR_HELD_BLOCKS; i++) p->held_blocks[i] = malloc(EVP_PKEY_SIZE);
}

// The HSM leaves out what it would refuse or must log. The direct request then gets the right answer.
CK_RV sr_prefetch_read(struct sr_prefetch *p, struct sr_caller *caller, uint64_t object, CK_ATTRIBUTE *template,
                       CK_ULONG count) {
  if (sr_is_session_object(object)) return read_directly(caller, object, template, count);
  bool has_new_type = learn_types(p, template, count);
  if (has_new_type || !is_valid(p->fetched, caller->cluster) || find_object(p->fetched, object) == NULL) {
    CK_RV rv = fetch(p, caller, object, has_new_type);
    if (rv != CKR_OK) return rv;
  }
  protect_old_opensc(p, template, count);
  sr_attribute_result results[SR_MAX_ATTRIBUTES];
  return has_all(find_object(p->fetched, object), template, count, results)
             ? sr_template_fill(template, count, results, count)
             : read_directly(caller, object, template, count);
}
