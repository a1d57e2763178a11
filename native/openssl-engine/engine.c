// The OpenSSL engine `cloudhsm`. It replaces CloudHSM's dynamic engine: nginx's `ssl_engine cloudhsm`, Apache's
// `SSLCryptoDevice cloudhsm` and `openssl … -engine cloudhsm` can use private keys in the HSM. Reference PEM files
// identify the keys, and $CLOUDHSM_PIN contains the login. The engine uses the host's OpenSSL 3. The C core inside it
// has its own hidden copy, as in the PKCS#11 library (see Makefile), and the two copies are independent.
#include <openssl/engine.h>

#include "command.h"
#include "engine_errors.h"
#include "errors.h"
#include "hsm.h"
#include "key_file.h"
#include "methods.h"

// Shared by all engines with this id in the process. Never freed, because keys may still refer to it.
static struct {
  RSA_METHOD *rsa;
  EC_KEY_METHOD *ec;
} methods;

static int start(ENGINE *engine) {
  (void)engine;
  return hsm_start();
}

// LOGIN: for `openssl engine -t -post LOGIN cloudhsm`.
// SET_USER_INTERFACE: the openssl program sends this when it is called with -engine cloudhsm, but not for an engine
// from openssl.cnf.
enum { LOGIN = ENGINE_CMD_BASE, SET_USER_INTERFACE };
static const ENGINE_CMD_DEFN commands[] = {
    {LOGIN, "LOGIN", "logs in now instead of at the first use of a key", ENGINE_CMD_FLAG_NO_INPUT},
    {SET_USER_INTERFACE, "SET_USER_INTERFACE", "generates RSA keys in the HSM from now on", ENGINE_CMD_FLAG_INTERNAL},
    {0, NULL, NULL, 0},
};

static int control(ENGINE *engine, int command, long number, void *pointer, void (*function)(void)) {
  (void)engine, (void)number, (void)pointer, (void)function;
  if (command == SET_USER_INTERFACE) {
    command_check_for_engine();
    rsa_generate_in_hsm(methods.rsa);
  }
  return command == SET_USER_INTERFACE || (command == LOGIN && hsm_log_in());
}

static int bind(ENGINE *engine, const char *id) {
  if (id != NULL && strcmp(id, "cloudhsm") != 0) return 0;
  engine_errors_load();
  if (methods.rsa == NULL) methods.rsa = rsa_method_new();
  if (methods.ec == NULL) methods.ec = ec_method_new();
  return methods.rsa != NULL && methods.ec != NULL && hsm_prepare() && ENGINE_set_id(engine, "cloudhsm") &&
         ENGINE_set_name(engine, "CloudHSM OpenSSL Engine (Strongroom)") && ENGINE_set_RSA(engine, methods.rsa) &&
         ENGINE_set_EC(engine, methods.ec) && ENGINE_set_init_function(engine, start) &&
         ENGINE_set_ctrl_function(engine, control) && ENGINE_set_cmd_defns(engine, commands) &&
         ENGINE_set_load_privkey_function(engine, key_file_load);
}

__attribute__((visibility("default"))) IMPLEMENT_DYNAMIC_CHECK_FN();
__attribute__((visibility("default"))) IMPLEMENT_DYNAMIC_BIND_FN(bind)
