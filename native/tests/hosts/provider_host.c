// An application that uses the OpenSSL provider `cloudhsm`, with references to keys of the mock HSM. It is for finding
// memory errors and wrong answers to OpenSSL; tests/system/debian/provider.sh checks the results of a real HSM.
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/provider.h>
#include <openssl/store.h>
#include <openssl/x509.h>
#include <pthread.h>
#include <stdbool.h>
#include <sys/wait.h>
#include <unistd.h>

#include "check.h"
#include "known_keys.h"

enum { THREADS = 8, SIGNATURES = 25, EC_KEY_OF_HSM = 2, RSA_KEY_OF_HSM = 3, NO_KEY = 404 };

// Fewer under valgrind, which is 30 times slower.
static int signatures = SIGNATURES, reloads = 20;

static OSSL_PROVIDER *provider;
static const unsigned char message[] = "signed by the HSM";

static int has_error(const char *reason) {
  int found = 0;
  for (unsigned long e; (e = ERR_get_error()) != 0;)
    found |= ERR_reason_error_string(e) != NULL && strstr(ERR_reason_error_string(e), reason) != NULL;
  return found;
}

// The file that `cloudhsm-cli key generate-file --encoding cloudhsm-reference-pem` writes, without the URI.
static EVP_PKEY *key_of(unsigned long handle) {
  static const uint8_t head[] = "\x30\x82\x00\x00\x0c\x10strongroom-key-1\x04\x08";
  uint8_t der[sizeof head - 1 + 8 + KNOWN_RSA_INFO];
  size_t at = sizeof head - 1;
  memcpy(der, head, at);
  for (int i = 7; i >= 0; i--) der[at++] = (uint8_t)(handle >> 8 * i);
  if (handle == RSA_KEY_OF_HSM) known_rsa_info(der + at);
  else memcpy(der + at, known_ec_info, KNOWN_EC_INFO);
  at += handle == RSA_KEY_OF_HSM ? KNOWN_RSA_INFO : KNOWN_EC_INFO;
  der[2] = (uint8_t)((at - 4) >> 8);
  der[3] = (uint8_t)(at - 4);
  BIO *file = BIO_new(BIO_s_mem());
  CHECK(PEM_write_bio(file, "CLOUDHSM KEY REFERENCE", "", der, (long)at) > 0);
  EVP_PKEY *key = PEM_read_bio_PrivateKey(file, NULL, NULL, NULL);
  BIO_free(file);
  return key;
}

static int sign(EVP_PKEY *key) {
  unsigned char signature[128];
  size_t size = sizeof signature;
  EVP_MD_CTX *context = EVP_MD_CTX_new();
  int good = EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key) == 1 &&
             EVP_DigestSign(context, signature, &size, message, sizeof message) == 1;
  EVP_MD_CTX_free(context);
  return good;
}

static void Errors_name_the_reason(void) {
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM), *gone = key_of(NO_KEY);
  CHECK(key != NULL && gone != NULL);
  unsetenv("CLOUDHSM_PIN");
  CHECK(!sign(key));
  CHECK(has_error("the HSM refused"));
  setenv("CLOUDHSM_PIN", "user:password", 1);
  CHECK(sign(key));
  CHECK(!sign(gone));
  CHECK(has_error("the HSM refused"));
  EVP_PKEY_free(key);
  EVP_PKEY_free(gone);
}

// TLS takes any entry in the queue for a failure of the connection.
static void A_successful_call_leaves_no_error(void) {
  ERR_clear_error();
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM);
  CHECK_EQUAL(ERR_peek_error(), 0);
  CHECK(sign(key));
  CHECK_EQUAL(ERR_peek_error(), 0);
  EVP_PKEY_free(key);
}

static void The_public_half_is_exported_and_the_private_one_is_not(void) {
  const unsigned char *info = known_ec_info;
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM), *public_key = d2i_PUBKEY(NULL, &info, KNOWN_EC_INFO);
  OSSL_PARAM *data = NULL;
  CHECK_EQUAL(EVP_PKEY_eq(key, public_key), 1);
  CHECK_EQUAL(EVP_PKEY_eq(public_key, key), 1);
  CHECK(EVP_PKEY_todata(key, EVP_PKEY_PUBLIC_KEY, &data) == 1);
  OSSL_PARAM_free(data);
  data = NULL;
  CHECK(EVP_PKEY_todata(key, EVP_PKEY_KEYPAIR, &data) != 1 && data == NULL);
  CHECK(i2d_PrivateKey(key, NULL) <= 0);
  X509 *certificate = X509_new();
  CHECK(X509_set_pubkey(certificate, key) == 1 && X509_check_private_key(certificate, key) == 1);
  X509_free(certificate);
  EVP_PKEY_free(key);
  EVP_PKEY_free(public_key);
  ERR_clear_error();
}

static void A_duplicate_signs_as_its_original(void) {
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM), *copy = EVP_PKEY_dup(key);
  EVP_PKEY_free(key);
  CHECK(copy != NULL && sign(copy));
  EVP_MD_CTX *context = EVP_MD_CTX_new(), *other = EVP_MD_CTX_new();
  unsigned char signature[128];
  size_t size = sizeof signature;
  CHECK(EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, copy) == 1 &&
        EVP_DigestSignUpdate(context, message, sizeof message) == 1 && EVP_MD_CTX_copy_ex(other, context) == 1);
  EVP_MD_CTX_free(context);
  CHECK(EVP_DigestSignFinal(other, signature, &size) == 1);
  EVP_MD_CTX_free(other);
  EVP_PKEY_free(copy);
}

// OpenSSL may prefer this provider to its own, and then brings it every key.
static void Keys_that_are_not_in_the_HSM_still_work(void) {
  for (int prefers = 0; prefers < 2; prefers++) {
    CHECK(EVP_set_default_properties(NULL, prefers ? "?provider=cloudhsm" : "") == 1);
    EVP_PKEY *ec = EVP_EC_gen("P-256"), *rsa = EVP_RSA_gen(2048), *peer = EVP_EC_gen("P-256");
    CHECK(ec != NULL && rsa != NULL && sign(ec) && i2d_PrivateKey(ec, NULL) > 0);
    unsigned char *point = NULL, secret[32];
    size_t size = EVP_PKEY_get1_encoded_public_key(peer, &point), secret_size = sizeof secret;
    EVP_PKEY *received = EVP_PKEY_new();  // as TLS receives a client's key
    CHECK(EVP_PKEY_copy_parameters(received, ec) == 1 && EVP_PKEY_set1_encoded_public_key(received, point, size) == 1);
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(ec, NULL);
    CHECK(EVP_PKEY_derive_init(context) == 1 && EVP_PKEY_derive_set_peer(context, received) == 1 &&
          EVP_PKEY_derive(context, secret, &secret_size) == 1);
    EVP_PKEY_CTX_free(context);
    OPENSSL_free(point);
    EVP_PKEY_free(received);
    EVP_PKEY_free(peer);
    EVP_PKEY_free(rsa);
    EVP_PKEY_free(ec);
  }
  EVP_set_default_properties(NULL, "");
}

static void A_URI_finds_keys_of_the_HSM(void) {
  OSSL_STORE_CTX *store = OSSL_STORE_open("pkcs11:type=private", NULL, NULL, NULL, NULL);
  if (store == NULL) ERR_print_errors_fp(stderr);
  CHECK(store != NULL);
  OSSL_STORE_INFO *info = store != NULL ? OSSL_STORE_load(store) : NULL;
  CHECK(info != NULL && OSSL_STORE_INFO_get_type(info) == OSSL_STORE_INFO_PKEY);
  OSSL_STORE_INFO_free(info);
  OSSL_STORE_close(store);
  for (const char *const *wrong = (const char *const[]){"pkcs11:type=cert", "pkcs11:object=%4", "pkcs11:object=%zz",
                                                        "pkcs11:object", "pkcs11:type=private;color=red", NULL};
       *wrong != NULL; wrong++)
    CHECK(OSSL_STORE_open(*wrong, NULL, NULL, NULL, NULL) == NULL);
  ERR_clear_error();
}

static bool opens(const char *uri) {
  OSSL_STORE_CTX *store = OSSL_STORE_open(uri, NULL, NULL, NULL, NULL);
  OSSL_STORE_close(store);
  return store != NULL;
}

// The mock's log is next to its configuration.
static bool is_logged(const char *text) {
  const char *config = getenv("STRONGROOM_PKCS11_CONFIG");
  char line[2048];
  snprintf(line, sizeof line, "%.*s/log", (int)(strrchr(config, '/') - config), config);
  FILE *log = fopen(line, "r");
  bool found = false;
  while (log != NULL && fgets(line, sizeof line, log) != NULL)
    found |= strstr(line, text) != NULL && strstr(line, "wrong user or password") == NULL;
  if (log != NULL) fclose(log);
  return found;
}

static void No_password_of_a_URI_reaches_an_error_or_the_log(void) {
  static const char *const uris[] = {
      "pkcs11:object=missing?pin-value=user:password",
      "pkcs11:object=missing,pin-value=user:password",
      "pkcs11:object=missing%3Fpin-value%3Duser%3Apassword",
      "pkcs11:object=web?pin-value:user:password",
      "pkcs11:object=web?pin=user:password",
      "pkcs11:object=web?pin-value=user:a;password",
      "pkcs11:object=web?pin-value=user:a&password=b",
      "pkcs11:object=web?pin-value=user:%password",
      "pkcs11:object=web?pin-value=other:password",
      "pkcs11:object=web?pin-source=user:password",
      "pkcs11:object=web?pin-source=/none,pin-value=user:password",
      "pkcs11:object=web?pin-value=other:a&pin-value=user:password",
  };
  for (size_t i = 0; i < sizeof uris / sizeof *uris; i++) {
    CHECK(!opens(uris[i]) && ERR_peek_error() != 0);
    for (const char *detail; ERR_get_error_all(NULL, NULL, NULL, &detail, NULL) != 0;) {
      if (strstr(detail, "password") != NULL) fprintf(stderr, "    %s: %s\n", uris[i], detail);
      CHECK(strstr(detail, "password") == NULL);
    }
  }
  CHECK(is_logged("(object=missing)") && !is_logged("password"));
}

static void A_second_PIN_is_not_served_by_the_first_login(void) {
  static const struct {
    const char *uri, *environment;
    bool opens;
  } cases[] = {
      {"pkcs11:type=private", "user:password", true},
      {"pkcs11:type=private", "other:password", false},
      {"pkcs11:type=private?pin-value=other:password", "user:password", false},
      {"pkcs11:type=private?pin-value=user:wrong", "user:password", false},
      {"pkcs11:type=private?pin-value=", "user:password", false},
      {"pkcs11:type=private?pin-value=user%3Apassword", "other:password", true},
  };
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    setenv("CLOUDHSM_PIN", cases[i].environment, 1);
    bool is_opened = opens(cases[i].uri);
    if (is_opened != cases[i].opens) fprintf(stderr, "    %s with %s:\n", cases[i].uri, cases[i].environment);
    CHECK_EQUAL(is_opened, cases[i].opens);
  }
  CHECK(!opens("pkcs11:type=private?pin-value=other:password") && has_error("another PIN"));
}

static void A_name_with_several_keys_works_only_if_the_user_owns_them_all(void) {
  static const struct {
    const char *uri;
    bool opens;
  } cases[] = {
      {"pkcs11:object=own", true},     {"pkcs11:id=own", true},     {"pkcs11:object=own;type=public", true},
      {"pkcs11:object=shared", false}, {"pkcs11:id=shared", false}, {"pkcs11:object=shared;type=public", false},
      {"pkcs11:type=private", true},   {"pkcs11:object=", true},
  };
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    ERR_clear_error();
    CHECK_EQUAL(opens(cases[i].uri), cases[i].opens);
    CHECK_EQUAL(has_error("ambiguous"), !cases[i].opens);
  }
}

static void write_text(const char *path, const char *text) {
  FILE *file = fopen(path, "w");
  CHECK(file != NULL && fputs(text, file) >= 0 && fclose(file) == 0);
}

static void The_PIN_of_a_URI_can_be_in_a_file(void) {
  static const struct {
    const char *attributes, *content, *error;
  } cases[] = {
      {"pin-source=", "user:password", NULL},
      {"pin-source=file:", "user:password\n", NULL},
      {"pin-source=file://", "user:password\r\nmore", NULL},
      {"pin-source=", "other:password", "another PIN"},
      {"pin-source=", "\n", "no PIN"},
      {"pin-source=/none", "user:password", "no PIN"},
      {"pin-value=user:password&pin-source=", "user:password", "names no key"},
  };
  char path[] = "/tmp/sr-pin-XXXXXX", uri[128];
  close(mkstemp(path));
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    write_text(path, cases[i].content);
    snprintf(uri, sizeof uri, "pkcs11:object=own?%s%s", cases[i].attributes, path);
    ERR_clear_error();
    CHECK_EQUAL(opens(uri), cases[i].error == NULL);
    CHECK(cases[i].error == NULL || has_error(cases[i].error));
  }
  unlink(path);
}

// The content of `cloudhsm-cli key generate-file --encoding legacy-reference-pem`: an ECPrivateKey (RFC 5915) on P-256.
static long write_ec_reference(uint8_t der[128]) {
  static const uint8_t head[] = "\x30\x77\x02\x01\x01\x04\x20strongroom-key-1";
  static const uint8_t curve[] = "\xa0\x0a\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\xa1\x44";
  enum { END_OF_NUMBER = 39, POINT = 68 };
  memset(der, 0, 128);
  memcpy(der, head, sizeof head - 1);
  der[END_OF_NUMBER - 1] = EC_KEY_OF_HSM;
  memcpy(der + END_OF_NUMBER, curve, sizeof curve - 1);
  memcpy(der + END_OF_NUMBER + sizeof curve - 1, known_ec_info + KNOWN_EC_INFO - POINT, POINT);
  return END_OF_NUMBER + sizeof curve - 1 + POINT;
}

// The private half of a key in the HSM can't be encoded.
static void A_reference_in_DER_is_a_key_of_the_HSM(void) {
  uint8_t der[128];
  long size = write_ec_reference(der);
  for (int knows_type = 0; knows_type < 2; knows_type++)
    for (long length = 0; length <= (long)sizeof der; length++) {
      const uint8_t *at = der;
      EVP_PKEY *key =
          knows_type ? d2i_PrivateKey(EVP_PKEY_EC, NULL, &at, length) : d2i_AutoPrivateKey(NULL, &at, length);
      CHECK_EQUAL(key != NULL, length >= size);
      CHECK(key == NULL || (at == der + size && sign(key) && i2d_PrivateKey(key, NULL) <= 0));
      EVP_PKEY_free(key);
    }
  ERR_clear_error();
}

static void A_reference_in_PEM_is_a_key_of_the_HSM(void) {
  uint8_t der[128];
  BIO *file = BIO_new(BIO_s_mem());
  CHECK(PEM_write_bio(file, "EC PRIVATE KEY", "", der, write_ec_reference(der)) > 0);
  EVP_PKEY *key = PEM_read_bio_PrivateKey(file, NULL, NULL, NULL);
  CHECK(key != NULL && sign(key) && i2d_PrivateKey(key, NULL) <= 0);
  EVP_PKEY_free(key);
  BIO_free(file);
  ERR_clear_error();
}

static void Ordinary_keys_in_DER_still_load(void) {
  EVP_PKEY *key = EVP_EC_gen("P-256");
  uint8_t *der = NULL;
  int size = i2d_PrivateKey(key, &der);
  PKCS8_PRIV_KEY_INFO *info = EVP_PKEY2PKCS8(key);
  EVP_PKEY *copies[] = {d2i_PrivateKey(EVP_PKEY_EC, NULL, &(const uint8_t *){der}, size),
                        d2i_AutoPrivateKey(NULL, &(const uint8_t *){der}, size), EVP_PKCS82PKEY(info)};
  for (size_t i = 0; i < sizeof copies / sizeof *copies; i++) {
    CHECK(copies[i] != NULL && EVP_PKEY_eq(copies[i], key) == 1 && i2d_PrivateKey(copies[i], NULL) == size);
    EVP_PKEY_free(copies[i]);
  }
  PKCS8_PRIV_KEY_INFO_free(info);
  OPENSSL_free(der);
  EVP_PKEY_free(key);
}

// As a daemon does, it loads OpenSSL's configuration first. Then it loses its environment and the PIN's file.
static int run_as_daemon(const char *configuration, const char *pin_file) {
  CHECK(OSSL_LIB_CTX_load_config(NULL, configuration) == 1);
  clearenv();
  unlink(pin_file);
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM);
  bool has_signed = sign(key);
  EVP_PKEY_free(key);
  ERR_clear_error();
  return has_signed ? EXIT_SUCCESS : EXIT_FAILURE;
}

static const char *program;  // under valgrind, /proc/self/exe is valgrind itself

static void The_configuration_and_the_PIN_are_read_when_the_provider_is_loaded(void) {
  static const struct {
    const char *variable, *file;
    bool signs;
  } cases[] = {
      {"user:password", "", true},
      {"", "user:password\n", true},
      {"user:password", "user:wrong", true},
      {"", "user:wrong", false},
      {"", "", false},
  };
  char configuration[] = "/tmp/sr-cnf-XXXXXX", pin_file[] = "/tmp/sr-pin-XXXXXX", text[512];
  close(mkstemp(configuration));
  close(mkstemp(pin_file));
  snprintf(text, sizeof text,
           "openssl_conf = init\n[init]\nproviders = providers\n[providers]\ndefault = usual\ncloudhsm = ours\n"
           "[usual]\nactivate = 1\n[ours]\nactivate = 1\npin-source = %s\n",
           pin_file);
  write_text(configuration, text);
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    write_text(pin_file, cases[i].file);
    int status = -1;
    pid_t child = fork();
    if (child == 0) {
      setenv("CLOUDHSM_PIN", cases[i].variable, 1);
      setenv("OPENSSL_MODULES", getenv("STRONGROOM_TEST_PROVIDERS"), 1);
      execl(program, program, configuration, pin_file, NULL);
      _exit(127);
    }
    waitpid(child, &status, 0);
    CHECK(WIFEXITED(status) && WEXITSTATUS(status) == (cases[i].signs ? EXIT_SUCCESS : EXIT_FAILURE));
  }
  unlink(configuration);
}

static void Damaged_files_are_refused(void) {
  static const char *const labels[] = {"CLOUDHSM KEY REFERENCE", "PKCS#11 PROVIDER URI", "EC PRIVATE KEY",
                                       "PRIVATE KEY"};
  static const uint8_t mark[] = "\x30\x79\x0c\x10strongroom-key-1\x04\x08";
  for (size_t label = 0; label < sizeof labels / sizeof *labels; label++)
    for (size_t size = 0; size < sizeof mark; size++) {
      BIO *file = BIO_new(BIO_s_mem());
      PEM_write_bio(file, labels[label], "", mark, (long)size);
      CHECK(PEM_read_bio_PrivateKey(file, NULL, NULL, NULL) == NULL);
      BIO_free(file);
    }
  ERR_clear_error();
}

static void Signing_is_repeated_when_another_thread_has_logged_in_again(void) {
  EVP_PKEY *key = key_of(KEY_WITH_ENDING_LOGIN);
  CHECK(sign(key));
  EVP_PKEY_free(key);
}

static void The_encoding_of_the_public_half_can_change_but_not_its_value(void) {
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM);
  CHECK(EVP_PKEY_set_utf8_string_param(key, OSSL_PKEY_PARAM_EC_POINT_CONVERSION_FORMAT, "compressed") == 1);
  CHECK_EQUAL(i2d_PUBKEY(key, NULL), KNOWN_EC_INFO - 32);
  CHECK(sign(key));
  CHECK(EVP_PKEY_set1_encoded_public_key(key, known_ec_info + KNOWN_EC_INFO - 65, 65) != 1);
  EVP_PKEY_free(key);
}

static void A_deterministic_nonce_is_refused_only_for_signing(void) {
  unsigned deterministic = 1;
  OSSL_PARAM params[] = {OSSL_PARAM_uint("nonce-type", &deterministic), OSSL_PARAM_END};
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM);
  EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(key, NULL);
  CHECK(EVP_PKEY_sign_init_ex(context, params) != 1 && has_error("not supported"));
  CHECK(EVP_PKEY_sign_init(context) == 1 && EVP_PKEY_CTX_set_params(context, params) != 1 &&
        has_error("not supported"));
  CHECK(EVP_PKEY_verify_init_ex(context, params) == 1);
  EVP_PKEY_CTX_free(context);
  EVP_PKEY_free(key);
}

// With CKM_RSA_PKCS, the mock reports wrong padding for a ciphertext that begins with 1.
static void Only_implicit_rejection_hides_wrong_padding(void) {
  EVP_PKEY *key = key_of(RSA_KEY_OF_HSM);
  EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(key, NULL);
  for (unsigned hides = 0; hides < 2; hides++)
    for (uint8_t is_wrong = 0; is_wrong < 2; is_wrong++) {
      OSSL_PARAM params[] = {OSSL_PARAM_uint("implicit-rejection", &hides), OSSL_PARAM_END};
      uint8_t in[256] = {is_wrong}, out[256];
      size_t size = sizeof out;
      CHECK(EVP_PKEY_decrypt_init_ex(context, params) == 1);
      CHECK_EQUAL(EVP_PKEY_decrypt(context, out, &size, in, sizeof in) == 1, hides || !is_wrong);
      CHECK_EQUAL(has_error("the HSM refused"), !hides && is_wrong);
    }
  EVP_PKEY_CTX_free(context);
  EVP_PKEY_free(key);
}

static _Atomic int signed_by_threads;

static void *sign_repeatedly(void *argument) {
  for (int i = 0; i < signatures; i++) atomic_fetch_add(&signed_by_threads, sign(argument));
  return NULL;
}

static void Threads_and_a_forked_child_share_a_key(void) {
  pthread_t threads[THREADS];
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM);
  for (int i = 0; i < THREADS; i++) pthread_create(&threads[i], NULL, sign_repeatedly, key);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  CHECK_EQUAL(atomic_load(&signed_by_threads), THREADS * signatures);
  pid_t child = fork();
  if (child == 0) {
    alarm(120);
    _exit(sign(key) ? 0 : 1);
  }
  int status = -1;
  waitpid(child, &status, 0);
  CHECK_EQUAL(status, 0);
  CHECK(sign(key));
  EVP_PKEY_free(key);
}

static void The_provider_can_be_unloaded_and_loaded_again(void) {
  for (int i = 0; i < reloads; i++) {
    CHECK(OSSL_PROVIDER_unload(provider) == 1);
    CHECK((provider = OSSL_PROVIDER_load(NULL, "cloudhsm")) != NULL);
  }
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM);
  CHECK(key != NULL && sign(key));
  EVP_PKEY_free(key);
}

int main(int argc, char **argv) {
  program = argv[0];
  alarm(240);
  if (argc == 3) return run_as_daemon(argv[1], argv[2]);
  if (getenv("UNDER_VALGRIND") != NULL) signatures = reloads = 2;
  OSSL_PROVIDER_set_default_search_path(NULL, getenv("STRONGROOM_TEST_PROVIDERS"));
  OSSL_PROVIDER *usual = OSSL_PROVIDER_load(NULL, "default");
  provider = OSSL_PROVIDER_load(NULL, "cloudhsm");
  if (provider == NULL) ERR_print_errors_fp(stderr);
  CHECK(usual != NULL && provider != NULL);
  RUN(Errors_name_the_reason);
  RUN(A_successful_call_leaves_no_error);
  RUN(The_public_half_is_exported_and_the_private_one_is_not);
  RUN(A_duplicate_signs_as_its_original);
  RUN(Keys_that_are_not_in_the_HSM_still_work);
  RUN(A_URI_finds_keys_of_the_HSM);
  RUN(A_second_PIN_is_not_served_by_the_first_login);
  RUN(No_password_of_a_URI_reaches_an_error_or_the_log);
  RUN(A_name_with_several_keys_works_only_if_the_user_owns_them_all);
  RUN(The_PIN_of_a_URI_can_be_in_a_file);
  RUN(A_reference_in_DER_is_a_key_of_the_HSM);
  RUN(A_reference_in_PEM_is_a_key_of_the_HSM);
  RUN(Ordinary_keys_in_DER_still_load);
  RUN(The_configuration_and_the_PIN_are_read_when_the_provider_is_loaded);
  RUN(Damaged_files_are_refused);
  RUN(Signing_is_repeated_when_another_thread_has_logged_in_again);
  RUN(The_encoding_of_the_public_half_can_change_but_not_its_value);
  RUN(A_deterministic_nonce_is_refused_only_for_signing);
  RUN(Only_implicit_rejection_hides_wrong_padding);
  RUN(Threads_and_a_forked_child_share_a_key);
  RUN(The_provider_can_be_unloaded_and_loaded_again);
  OSSL_PROVIDER_unload(provider);
  OSSL_PROVIDER_unload(usual);
  return CHECK_END();
}
