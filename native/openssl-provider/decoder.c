// DECODER (provider-decoder(7)): from a key file to a key of the HSM.
//
// A file of `key generate-file --encoding reference-pem` also looks like an ordinary RSA or EC key, which the default
// provider would take. OpenSSL tries those decoders first that are farthest from the key (OSSL_DECODER_CTX_add_extra
// and decoder_process, 3.0 to 4.0). So ours take one step more than the default provider's:
//   PEM -> cloudhsm-reference -> DER -> RSA, EC …      (default provider: PEM -> DER -> RSA, EC …)
//   DER -> DER -> RSA, EC …                            (default provider: DER -> RSA, EC …)
// A step from DER to cloudhsm-reference would form a cycle, and the default provider's PEM step would come first.
#include <string.h>

#include "algorithms.h"
#include "errors.h"
#include "find.h"
#include "pem.h"
#include "reference_der.h"

enum { NOT_OURS = 1 };  // the return value that lets other decoders try
enum { MAX_DER = 4096 };  // bytes; the file of an RSA key with 8192 bits has about 1100

static const char uri_label[] = "PKCS#11 PROVIDER URI";

static void *new (void *context) { return context; }

static void release(void *context) { (void)context; }

static int takes(void *context, int selection) {
  (void)context;
  return selection == 0 || (selection & OSSL_KEYMGMT_SELECT_PRIVATE_KEY) != 0;
}

static int pass_on(const uint8_t *der, size_t size, OSSL_CALLBACK *callback, void *argument) {
  int type = OSSL_OBJECT_PKEY;
  OSSL_PARAM params[] = {host.OSSL_PARAM_construct_int(OSSL_OBJECT_PARAM_TYPE, &type),
                         host.OSSL_PARAM_construct_utf8_string(OSSL_OBJECT_PARAM_DATA_STRUCTURE, REFERENCE, 0),
                         host.OSSL_PARAM_construct_octet_string(OSSL_OBJECT_PARAM_DATA, (void *)der, size),
                         host.OSSL_PARAM_construct_end()};
  return callback(params, argument);
}

// An RSA or EC key whose private number is a reference. Returns 0 for other keys.
static size_t convert(uint8_t *bytes, size_t length, uint8_t out[REFERENCE_ROOM]) {
  // With the FIPS provider, host_library() contains these decoders too.
  static _Thread_local bool is_converting;
  CK_OBJECT_HANDLE handle;
  if (is_converting || !reference_extract(bytes, length, &handle)) return 0;
  const unsigned char *der = bytes;
  unsigned char *info = NULL;
  host.ERR_set_mark();
  is_converting = true;
  EVP_PKEY *key = host.d2i_AutoPrivateKey_ex(NULL, &der, (long)length, host_library(), host_properties());
  is_converting = false;
  int size = key != NULL ? host.i2d_PUBKEY(key, &info) : 0;
  size_t written = size > 0 ? reference_write(handle, info, (size_t)size, out) : 0;
  host.EVP_PKEY_free(key);
  host_free(info);
  host.ERR_pop_to_mark();
  return written;
}

// The block of pkcs11-provider: SEQUENCE { VisibleString, UTF8String with the URI }.
static size_t look_up(const struct pem_block *block, uint8_t out[REFERENCE_ROOM]) {
  const char *uri = memmem(block->der, (size_t)block->size, "pkcs11:", 7);
  char text[4096];
  size_t size = uri != NULL ? (size_t)((const char *)block->der + block->size - uri) : sizeof text, count;
  CK_OBJECT_HANDLE handles[MAX_FOUND];
  bool are_private;
  if (size >= sizeof text) return 0;
  memcpy(text, uri, size);
  text[size] = '\0';
  uint8_t info[HSM_MAX_PUBLIC_KEY];
  if (!find_handles(text, handles, &count, &are_private) || !are_private ||
      !hsm_read_public_key(handles[0], info, &size))
    return 0;
  return reference_write(handles[0], info, size, out);
}

static size_t copy_reference(const struct pem_block *block, uint8_t out[REFERENCE_ROOM]) {
  if (block->size > REFERENCE_ROOM) return 0;
  memcpy(out, block->der, (size_t)block->size);
  return (size_t)block->size;
}

// After a URI, `key generate-file --encoding cloudhsm-reference-pem` writes a reference with the public key, so that a
// server can start while its HSM is down.
static size_t read_following(OSSL_CORE_BIO *in, uint8_t out[REFERENCE_ROOM]) {
  static const char *const labels[] = {REFERENCE_LABEL, NULL};
  long position = host_input.control(in, BIO_C_FILE_TELL, 0, NULL);
  struct pem_block block;
  if (pem_read(in, labels, &block)) {
    size_t size = copy_reference(&block, out);
    pem_free(&block);
    return size;
  }
  host_input.control(in, BIO_C_FILE_SEEK, position, NULL);
  return 0;
}

static int from_pem(void *context, OSSL_CORE_BIO *in, int selection, OSSL_CALLBACK *callback, void *argument,
                    OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {
  (void)passphrase, (void)passphrase_argument;
  static const char *const labels[] = {REFERENCE_LABEL,   uri_label,     "EC PRIVATE KEY",
                                       "RSA PRIVATE KEY", "PRIVATE KEY", NULL};
  struct pem_block block;
  uint8_t reference[REFERENCE_ROOM];
  if (!takes(context, selection) || !pem_read(in, labels, &block)) return NOT_OURS;
  size_t size;
  if (strcmp(block.label, REFERENCE_LABEL) == 0) size = copy_reference(&block, reference);
  else if (strcmp(block.label, uri_label) != 0) size = convert(block.der, (size_t)block.size, reference);
  else if ((size = read_following(in, reference)) == 0) size = look_up(&block, reference);
  pem_free(&block);
  return size > 0 ? pass_on(reference, size, callback, argument) : NOT_OURS;
}

static bool read_bytes(OSSL_CORE_BIO *in, uint8_t *out, size_t size) {
  for (size_t at = 0, more; at < size; at += more)
    if (host_input.read(in, out + at, size - at, &more) != 1) return false;
  return true;
}

// Reads one SEQUENCE (X.690, 8.1.3), and nothing after it. False: the input is something else, or too long.
static bool read_der(OSSL_CORE_BIO *in, uint8_t out[MAX_DER], size_t *size) {
  if (!read_bytes(in, out, 2) || out[0] != 0x30 || out[1] > 0x82) return false;
  size_t digits = out[1] < 0x80 ? 0 : out[1] - 0x80u, length = out[1] < 0x80 ? out[1] : 0;
  if (!read_bytes(in, out + 2, digits)) return false;
  for (size_t i = 0; i < digits; i++) length = length << 8 | out[2 + i];
  *size = 2 + digits + length;
  return *size <= MAX_DER && read_bytes(in, out + 2 + digits, length);
}

// For key files in DER, and for programs that decode the PEM themselves, as Postfix does.
static int from_der(void *context, OSSL_CORE_BIO *in, int selection, OSSL_CALLBACK *callback, void *argument,
                    OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {
  (void)passphrase, (void)passphrase_argument;
  uint8_t der[MAX_DER], reference[REFERENCE_ROOM];
  const uint8_t *info;
  size_t size, info_size;
  CK_OBJECT_HANDLE handle;
  bool is_read = takes(context, selection) && read_der(in, der, &size);
  if (is_read && reference_parse(der, size, &handle, &info, &info_size)) return pass_on(der, size, callback, argument);
  size = is_read ? convert(der, size, reference) : 0;
  explicit_bzero(der, sizeof der);  // it may be an ordinary private key
  return size > 0 ? pass_on(reference, size, callback, argument) : NOT_OURS;
}

static int to_der(void *context, OSSL_CORE_BIO *in, int selection, OSSL_CALLBACK *callback, void *argument,
                  OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {
  (void)context, (void)selection, (void)passphrase, (void)passphrase_argument;
  uint8_t der[MAX_DER];
  const uint8_t *info;
  size_t size, info_size;
  CK_OBJECT_HANDLE handle;
  bool ours = read_der(in, der, &size) && reference_parse(der, size, &handle, &info, &info_size);
  return ours ? pass_on(der, size, callback, argument) : NOT_OURS;
}

static int to_key(const struct key_type *type, OSSL_CORE_BIO *in, OSSL_CALLBACK *callback, void *argument) {
  uint8_t der[MAX_DER];
  const uint8_t *info;
  size_t size, info_size;
  CK_OBJECT_HANDLE handle;
  if (!read_der(in, der, &size) || !reference_parse(der, size, &handle, &info, &info_size)) return NOT_OURS;
  struct key *key = key_of_hsm(handle, info, info_size);
  if (key == NULL) return 0;
  int object = OSSL_OBJECT_PKEY, good = NOT_OURS;
  OSSL_PARAM params[] = {host.OSSL_PARAM_construct_int(OSSL_OBJECT_PARAM_TYPE, &object),
                         host.OSSL_PARAM_construct_utf8_string(OSSL_OBJECT_PARAM_DATA_TYPE, (char *)type->name, 0),
                         host.OSSL_PARAM_construct_octet_string(OSSL_OBJECT_PARAM_REFERENCE, &key, sizeof key),
                         host.OSSL_PARAM_construct_end()};
  if (key->type == type) good = callback(params, argument);
  key_release(key);  // NULL if it was taken
  return good;
}

#define TO_KEY(n)                                                                                                 \
  static int to_key_##n(void *context, OSSL_CORE_BIO *in, int selection, OSSL_CALLBACK *callback, void *argument, \
                        OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {                        \
    (void)context, (void)selection, (void)passphrase, (void)passphrase_argument;                                  \
    return to_key(&key_types[n], in, callback, argument);                                                         \
  }

TO_KEY(0)
TO_KEY(1)
TO_KEY(2)
TO_KEY(3)
TO_KEY(4)
TO_KEY(5)

#define FUNCTIONS(decode)                                                                                             \
  {                                                                                                                   \
    {OSSL_FUNC_DECODER_NEWCTX, FUNCTION(new)}, {OSSL_FUNC_DECODER_FREECTX, FUNCTION(release)},                        \
        {OSSL_FUNC_DECODER_DOES_SELECTION, FUNCTION(takes)}, {OSSL_FUNC_DECODER_DECODE, FUNCTION(decode)}, {0, NULL}, \
  }

const OSSL_DISPATCH decoder_from_pem[] = FUNCTIONS(from_pem);
const OSSL_DISPATCH decoder_from_der[] = FUNCTIONS(from_der);
const OSSL_DISPATCH decoder_to_der[] = FUNCTIONS(to_der);
const OSSL_DISPATCH decoder_to_key[KEY_TYPES][DECODER_FUNCTIONS] = {FUNCTIONS(to_key_0), FUNCTIONS(to_key_1),
                                                                    FUNCTIONS(to_key_2), FUNCTIONS(to_key_3),
                                                                    FUNCTIONS(to_key_4), FUNCTIONS(to_key_5)};
