#include "signature.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/params.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static const char SIGNED[] = "content-type;host;x-amz-date;x-amz-target";
static const char TYPE[] = "application/x-amz-json-1.1";

static void mac(const unsigned char *key, size_t size, const char *text, unsigned char out[32]) {
  HMAC(EVP_sha256(), key, (int)size, (const unsigned char *)text, strlen(text), out, NULL);
}

// Like mac, but with the signer's key. Each thread passes this key to OpenSSL only once, because that takes longer than
// the rest.
static void mac_again(const struct signer *s, const char *text, unsigned char out[32]) {
  static _Thread_local EVP_MAC_CTX *keyed;
  if (keyed == NULL) {
    EVP_MAC *hmac = EVP_MAC_fetch(NULL, "HMAC", NULL);
    keyed = EVP_MAC_CTX_new(hmac);
    EVP_MAC_free(hmac);
    OSSL_PARAM digest[] = {OSSL_PARAM_construct_utf8_string("digest", (char *)"SHA256", 0), OSSL_PARAM_construct_end()};
    if (keyed == NULL || EVP_MAC_init(keyed, s->key, sizeof s->key, digest) != 1) abort();
  } else if (EVP_MAC_init(keyed, NULL, 0, NULL) != 1) {
    abort();
  }
  size_t size;
  if (EVP_MAC_update(keyed, (const unsigned char *)text, strlen(text)) != 1 ||
      EVP_MAC_final(keyed, out, &size, 32) != 1)
    abort();
}

static void hex(const unsigned char in[32], char out[65]) {
  static const char digits[] = "0123456789abcdef";
  for (int i = 0; i < 32; i++) {
    out[2 * i] = digits[in[i] >> 4];
    out[2 * i + 1] = digits[in[i] & 15];
  }
  out[64] = 0;
}

static void hash(const char *data, size_t length, char out[65]) {
  unsigned char digest[32];
  static _Thread_local EVP_MD *sha256;  // EVP_sha256() would be looked up for each use
  if (sha256 == NULL) sha256 = EVP_MD_fetch(NULL, "SHA256", NULL);
  EVP_Digest(data, length, digest, NULL, sha256, NULL);
  hex(digest, out);
}

static const char *variable(const char *name) {
  const char *value = getenv(name);
  if (value != NULL && *value != 0) return value;
  fprintf(stderr, "kms: %s is not set; DIR/env sets it\n", name);
  exit(2);
}

struct signer signer_from_environment(const char *service, const char *path) {
  struct signer s = {.service = service, .path = path};
  snprintf(s.access_key, sizeof s.access_key, "%s", variable("AWS_ACCESS_KEY_ID"));
  snprintf(s.region, sizeof s.region, "%s", variable("AWS_REGION"));
  time_t now = time(NULL);
  struct tm utc;
  strftime(s.date, sizeof s.date, "%Y%m%d", gmtime_r(&now, &utc));
  char first[256];
  int size = snprintf(first, sizeof first, "AWS4%s", variable("AWS_SECRET_ACCESS_KEY"));
  mac((unsigned char *)first, (size_t)size, s.date, s.key);
  mac(s.key, sizeof s.key, s.region, s.key);
  mac(s.key, sizeof s.key, service, s.key);
  mac(s.key, sizeof s.key, "aws4_request", s.key);
  return s;
}

size_t signer_request(const struct signer *s, const char *host, const char *operation, const char *body, size_t length,
                      char *out, size_t size) {
  if (strcmp(s->service, "vault") == 0) {
    int n = snprintf(out, size, "POST %s HTTP/1.1\r\nHost: %s\r\nX-Vault-Token: %s\r\nContent-Length: %zu\r\n\r\n%.*s",
                     s->path, host, variable("VAULT_TOKEN"), length, (int)length, body);
    return n < 0 || (size_t)n >= size ? 0 : (size_t)n;
  }
  char when[17], digest[65], text[1024];
  time_t now = time(NULL);
  struct tm utc;
  strftime(when, sizeof when, "%Y%m%dT%H%M%SZ", gmtime_r(&now, &utc));
  hash(body, length, digest);
  int n = snprintf(text, sizeof text,
                   "POST\n%s\n\ncontent-type:%s\nhost:%s\nx-amz-date:%s\nx-amz-target:TrentService.%s\n\n%s\n%s",
                   s->path, TYPE, host, when, operation, SIGNED, digest);
  hash(text, (size_t)n, digest);
  snprintf(text, sizeof text, "AWS4-HMAC-SHA256\n%s\n%s/%s/%s/aws4_request\n%s", when, s->date, s->region, s->service,
           digest);
  unsigned char signature[32];
  mac_again(s, text, signature);
  hex(signature, digest);
  n = snprintf(out, size,
               "POST %s HTTP/1.1\r\nHost: %s\r\nContent-Type: %s\r\nX-Amz-Target: TrentService.%s\r\nX-Amz-Date: %s\r\n"
               "Authorization: AWS4-HMAC-SHA256 Credential=%s/%s/%s/%s/aws4_request, SignedHeaders=%s, "
               "Signature=%s\r\nContent-Length: %zu\r\n\r\n",
               s->path, host, TYPE, operation, when, s->access_key, s->date, s->region, s->service, SIGNED, digest,
               length);
  if (n < 0 || (size_t)n + length > size) return 0;
  memcpy(out + n, body, length);
  return (size_t)n + length;
}
