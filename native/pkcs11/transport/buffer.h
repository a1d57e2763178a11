// A queue of bytes that leaves no plaintext behind when it grows or is freed.
#ifndef STRONGROOM_BUFFER_H
#define STRONGROOM_BUFFER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The bytes [start, end) are in use.
struct sr_buffer {
  uint8_t *data;
  size_t start, end, capacity;
};

// These two return false if there is not enough memory.
bool sr_buffer_reserve(struct sr_buffer *b, size_t more);
bool sr_buffer_append(struct sr_buffer *b, const void *data, size_t size);
// Clears the bytes that were used, and moves the others to the front if that is cheap.
void sr_buffer_tidy(struct sr_buffer *b);
// Makes an empty buffer start at its front again. It clears nothing, so it is only for encrypted data.
void sr_buffer_rewind(struct sr_buffer *b);
void sr_buffer_free(struct sr_buffer *b);

#endif
