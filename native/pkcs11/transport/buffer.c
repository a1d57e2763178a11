#include "transport/buffer.h"

#include <stdlib.h>
#include <string.h>

#include "base/system.h"

enum {
  FIRST_CAPACITY = 32 << 10,
  MAX_KEPT = 256 << 10,  // a larger buffer is freed after use
};

void sr_buffer_free(struct sr_buffer *b) {
  if (b->data != NULL) sr_wipe(b->data, b->end);
  free(b->data);
  *b = (struct sr_buffer){0};
}

void sr_buffer_tidy(struct sr_buffer *b) {
  size_t used = b->end - b->start;
  if (b->start == 0 || b->start < used) return;
  memcpy(b->data, b->data + b->start, used);
  sr_wipe(b->data + used, b->start);
  b->start = 0;
  b->end = used;
  if (used == 0 && b->capacity > MAX_KEPT) sr_buffer_free(b);
}

bool sr_buffer_reserve(struct sr_buffer *b, size_t more) {
  if (b->capacity - b->end >= more) return true;
  size_t used = b->end - b->start, capacity = b->capacity == 0 ? FIRST_CAPACITY : b->capacity;
  while (capacity < used + more) capacity *= 2;
  uint8_t *data = malloc(capacity);
  if (data == NULL) return false;
  if (used > 0) memcpy(data, b->data + b->start, used);
  sr_buffer_free(b);
  *b = (struct sr_buffer){data, 0, used, capacity};
  return true;
}

bool sr_buffer_append(struct sr_buffer *b, const void *data, size_t size) {
  if (size == 0) return true;
  if (!sr_buffer_reserve(b, size)) return false;
  memcpy(b->data + b->end, data, size);
  b->end += size;
  return true;
}

void sr_buffer_rewind(struct sr_buffer *b) {
  if (b->start < b->end) return;
  b->start = b->end = 0;
  if (b->capacity > MAX_KEPT) sr_buffer_free(b);
}
