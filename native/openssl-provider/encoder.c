// ENCODER (provider-encoder(7)): keys as text, for `openssl pkey -text`. The default provider can't print a key of the
// HSM, because it would first have to get its private half.
// Also public EC keys, because `openssl ec -conv_form` would lose its effect when the key is copied to that provider.
// And public RSA keys, because .NET loads this provider without the default one.
#include <stdio.h>
#include <string.h>

#include "algorithms.h"

static void *new (void *context) { return context; }

static void release(void *context) { (void)context; }

// The default provider prints public keys and parameters.
static int takes(void *context, int selection) {
  (void)context;
  return (selection & OSSL_KEYMGMT_SELECT_PRIVATE_KEY) != 0;
}

static bool write_all(OSSL_CORE_BIO *out, const char *text, size_t size) {
  for (size_t written; size > 0; text += written, size -= written)
    if (host_input.write(out, text, size, &written) != 1) return false;
  return true;
}

// Frees `memory`.
static bool write_memory(OSSL_CORE_BIO *out, BIO *memory, bool is_filled) {
  char *bytes = NULL;
  long size = is_filled ? host.BIO_ctrl(memory, BIO_CTRL_INFO, 0, &bytes) : 0;
  bool good = size > 0 && write_all(out, bytes, (size_t)size);
  host.BIO_free(memory);
  return good;
}

static int encode(void *context, OSSL_CORE_BIO *out, const void *object, const OSSL_PARAM abstract[], int selection,
                  OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {
  (void)context, (void)selection, (void)passphrase, (void)passphrase_argument;
  const struct key *key = object;
  // Ordinary keys are left to the default provider.
  if (abstract != NULL || key == NULL || key->handle == 0) return 0;
  char heading[96];
  snprintf(heading, sizeof heading, "Private-Key: (%s, in the HSM, key reference 0x%016lx)\n", key->type->name,
           key->handle);
  BIO *memory = host.BIO_new(host.BIO_s_mem());
  bool good = memory != NULL && host.EVP_PKEY_print_public(memory, key->pkey, 0, NULL) == 1;
  return write_memory(out, memory, good && write_all(out, heading, strlen(heading)));
}

static int takes_public(void *context, int selection) {
  (void)context;
  return (selection & OSSL_KEYMGMT_SELECT_KEYPAIR) == OSSL_KEYMGMT_SELECT_PUBLIC_KEY;
}

static int write_public(OSSL_CORE_BIO *out, const struct key *key, int (*write)(BIO *, const EVP_PKEY *)) {
  if (key == NULL || key->pkey == NULL) return 0;
  BIO *memory = host.BIO_new(host.BIO_s_mem());
  return write_memory(out, memory, memory != NULL && write(memory, key->pkey) == 1);
}

static int to_der(void *context, OSSL_CORE_BIO *out, const void *object, const OSSL_PARAM abstract[], int selection,
                  OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {
  (void)context, (void)selection, (void)passphrase, (void)passphrase_argument;
  return abstract == NULL && write_public(out, object, host.i2d_PUBKEY_bio);
}

static int to_pem(void *context, OSSL_CORE_BIO *out, const void *object, const OSSL_PARAM abstract[], int selection,
                  OSSL_PASSPHRASE_CALLBACK *passphrase, void *passphrase_argument) {
  (void)context, (void)selection, (void)passphrase, (void)passphrase_argument;
  return abstract == NULL && write_public(out, object, host.PEM_write_bio_PUBKEY);
}

#define FUNCTIONS(takes, encode)                                                                                      \
  {                                                                                                                   \
    {OSSL_FUNC_ENCODER_NEWCTX, FUNCTION(new)}, {OSSL_FUNC_ENCODER_FREECTX, FUNCTION(release)},                        \
        {OSSL_FUNC_ENCODER_DOES_SELECTION, FUNCTION(takes)}, {OSSL_FUNC_ENCODER_ENCODE, FUNCTION(encode)}, {0, NULL}, \
  }

const OSSL_DISPATCH encoder_to_text[] = FUNCTIONS(takes, encode);
const OSSL_DISPATCH encoder_to_der[] = FUNCTIONS(takes_public, to_der);
const OSSL_DISPATCH encoder_to_pem[] = FUNCTIONS(takes_public, to_pem);
