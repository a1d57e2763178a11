#include "base/pbkdf2.h"

#include <openssl/err.h>
#include <openssl/evp.h>

#include "base/fork.h"

bool sr_pbkdf2(const void *secret, size_t secret_size, const uint8_t *salt, size_t salt_size, int rounds, uint8_t *out,
               size_t out_size) {
  sr_openssl_enter();
  bool good =
      PKCS5_PBKDF2_HMAC(secret, (int)secret_size, salt, (int)salt_size, rounds, EVP_sha256(), (int)out_size, out) == 1;
  ERR_clear_error();
  sr_openssl_leave();
  return good;
}
