// Puts the reasons for refusals into OpenSSL's error queue, from which nginx, Apache and openssl print them. The engine
// and the provider each have their own way to do so (errors.c).
#ifndef STRONGROOM_KEYS_ERRORS_H
#define STRONGROOM_KEYS_ERRORS_H

#define KEY_ERRORS(X)                                                        \
  X(CLOUDHSM_R_CONFIGURATION, "no configuration")                            \
  X(CLOUDHSM_R_NO_PIN, "no PIN")                                             \
  X(CLOUDHSM_R_HSM_REFUSED, "the HSM refused")                               \
  X(CLOUDHSM_R_OTHER_KEY, "the file refers to another key in the HSM")       \
  X(CLOUDHSM_R_PADDING_NOT_SUPPORTED, "padding not supported")               \
  X(CLOUDHSM_R_OPERATION_NOT_SUPPORTED, "operation not supported")           \
  X(CLOUDHSM_R_NO_REFERENCE, "no reference to a key in the HSM")             \
  X(CLOUDHSM_R_FILE, "the key file can't be read")                           \
  X(CLOUDHSM_R_URI, "the PKCS#11 URI names no key")                          \
  X(CLOUDHSM_R_HOST, "this program's OpenSSL can't be used by the provider") \
  X(CLOUDHSM_R_OTHER_PIN, "another PIN is in use")                           \
  X(CLOUDHSM_R_INPUT_LENGTH, "invalid input length")                         \
  X(CLOUDHSM_R_AMBIGUOUS, "the name is ambiguous")

#define KEY_ERROR_NAME(name, text) name,
enum key_error_reason { CLOUDHSM_R_NONE = 99, KEY_ERRORS(KEY_ERROR_NAME) };
#undef KEY_ERROR_NAME

// Who uses the keys, in messages of the log: "OpenSSL engine" or "OpenSSL provider".
extern const char key_user[];

// Reports an error in OpenSSL's queue and in the log. Never quote a PKCS#11 URI or an unparsed part of it, because it
// can contain a password.
#define key_error(...) key_error_at(__FILE__, __LINE__, __func__, __VA_ARGS__)
void key_error_at(const char *file, int line, const char *function, enum key_error_reason reason, const char *format,
                  ...) __attribute__((format(printf, 5, 6)));

#endif
