#include "rejection.h"

#include <stdbool.h>
#include <string.h>
#include <sys/random.h>

#include "base/pbkdf2.h"

enum { LARGEST_KEY = 2048, PADDING = 11 };  // bytes; RFC 8017, 7.2.1

static uint8_t secret[32];
static bool is_ready;

void rejection_prepare(void) {
  if (!is_ready) is_ready = getrandom(secret, sizeof secret, 0) == sizeof secret;
}

// The first two bytes choose the length of the message, from 0 to the longest that fits into the padding.
int rejection_message(const uint8_t *ciphertext, size_t size, size_t key_size, uint8_t *out) {
  uint8_t made[2 + LARGEST_KEY];
  if (!is_ready || key_size > LARGEST_KEY || key_size < PADDING ||
      !sr_pbkdf2(secret, sizeof secret, ciphertext, size, 1, made, 2 + key_size - PADDING))
    return -1;
  int length = (made[0] << 8 | made[1]) % (int)(key_size - PADDING + 1);
  memcpy(out, made + 2, (size_t)length);
  return length;
}
