#ifndef STRONGROOM_KEYS_REJECTION_H
#define STRONGROOM_KEYS_REJECTION_H

#include <stddef.h>
#include <stdint.h>

// Implicit rejection for HSMs of earlier releases: a pseudo-random message for a ciphertext with wrong PKCS#1 v1.5
// padding. Only this process and its forks return the same message. `key_size` is the modulus's length in bytes, and
// the room at `out`. Returns the message's length, or -1 if the system refuses.
int rejection_message(const uint8_t *ciphertext, size_t size, size_t key_size, uint8_t *out);

// Call it once in the life of the process, before it forks.
void rejection_prepare(void);

#endif
