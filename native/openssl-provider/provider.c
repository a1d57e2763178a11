// The OpenSSL provider `cloudhsm`, as CloudHSM's: programs that use OpenSSL 3.0 or later use private keys of the HSM
// that key files or PKCS#11 URIs name, logged in with $CLOUDHSM_PIN or pin-source. Everything else stays OpenSSL's own.
#include <stdio.h>
#include <string.h>

#include "algorithms.h"
#include "command.h"
#include "errors.h"
#include "fips.h"
#include "hsm.h"

enum { FIRST_WITH_ML_DSA = 0x30500000, FIRST_WITH_FREE_GROUPS = 0x30500000 };  // OpenSSL_version_num()

#define OURS "provider=cloudhsm"
#define KEYMGMT(n, name) \
  { name, OURS, keymgmt_functions[n], "key of the HSM" }
#define DECODER(n, name) \
  { name, OURS ",input=der,structure=" REFERENCE, decoder_to_key[n], "reference to a key" }
#define END \
  { NULL, NULL, NULL, NULL }

// ML-DSA comes last, so that the lists for an older OpenSSL end before it.
static const OSSL_ALGORITHM keymgmt[] = {KEYMGMT(0, "RSA"),
                                         KEYMGMT(1, "EC"),
                                         KEYMGMT(2, "ED25519"),
                                         KEYMGMT(3, "ML-DSA-44"),
                                         KEYMGMT(4, "ML-DSA-65"),
                                         KEYMGMT(5, "ML-DSA-87"),
                                         END};
static const OSSL_ALGORITHM old_keymgmt[] = {KEYMGMT(0, "RSA"), KEYMGMT(1, "EC"), KEYMGMT(2, "ED25519"), END};

#define SIGNATURE(name, of) \
  { name, OURS, signature_functions_of_##of, "signature in the HSM" }
static const OSSL_ALGORITHM signature[] = {SIGNATURE("RSA", hash),
                                           SIGNATURE("ECDSA", hash),
                                           SIGNATURE("ED25519", message),
                                           SIGNATURE("ML-DSA-44", message),
                                           SIGNATURE("ML-DSA-65", message),
                                           SIGNATURE("ML-DSA-87", message),
                                           END};
static const OSSL_ALGORITHM old_signature[] = {SIGNATURE("RSA", hash), SIGNATURE("ECDSA", hash),
                                               SIGNATURE("ED25519", message), END};

static const OSSL_ALGORITHM exchange[] = {{"ECDH", OURS, exchange_functions, "key agreement in the HSM"}, END};
static const OSSL_ALGORITHM cipher[] = {{"RSA", OURS, cipher_functions, "decryption in the HSM"}, END};
static const OSSL_ALGORITHM store[] = {{"pkcs11", OURS, store_functions, "keys by PKCS#11 URI"}, END};

#define FROM_PEM \
  { REFERENCE, OURS ",input=pem", decoder_from_pem, "key file with a reference" }
#define FROM_DER(structure) \
  { "DER", OURS ",input=der,structure=" structure, decoder_from_der, "key with a reference" }
#define TO_DER \
  { "DER", OURS ",input=" REFERENCE ",structure=" REFERENCE, decoder_to_der, "reference to a key" }
#define FROM_FILE FROM_PEM, FROM_DER("type-specific"), FROM_DER("PrivateKeyInfo"), TO_DER
static const OSSL_ALGORITHM decoder[] = {FROM_FILE,
                                         DECODER(0, "RSA"),
                                         DECODER(1, "EC"),
                                         DECODER(2, "ED25519"),
                                         DECODER(3, "ML-DSA-44"),
                                         DECODER(4, "ML-DSA-65"),
                                         DECODER(5, "ML-DSA-87"),
                                         END};
static const OSSL_ALGORITHM old_decoder[] = {FROM_FILE, DECODER(0, "RSA"), DECODER(1, "EC"), DECODER(2, "ED25519"),
                                             END};

#define ENCODER(name) \
  { name, OURS ",output=text", encoder_to_text, "key of the HSM as text" }
#define PUBLIC_KEY(name, form) \
  { name, OURS ",output=" #form ",structure=SubjectPublicKeyInfo", encoder_to_##form, "public key" }
#define OLD_ENCODERS                                                                                   \
  PUBLIC_KEY("RSA", der), PUBLIC_KEY("EC", der), PUBLIC_KEY("EC", pem), ENCODER("RSA"), ENCODER("EC"), \
      ENCODER("ED25519")
static const OSSL_ALGORITHM encoder[] = {OLD_ENCODERS, ENCODER("ML-DSA-44"), ENCODER("ML-DSA-65"), ENCODER("ML-DSA-87"),
                                         END};
static const OSSL_ALGORITHM old_encoder[] = {OLD_ENCODERS, END};
_Static_assert(sizeof encoder / sizeof *encoder <= MAX_ALGORITHMS + 1, "fips_mark would cut the list");
_Static_assert(sizeof decoder / sizeof *decoder <= MAX_ALGORITHMS + 1, "fips_mark would cut the list");

static const OSSL_ALGORITHM *algorithms_of(int operation) {
  bool has_ml_dsa = host.OpenSSL_version_num() >= FIRST_WITH_ML_DSA;
  switch (operation) {
    case OSSL_OP_KEYMGMT:
      return has_ml_dsa ? keymgmt : old_keymgmt;
    case OSSL_OP_SIGNATURE:
      return has_ml_dsa ? signature : old_signature;
    case OSSL_OP_DECODER:
      return has_ml_dsa ? decoder : old_decoder;
    case OSSL_OP_ENCODER:
      return has_ml_dsa ? encoder : old_encoder;
    case OSSL_OP_KEYEXCH:
      return exchange;
    case OSSL_OP_ASYM_CIPHER:
      return cipher;
    case OSSL_OP_STORE:
      return store;
    default:
      return NULL;
  }
}

static const OSSL_ALGORITHM *query(void *context, int operation, int *changes) {
  (void)context;
  *changes = 0;
  return fips_mark(operation, algorithms_of(operation));
}

static const OSSL_PARAM *gettable(void *context) {
  static const OSSL_PARAM types[] = {{OSSL_PROV_PARAM_NAME, OSSL_PARAM_UTF8_PTR, NULL, 0, 0},
                                     {OSSL_PROV_PARAM_VERSION, OSSL_PARAM_UTF8_PTR, NULL, 0, 0},
                                     {OSSL_PROV_PARAM_BUILDINFO, OSSL_PARAM_UTF8_PTR, NULL, 0, 0},
                                     {OSSL_PROV_PARAM_STATUS, OSSL_PARAM_INTEGER, NULL, 0, 0},
                                     {0}};
  return (void)context, types;
}

static bool set_text(OSSL_PARAM params[], const char *name, const char *value) {
  OSSL_PARAM *p = host.OSSL_PARAM_locate(params, name);
  return p == NULL || host.OSSL_PARAM_set_utf8_ptr(p, value) == 1;
}

static int get_params(void *context, OSSL_PARAM params[]) {
  (void)context;
  OSSL_PARAM *status = host.OSSL_PARAM_locate(params, OSSL_PROV_PARAM_STATUS);
  return set_text(params, OSSL_PROV_PARAM_NAME, "CloudHSM OpenSSL Provider (Strongroom)") &&
         set_text(params, OSSL_PROV_PARAM_VERSION, SR_VERSION_TEXT) &&
         set_text(params, OSSL_PROV_PARAM_BUILDINFO, SR_VERSION_TEXT) &&
         (status == NULL || host.OSSL_PARAM_set_int(status, 1) == 1);
}

// If OpenSSL prefers this provider for EC and ML-DSA keys, it takes their groups and signatures for TLS from it, too,
// and passes over those of the default provider. From 3.5 on it takes groups from any provider.
static int get_capabilities(void *context, const char *name, OSSL_CALLBACK *callback, void *argument) {
  (void)context;
  bool is_group = strcmp(name, "TLS-GROUP") == 0;
  return is_group && host.OpenSSL_version_num() >= FIRST_WITH_FREE_GROUPS ? 1
                                                                          : host_capabilities(name, callback, argument);
}

static void teardown(void *context) { (void)context; }

static void read_input_functions(const OSSL_DISPATCH *in) {
  for (; in->function_id != 0; in++) {
    if (in->function_id == OSSL_FUNC_BIO_GETS) host_input.gets = OSSL_FUNC_BIO_gets(in);
    if (in->function_id == OSSL_FUNC_BIO_READ_EX) host_input.read = OSSL_FUNC_BIO_read_ex(in);
    if (in->function_id == OSSL_FUNC_BIO_WRITE_EX) host_input.write = OSSL_FUNC_BIO_write_ex(in);
    if (in->function_id == OSSL_FUNC_BIO_CTRL) host_input.control = OSSL_FUNC_BIO_ctrl(in);
  }
}

// The value of `pin-source` in the provider's section of openssl.cnf (provider-base(7), "Core parameters"), or NULL.
static const char *pin_source_of(const OSSL_CORE_HANDLE *handle, const OSSL_DISPATCH *in) {
  const char *source = NULL;
  OSSL_PARAM params[] = {OSSL_PARAM_utf8_ptr("pin-source", &source, 0), OSSL_PARAM_END};
  for (; in->function_id != 0; in++)
    if (in->function_id == OSSL_FUNC_CORE_GET_PARAMS) OSSL_FUNC_core_get_params(in)(handle, params);
  return source;
}

// OpenSSL calls it while it reads openssl.cnf, in every program: it must not contact the HSM, nor write to the log.
__attribute__((visibility("default"))) int OSSL_provider_init(const OSSL_CORE_HANDLE *handle, const OSSL_DISPATCH *in,
                                                              const OSSL_DISPATCH **out, void **context) {
  static const OSSL_DISPATCH functions[] = {{OSSL_FUNC_PROVIDER_TEARDOWN, FUNCTION(teardown)},
                                            {OSSL_FUNC_PROVIDER_GETTABLE_PARAMS, FUNCTION(gettable)},
                                            {OSSL_FUNC_PROVIDER_GET_PARAMS, FUNCTION(get_params)},
                                            {OSSL_FUNC_PROVIDER_QUERY_OPERATION, FUNCTION(query)},
                                            {OSSL_FUNC_PROVIDER_GET_CAPABILITIES, FUNCTION(get_capabilities)},
                                            {0, NULL}};
  static int one_for_all;
  const char *problem;
  command_check_for_provider();
  if (!host_find(in->function, &problem)) {
    fprintf(stderr, "OpenSSL provider cloudhsm: not loaded, because this program's OpenSSL lacks %s\n", problem);
    return 0;
  }
  read_input_functions(in);
  host_errors_load();
  *out = functions;
  *context = &one_for_all;
  if (!hsm_prepare()) return 0;
  hsm_preload(pin_source_of(handle, in));
  return 1;
}
