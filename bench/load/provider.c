#include "provider.h"

#include <libgen.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/provider.h>
#include <openssl/store.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static EVP_PKEY *key;

void provider_load_key(const struct module *m, const struct options *o, struct material *material) {
  char label[32], uri[64], module[1024], path[1100];
  snprintf(label, sizeof label, "load-provider-%d", (int)getpid());
  CK_ATTRIBUTE named = {CKA_LABEL, label, strlen(label)};
  module_check(m, m->f->C_SetAttributeValue(m->session, material->key, &named, 1), "C_SetAttributeValue");
  snprintf(uri, sizeof uri, "pkcs11:object=%s;type=private", label);
  snprintf(module, sizeof module, "%s", o->module);
  snprintf(path, sizeof path, "%s/providers/cloudhsm.so", dirname(module));
  setenv("CLOUDHSM_PIN", o->pin, 1);
  bool loaded = OSSL_PROVIDER_load(NULL, "default") != NULL && OSSL_PROVIDER_load(NULL, path) != NULL;
  OSSL_STORE_CTX *store = loaded ? OSSL_STORE_open(uri, NULL, NULL, NULL, NULL) : NULL;
  OSSL_STORE_INFO *found = store != NULL ? OSSL_STORE_load(store) : NULL;
  key = found != NULL ? OSSL_STORE_INFO_get1_PKEY(found) : NULL;
  OSSL_STORE_INFO_free(found);
  OSSL_STORE_close(store);
  if (key != NULL) return;
  fprintf(stderr, "load: the provider %s can't load %s\n", path, uri);
  ERR_print_errors_fp(stderr);
  exit(2);
}

CK_RV provider_sign(struct worker *w) {
  size_t size = w->out_size;
  EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_pkey(NULL, key, NULL);
  bool good =
      context != NULL && EVP_PKEY_sign_init(context) == 1 && EVP_PKEY_sign(context, w->out, &size, w->in, 32) == 1;
  EVP_PKEY_CTX_free(context);
  return good ? CKR_OK : CKR_FUNCTION_FAILED;
}
