#include "reference.h"

#include <stdint.h>
#include <string.h>

static const char mark[16] = "strongroom-key-1";

bool reference_read(const BIGNUM *private_number, CK_OBJECT_HANDLE *key) {
  static const uint8_t zero[8];
  uint8_t bytes[32];
  if (private_number == NULL || BN_bn2binpad(private_number, bytes, sizeof bytes) != sizeof bytes) return false;
  if (memcmp(bytes, mark, sizeof mark) != 0 || memcmp(bytes + 16, zero, sizeof zero) != 0) return false;
  *key = 0;
  for (int i = 24; i < 32; i++) *key = *key << 8 | bytes[i];
  return true;
}

BIGNUM *reference_to(CK_OBJECT_HANDLE key) {
  uint8_t bytes[32] = {0};
  memcpy(bytes, mark, sizeof mark);
  for (int i = 31; i >= 24; i--, key >>= 8) bytes[i] = (uint8_t)key;
  return BN_bin2bn(bytes, sizeof bytes, NULL);
}
