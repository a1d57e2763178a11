// KEYMGMT: the life of key objects (provider-keymgmt(7)). The private half of a key in the HSM is never exported: so
// OpenSSL signs with it here, and not with its own provider (evp_pkey_export_to_provider in m_sigver.c).
#include <stdlib.h>

#include "algorithms.h"
#include "key.h"

enum { PRIVATE = OSSL_KEYMGMT_SELECT_PRIVATE_KEY, PUBLIC = OSSL_KEYMGMT_SELECT_PUBLIC_KEY, PAIR = PRIVATE | PUBLIC };

static void release(void *key) { key_release(key); }

// A decoder or a store passes the address of its pointer, and sees by it that the key was taken.
static void *load(const void *reference, size_t size) {
  if (size != sizeof(struct key *)) return NULL;
  struct key **from = (struct key **)reference, *key = *from;
  *from = NULL;
  return key;
}

static int has(const void *object, int selection) {
  const struct key *key = object;
  return key != NULL && key->pkey != NULL && (selection & PAIR & ~key->parts) == 0;
}

static int match(const void *first, const void *second, int selection) {
  const struct key *a = first, *b = second;
  if (a->pkey == NULL || b->pkey == NULL) return 0;
  host.ERR_set_mark();
  int equal =
      (selection & PAIR) != 0 ? host.EVP_PKEY_eq(a->pkey, b->pkey) : host.EVP_PKEY_parameters_eq(a->pkey, b->pkey);
  host.ERR_pop_to_mark();
  return equal == 1;
}

static bool has_private_number(const OSSL_PARAM params[]) {
  return host.OSSL_PARAM_locate_const(params, OSSL_PKEY_PARAM_PRIV_KEY) != NULL ||
         host.OSSL_PARAM_locate_const(params, OSSL_PKEY_PARAM_RSA_D) != NULL ||
         host.OSSL_PARAM_locate_const(params, "seed") != NULL;
}

static bool has_public_part(const OSSL_PARAM params[]) {
  return host.OSSL_PARAM_locate_const(params, OSSL_PKEY_PARAM_PUB_KEY) != NULL ||
         host.OSSL_PARAM_locate_const(params, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY) != NULL ||
         host.OSSL_PARAM_locate_const(params, OSSL_PKEY_PARAM_RSA_N) != NULL;
}

static bool make(struct key *key, int selection, OSSL_PARAM params[]) {
  EVP_PKEY *made = NULL;
  EVP_PKEY_CTX *context = host.EVP_PKEY_CTX_new_from_name(host_library(), key->type->name, host_properties());
  bool good = context != NULL && host.EVP_PKEY_fromdata_init(context) == 1 &&
              host.EVP_PKEY_fromdata(context, &made, selection, params) == 1;
  host.EVP_PKEY_CTX_free(context);
  if (!good) return false;
  host.EVP_PKEY_free(key->pkey);
  key->pkey = made;
  if (has_private_number(params)) key->parts |= PAIR;  // OpenSSL computes a public half that is missing
  if (has_public_part(params)) key->parts |= PUBLIC;
  return true;
}

// A peer's EC key comes in two steps: its curve, then its point.
static int import(void *object, int selection, const OSSL_PARAM params[]) {
  struct key *key = object;
  if (key->handle != 0) return 0;
  if (key->pkey == NULL) return make(key, selection, (OSSL_PARAM *)params);
  OSSL_PARAM *known = NULL, *all = NULL;
  bool good = host.EVP_PKEY_todata(key->pkey, OSSL_KEYMGMT_SELECT_ALL_PARAMETERS, &known) == 1 &&
              (all = host.OSSL_PARAM_merge(known, params)) != NULL &&
              make(key, selection | OSSL_KEYMGMT_SELECT_ALL_PARAMETERS, all);
  if (all != NULL) host_free(all);  // the values are still those of the two lists
  host.OSSL_PARAM_free(known);
  return good;
}

static int export(void *object, int selection, OSSL_CALLBACK *callback, void *argument) {
  const struct key *key = object;
  if (key->pkey == NULL || (key->handle != 0 && (selection & PRIVATE) != 0)) return 0;
  return host.EVP_PKEY_export(key->pkey, selection, callback, argument);
}

static int get_params(void *object, OSSL_PARAM params[]) {
  const struct key *key = object;
  return key->pkey == NULL || host.EVP_PKEY_get_params(key->pkey, params) == 1;
}

static int set_params(void *object, const OSSL_PARAM params[]) {
  struct key *key = object;
  // For a key of the HSM, a program can choose how the public half is encoded, but can't replace a half.
  if (key->pkey == NULL || (key->handle != 0 && (has_public_part(params) || has_private_number(params)))) return 0;
  if (host.EVP_PKEY_set_params(key->pkey, (OSSL_PARAM *)params) != 1) return 0;
  if (has_public_part(params)) key->parts |= PUBLIC;
  return 1;
}

static int validate(const void *object, int selection, int check_type) {
  (void)check_type;
  const struct key *key = object;
  if (!has(key, selection)) return 0;
  EVP_PKEY_CTX *context = host.EVP_PKEY_CTX_new_from_pkey(host_library(), key->pkey, host_properties());
  int good = context != NULL;
  if (good && key->type->family == FAMILY_EC && (selection & OSSL_KEYMGMT_SELECT_DOMAIN_PARAMETERS) != 0)
    good = host.EVP_PKEY_param_check(context) == 1;
  if (good && (selection & PUBLIC) != 0) good = host.EVP_PKEY_public_check(context) == 1;
  if (good && key->handle == 0 && (selection & PRIVATE) != 0)
    good = (selection & PUBLIC) != 0 ? host.EVP_PKEY_pairwise_check(context) == 1
                                     : host.EVP_PKEY_private_check(context) == 1;
  host.EVP_PKEY_CTX_free(context);
  return good;
}

static EVP_PKEY *copy_parameters(const EVP_PKEY *from) {
  EVP_PKEY *made = host.EVP_PKEY_new();
  if (made != NULL && host.EVP_PKEY_copy_parameters(made, from) == 1) return made;
  host.EVP_PKEY_free(made);
  return NULL;
}

static EVP_PKEY *copy_public_half(const EVP_PKEY *from) {
  unsigned char *info = NULL;
  int size = host.i2d_PUBKEY(from, &info);
  const unsigned char *read = info;
  EVP_PKEY *made = size > 0 ? host.d2i_PUBKEY_ex(NULL, &read, size, host_library(), host_properties()) : NULL;
  host_free(info);
  return made;
}

static void *duplicate(const void *object, int selection) {
  const struct key *key = object;
  struct key *copy = key_new(key->type);
  if (copy == NULL || key->pkey == NULL) return copy;
  copy->parts = key->parts & selection;
  copy->pkey = copy->parts == 0            ? copy_parameters(key->pkey)
               : copy->parts == key->parts ? host.EVP_PKEY_dup(key->pkey)
                                           : copy_public_half(key->pkey);
  if ((copy->parts & PRIVATE) != 0) copy->handle = key->handle;
  if (copy->pkey != NULL) return copy;
  key_release(copy);
  return NULL;
}

struct generation {
  const struct key_type *type;
  int selection;
  EVP_PKEY_CTX *context;
};

static bool begin(struct generation *g) {
  return g->context != NULL && ((g->selection & PAIR) != 0 ? host.EVP_PKEY_keygen_init(g->context)
                                                           : host.EVP_PKEY_paramgen_init(g->context)) == 1;
}

static void gen_cleanup(void *argument) {
  struct generation *g = argument;
  if (g != NULL) host.EVP_PKEY_CTX_free(g->context);
  free(g);
}

static int gen_set_params(void *argument, const OSSL_PARAM params[]) {
  const struct generation *g = argument;
  return params == NULL || host.EVP_PKEY_CTX_set_params(g->context, (OSSL_PARAM *)params) == 1;
}

static void *gen_init(const struct key_type *type, int selection, const OSSL_PARAM params[]) {
  struct generation *g = calloc(1, sizeof *g);
  if (g == NULL) return NULL;
  *g = (struct generation){type, selection,
                           host.EVP_PKEY_CTX_new_from_name(host_library(), type->name, host_properties())};
  if (begin(g) && gen_set_params(g, params)) return g;
  gen_cleanup(g);
  return NULL;
}

static int gen_set_template(void *argument, void *template) {
  struct generation *g = argument;
  const struct key *key = template;
  if (key->pkey == NULL) return 0;
  host.EVP_PKEY_CTX_free(g->context);
  g->context = host.EVP_PKEY_CTX_new_from_pkey(host_library(), key->pkey, host_properties());
  return begin(g);
}

static void *gen(void *argument, OSSL_CALLBACK *progress, void *progress_argument) {
  (void)progress, (void)progress_argument;
  const struct generation *g = argument;
  struct key *key = key_new(g->type);
  if (key != NULL && host.EVP_PKEY_generate(g->context, &key->pkey) == 1) {
    key->parts = g->selection & PAIR;
    return key;
  }
  key_release(key);
  return NULL;
}

// Lists of parameters are the default provider's. OpenSSL keeps them for as long as it exists.
static const OSSL_PARAM *list(const struct key_type *type, const OSSL_PARAM *(*get)(const EVP_KEYMGMT *)) {
  EVP_KEYMGMT *usual = host.EVP_KEYMGMT_fetch(host_library(), type->name, host_properties());
  const OSSL_PARAM *found = usual != NULL ? get(usual) : NULL;
  host.EVP_KEYMGMT_free(usual);
  return found;
}

static const OSSL_PARAM *data_types(const struct key_type *type, int selection) {
  EVP_PKEY_CTX *context = host.EVP_PKEY_CTX_new_from_name(host_library(), type->name, host_properties());
  const OSSL_PARAM *found = context != NULL ? host.EVP_PKEY_fromdata_settable(context, selection) : NULL;
  host.EVP_PKEY_CTX_free(context);
  return found;
}

// OpenSSL calls these without saying for which type of key.
#define OF_TYPE(n)                                                                                     \
  static void *new_##n(void *context) { return (void)context, key_new(&key_types[n]); }                \
  static void *gen_init_##n(void *context, int selection, const OSSL_PARAM params[]) {                 \
    return (void)context, gen_init(&key_types[n], selection, params);                                  \
  }                                                                                                    \
  static const OSSL_PARAM *gen_settable_##n(void *generation, void *context) {                         \
    return (void)generation, (void)context, list(&key_types[n], host.EVP_KEYMGMT_gen_settable_params); \
  }                                                                                                    \
  static const OSSL_PARAM *gettable_##n(void *context) {                                               \
    return (void)context, list(&key_types[n], host.EVP_KEYMGMT_gettable_params);                       \
  }                                                                                                    \
  static const OSSL_PARAM *settable_##n(void *context) {                                               \
    return (void)context, list(&key_types[n], host.EVP_KEYMGMT_settable_params);                       \
  }                                                                                                    \
  static const OSSL_PARAM *data_types_##n(int selection) { return data_types(&key_types[n], selection); }

#define FUNCTIONS(n, operation_name)                                                                                 \
  {                                                                                                                  \
    {OSSL_FUNC_KEYMGMT_NEW, FUNCTION(new_##n)}, {OSSL_FUNC_KEYMGMT_FREE, FUNCTION(release)},                         \
        {OSSL_FUNC_KEYMGMT_LOAD, FUNCTION(load)}, {OSSL_FUNC_KEYMGMT_HAS, FUNCTION(has)},                            \
        {OSSL_FUNC_KEYMGMT_MATCH, FUNCTION(match)}, {OSSL_FUNC_KEYMGMT_VALIDATE, FUNCTION(validate)},                \
        {OSSL_FUNC_KEYMGMT_DUP, FUNCTION(duplicate)}, {OSSL_FUNC_KEYMGMT_IMPORT, FUNCTION(import)},                  \
        {OSSL_FUNC_KEYMGMT_IMPORT_TYPES, FUNCTION(data_types_##n)}, {OSSL_FUNC_KEYMGMT_EXPORT, FUNCTION(export)},    \
        {OSSL_FUNC_KEYMGMT_EXPORT_TYPES, FUNCTION(data_types_##n)},                                                  \
        {OSSL_FUNC_KEYMGMT_GET_PARAMS, FUNCTION(get_params)},                                                        \
        {OSSL_FUNC_KEYMGMT_GETTABLE_PARAMS, FUNCTION(gettable_##n)},                                                 \
        {OSSL_FUNC_KEYMGMT_SET_PARAMS, FUNCTION(set_params)},                                                        \
        {OSSL_FUNC_KEYMGMT_SETTABLE_PARAMS, FUNCTION(settable_##n)},                                                 \
        {OSSL_FUNC_KEYMGMT_GEN_INIT, FUNCTION(gen_init_##n)},                                                        \
        {OSSL_FUNC_KEYMGMT_GEN_SET_TEMPLATE, FUNCTION(gen_set_template)},                                            \
        {OSSL_FUNC_KEYMGMT_GEN_SET_PARAMS, FUNCTION(gen_set_params)},                                                \
        {OSSL_FUNC_KEYMGMT_GEN_SETTABLE_PARAMS, FUNCTION(gen_settable_##n)}, {OSSL_FUNC_KEYMGMT_GEN, FUNCTION(gen)}, \
        {OSSL_FUNC_KEYMGMT_GEN_CLEANUP, FUNCTION(gen_cleanup)},                                                      \
        {OSSL_FUNC_KEYMGMT_QUERY_OPERATION_NAME, FUNCTION(operation_name)}, {                                        \
      0, NULL                                                                                                        \
    }                                                                                                                \
  }

// Algorithms have the names of their keys (NULL), except those of EC.
static const char *ec_name(int operation) {
  return operation == OSSL_OP_KEYEXCH ? "ECDH" : operation == OSSL_OP_SIGNATURE ? "ECDSA" : NULL;
}
static const char *usual_name(int operation) { return (void)operation, NULL; }

OF_TYPE(0)
OF_TYPE(1)
OF_TYPE(2)
OF_TYPE(3)
OF_TYPE(4)
OF_TYPE(5)

const OSSL_DISPATCH keymgmt_functions[KEY_TYPES][KEYMGMT_FUNCTIONS] = {
    FUNCTIONS(0, usual_name), FUNCTIONS(1, ec_name),    FUNCTIONS(2, usual_name),
    FUNCTIONS(3, usual_name), FUNCTIONS(4, usual_name), FUNCTIONS(5, usual_name),
};
