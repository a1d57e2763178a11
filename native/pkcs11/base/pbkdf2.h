#ifndef STRONGROOM_PBKDF2_H
#define STRONGROOM_PBKDF2_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// PBKDF2-HMAC-SHA-256 (RFC 8018, 5.2), for the OpenSSL engine and provider. Call it after C_Initialize.
bool sr_pbkdf2(const void *secret, size_t secret_size, const uint8_t *salt, size_t salt_size, int rounds, uint8_t *out,
               size_t out_size);

#endif
