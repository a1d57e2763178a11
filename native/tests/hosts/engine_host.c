// An application that uses the OpenSSL engine `cloudhsm` with references to keys of the mock HSM. Its purpose is to
// find memory errors. tests/system/Strongroom.EndToEnd.Tests/CloudHsmEngine checks the signatures of a real HSM.
#include <openssl/ecdsa.h>
#include <openssl/engine.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/sha.h>
#include <openssl/x509.h>
#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include "check.h"
#include "known_keys.h"

enum { THREADS = 8, SIGNATURES = 25, EC_KEY_OF_HSM = 2, RSA_KEY_OF_HSM = 3, NO_KEY = 404 };

// Repetitions are needed to find races and leaks. Valgrind is 30 times slower and looks only for uninitialised reads,
// so it needs fewer.
static int signatures = SIGNATURES, reloads = 20;

static ENGINE *engine;
static const unsigned char message[] = "signed by the HSM";

// Whether OpenSSL's error queue of this thread contains this text. Empties the queue.
static int has_error(const char *reason) {
  int found = 0;
  for (unsigned long e; (e = ERR_get_error()) != 0;)
    found |= ERR_reason_error_string(e) != NULL && strstr(ERR_reason_error_string(e), reason) != NULL;
  return found;
}

static ENGINE *load(void) {
  ENGINE *e = ENGINE_by_id("dynamic");
  if (e == NULL || !ENGINE_ctrl_cmd_string(e, "SO_PATH", getenv("STRONGROOM_TEST_ENGINE"), 0) ||
      !ENGINE_ctrl_cmd_string(e, "LOAD", NULL, 0))
    ERR_print_errors_fp(stderr);
  return e;
}

static BIGNUM *reference(unsigned long handle) {
  uint8_t bytes[32] = "strongroom-key-1";
  for (int i = 0; i < 8; i++) bytes[31 - i] = (uint8_t)(handle >> 8 * i);
  return BN_bin2bn(bytes, sizeof bytes, NULL);
}

static EVP_PKEY *public_key(const uint8_t *info, long size) { return d2i_PUBKEY(NULL, &info, size); }

// Writes the same file as `cloudhsm-cli key generate-file --encoding legacy-reference-pem`: a PEM file with the public
// key, and with the HSM's handle in place of the private key. With `wrong_public_key`, the public key differs from
// the HSM's.
static void write_reference(const char *path, unsigned long handle, int is_rsa, int wrong_public_key) {
  uint8_t info[KNOWN_RSA_INFO];
  known_rsa_info(info);
  info[100] ^= (uint8_t)wrong_public_key;
  EVP_PKEY *key = is_rsa ? public_key(info, KNOWN_RSA_INFO) : public_key(known_ec_info, KNOWN_EC_INFO);
  BIGNUM *secret = reference(handle);
  FILE *file = fopen(path, "w");
  CHECK(key != NULL && secret != NULL && file != NULL);
  if (is_rsa) {
    RSA *rsa = EVP_PKEY_get1_RSA(key);
    BIGNUM *numbers[5];
    RSA_set0_key(rsa, NULL, NULL, secret);
    for (int i = 0; i < 5; i++) BN_set_word(numbers[i] = BN_new(), 1);
    RSA_set0_factors(rsa, numbers[0], numbers[1]);
    RSA_set0_crt_params(rsa, numbers[2], numbers[3], numbers[4]);
    CHECK(PEM_write_RSAPrivateKey(file, rsa, NULL, NULL, 0, NULL, NULL) == 1);
    RSA_free(rsa);
  } else {
    fputs("\xEF\xBB\xBF", file);  // as Windows editors save it
    EC_KEY *ec = EVP_PKEY_get1_EC_KEY(key);
    if (wrong_public_key) {
      EC_POINT *point = EC_POINT_new(EC_KEY_get0_group(ec));
      EC_POINT_dbl(EC_KEY_get0_group(ec), point, EC_KEY_get0_public_key(ec), NULL);
      EC_KEY_set_public_key(ec, point);
      EC_POINT_free(point);
    }
    EC_KEY_set_private_key(ec, secret);
    CHECK(PEM_write_ECPrivateKey(file, ec, NULL, NULL, 0, NULL, NULL) == 1);
    BN_free(secret);
    EC_KEY_free(ec);
  }
  fclose(file);
  EVP_PKEY_free(key);
}

static EVP_PKEY *key_of(unsigned long handle, int is_rsa, int wrong_public_key) {
  char path[] = "/tmp/sr-reference-XXXXXX";
  close(mkstemp(path));
  write_reference(path, handle, is_rsa, wrong_public_key);
  EVP_PKEY *key = ENGINE_load_private_key(engine, path, NULL, NULL);
  unlink(path);
  return key;
}

static int sign(EVP_PKEY *key, int padding) {
  unsigned char signature[512];
  size_t size = sizeof signature;
  EVP_MD_CTX *context = EVP_MD_CTX_new();
  EVP_PKEY_CTX *parameters;
  int good = EVP_DigestSignInit(context, &parameters, EVP_sha256(), NULL, key) == 1 &&
             (padding == 0 || EVP_PKEY_CTX_set_rsa_padding(parameters, padding) == 1) &&
             EVP_DigestSign(context, signature, &size, message, sizeof message) == 1;
  EVP_MD_CTX_free(context);
  return good;
}

static void The_engine_starts_only_with_a_configuration(void) {
  char *config = strdup(getenv("STRONGROOM_PKCS11_CONFIG"));
  engine = load();
  CHECK(engine != NULL);
  setenv("STRONGROOM_PKCS11_CONFIG", "/no/such/file", 1);
  CHECK(!ENGINE_init(engine));
  CHECK(has_error("no configuration"));
  setenv("STRONGROOM_PKCS11_CONFIG", config, 1);
  free(config);
  CHECK(ENGINE_init(engine));
}

static void Keys_are_used_only_with_the_right_PIN(void) {
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM, 0, 0);
  CHECK(key != NULL);
  unsetenv("CLOUDHSM_PIN");
  CHECK(!ENGINE_ctrl_cmd_string(engine, "LOGIN", NULL, 0));
  CHECK(has_error("no PIN"));
  setenv("CLOUDHSM_PIN", "user:wrong", 1);
  CHECK(!sign(key, 0));
  CHECK(has_error("the HSM refused"));
  setenv("CLOUDHSM_PIN", "user:password", 1);
  CHECK(ENGINE_ctrl_cmd_string(engine, "LOGIN", NULL, 0));
  CHECK(sign(key, 0));
  EVP_PKEY_free(key);
}

static const char *program;  // Under valgrind /proc/self/exe is valgrind itself.

static int sign_once(void) {
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM, 0, 0);
  int good = sign(key, 0);
  EVP_PKEY_free(key);
  return good;
}

// Simulates a changed password. Like the HSM, the mock locks the user at the fifth wrong PIN that counts.
static void A_wrong_PIN_in_many_workers_and_programs_counts_once(void) {
  enum { WORKERS = 8, OTHERS = 4 };
  setenv("CLOUDHSM_PIN", "user:outdated", 1);
  for (int i = 0; i < WORKERS + OTHERS; i++) {
    if (fork() != 0) continue;
    if (i >= WORKERS) execl(program, program, "sign", NULL);
    alarm(120);
    _exit(sign_once());
  }
  for (int i = 0, status; i < WORKERS + OTHERS; i++) CHECK(wait(&status) > 0 && status == 0);
  setenv("CLOUDHSM_PIN", "user:password", 1);
  pid_t worker = fork();
  if (worker == 0) _exit(sign_once() ? 0 : 1);
  int status = -1;
  waitpid(worker, &status, 0);
  CHECK_EQUAL(status, 0);
}

static void An_EC_reference_signs_in_the_HSM(void) {
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM, 0, 0);
  EC_KEY *ec = EVP_PKEY_get1_EC_KEY(key);
  unsigned char digest[SHA512_DIGEST_LENGTH] = {1}, seen[32], der[128];
  unsigned int size = 0;
  // A signature of the mock is the SHA-256 of its input. For a longer digest, the input must be the first 32 bytes.
  ECDSA_SIG *signature = ECDSA_do_sign(digest, sizeof digest, ec);
  CHECK(signature != NULL);
  SHA256(digest, 32, seen);
  BIGNUM *expected = BN_bin2bn(seen, 32, NULL);
  CHECK(signature != NULL && BN_cmp(ECDSA_SIG_get0_r(signature), expected) == 0);
  CHECK(ECDSA_sign(0, digest, sizeof digest, der, &size, ec) == 1 && size > 64);
  CHECK(ECDSA_do_sign_ex(digest, sizeof digest, expected, expected, ec) == NULL && has_error("not supported"));
  unsigned char secret[32];
  CHECK(ECDH_compute_key(secret, sizeof secret, EC_KEY_get0_public_key(ec), ec, NULL) <= 0);
  CHECK(has_error("operation not supported"));
  BN_free(expected);
  ECDSA_SIG_free(signature);
  EC_KEY_free(ec);
  EVP_PKEY_free(key);
}

static void An_RSA_reference_signs_and_decrypts_in_the_HSM(void) {
  EVP_PKEY *key = key_of(RSA_KEY_OF_HSM, 1, 0);
  RSA *rsa = EVP_PKEY_get1_RSA(key);
  unsigned char block[256] = {0}, out[256];
  CHECK(sign(key, 0));
  CHECK(sign(key, RSA_PKCS1_PSS_PADDING));
  CHECK(RSA_private_decrypt(sizeof block, block, out, rsa, RSA_PKCS1_PADDING) > 0);
  CHECK(RSA_private_decrypt(sizeof block, block, out, rsa, RSA_X931_PADDING) <= 0);
  CHECK(has_error("padding not supported"));
  CHECK(RSA_private_encrypt(32, block, out, rsa, RSA_NO_PADDING) <= 0 && has_error("invalid input length"));
  RSA_free(rsa);
  EVP_PKEY_free(key);
}

static void Wrong_references_sign_nothing(void) {
  for (int is_rsa = 0; is_rsa < 2; is_rsa++) {
    EVP_PKEY *other = key_of(is_rsa ? RSA_KEY_OF_HSM : EC_KEY_OF_HSM, is_rsa, 1),
             *gone = key_of(NO_KEY + is_rsa, is_rsa, 0);
    CHECK(other != NULL && !sign(other, 0));
    CHECK(has_error("another key"));
    CHECK(gone != NULL && (is_rsa || !sign(gone, 0)));
    EVP_PKEY_free(other);
    EVP_PKEY_free(gone);
  }
  CHECK(ENGINE_load_private_key(engine, "/no/such/file", NULL, NULL) == NULL);
  CHECK(has_error("can't be read"));
  const char *detail = "";
  CHECK(ENGINE_load_private_key(engine, "pkcs11:object=web;pin-value=user:secret", NULL, NULL) == NULL);
  CHECK(ERR_get_error_all(NULL, NULL, NULL, &detail, NULL) != 0);
  CHECK(strstr(detail, "use the OpenSSL provider") != NULL && strstr(detail, "secret") == NULL);
  ERR_clear_error();
  char path[] = "/tmp/sr-own-XXXXXX";
  FILE *file = fdopen(mkstemp(path), "w");
  EVP_PKEY *own = EVP_EC_gen("P-256");
  PEM_write_PrivateKey(file, own, NULL, NULL, 0, NULL, NULL);
  fclose(file);
  CHECK(ENGINE_load_private_key(engine, path, NULL, NULL) == NULL);
  CHECK(has_error("no reference"));
  unlink(path);
  EVP_PKEY_free(own);
}

static void Keys_that_are_not_in_the_HSM_still_work(void) {
  CHECK(ENGINE_set_default(engine, ENGINE_METHOD_RSA | ENGINE_METHOD_EC));
  EVP_PKEY *ec = EVP_EC_gen("P-256"), *rsa = EVP_RSA_gen(2048);
  CHECK(ec != NULL && sign(ec, 0));
  CHECK(rsa != NULL && sign(rsa, 0) && sign(rsa, RSA_PKCS1_PSS_PADDING));
  EVP_PKEY_free(ec);
  EVP_PKEY_free(rsa);
  ENGINE_unregister_RSA(engine);
  ENGINE_unregister_EC(engine);
}

static void Signing_is_repeated_when_another_thread_has_logged_in_again(void) {
  EVP_PKEY *key = key_of(KEY_WITH_ENDING_LOGIN, 0, 0);
  CHECK(sign(key, 0));
  EVP_PKEY_free(key);
}

static _Atomic int signed_by_threads;

static void *sign_repeatedly(void *argument) {
  for (int i = 0; i < signatures; i++) atomic_fetch_add(&signed_by_threads, sign(argument, 0));
  return NULL;
}

static void Threads_and_a_forked_child_share_a_key(void) {
  pthread_t threads[THREADS];
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM, 0, 0);
  for (int i = 0; i < THREADS; i++) pthread_create(&threads[i], NULL, sign_repeatedly, key);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  CHECK_EQUAL(atomic_load(&signed_by_threads), THREADS * signatures);
  pid_t child = fork();
  if (child == 0) {
    alarm(120);
    int good = sign(key, 0);
    EVP_PKEY_free(key);
    _exit(good ? 0 : 1);
  }
  int status = -1;
  waitpid(child, &status, 0);
  CHECK_EQUAL(status, 0);
  CHECK(sign(key, 0));
  EVP_PKEY_free(key);
}

static void The_engine_can_be_unloaded_and_loaded_again(void) {
  for (int i = 0; i < reloads; i++) {
    CHECK(ENGINE_finish(engine));
    CHECK(ENGINE_free(engine));
    engine = load();
    CHECK(engine != NULL && ENGINE_init(engine));
  }
  EVP_PKEY *key = key_of(EC_KEY_OF_HSM, 0, 0);
  CHECK(key != NULL && sign(key, 0));
  EVP_PKEY_free(key);
  ENGINE_finish(engine);
  ENGINE_free(engine);
}

int main(int argc, char **argv) {
  program = argv[0];
  alarm(240);
  if (argc > 1 && strcmp(argv[1], "sign") == 0) {
    engine = load();
    return ENGINE_init(engine) && sign_once();
  }
  if (getenv("UNDER_VALGRIND") != NULL) signatures = reloads = 2;
  RUN(The_engine_starts_only_with_a_configuration);
  RUN(Keys_are_used_only_with_the_right_PIN);
  RUN(A_wrong_PIN_in_many_workers_and_programs_counts_once);
  RUN(An_EC_reference_signs_in_the_HSM);
  RUN(An_RSA_reference_signs_and_decrypts_in_the_HSM);
  RUN(Wrong_references_sign_nothing);
  RUN(Keys_that_are_not_in_the_HSM_still_work);
  RUN(Signing_is_repeated_when_another_thread_has_logged_in_again);
  RUN(Threads_and_a_forked_child_share_a_key);
  RUN(The_engine_can_be_unloaded_and_loaded_again);
  return CHECK_END();
}
