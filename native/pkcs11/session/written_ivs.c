// IVs and buffers are each in two hash tables, a current and a previous one. When the current table is full, the
// previous one is emptied and becomes the current one. So entries are never removed one by one.
#include "session/written_ivs.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { IV_SLOTS = 1 << 19, BUFFER_SLOTS = 1 << 16 };
_Static_assert(SR_RECENT_IVS + 2 * SR_IV_BUFFERS < IV_SLOTS * 3 / 4 && SR_IV_BUFFERS < BUFFER_SLOTS * 3 / 4,
               "linear probing needs free slots");

struct iv {
  uint8_t bytes[12];  // a longer IV is folded with XOR, which keeps 96 of its bits
  uint8_t size;       // 0: the slot is free
};

struct buffer {
  uintptr_t address;  // 0: the slot is free
  struct iv iv;
};

struct tables {
  struct iv ivs[2][IV_SLOTS];
  struct buffer buffers[2][BUFFER_SLOTS];
  unsigned current_ivs, current_buffers;
  unsigned iv_count, buffer_count;  // in the current tables, without the IVs that were carried over
};
_Static_assert(sizeof(struct tables) <= (16 << 20) + 16, "the manual states this size");

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct tables *tables;  // guarded by the lock; allocated for the first IV and never freed

// FNV-1a. Its upper bits are mixed best.
static size_t hash(const void *data, size_t size) {
  uint64_t h = 0xCBF29CE484222325u;
  for (size_t i = 0; i < size; i++) h = (h ^ ((const uint8_t *)data)[i]) * 0x100000001B3u;
  return (size_t)(h * 0x9E3779B97F4A7C15u >> 32);
}

static struct iv fold(const uint8_t *bytes, size_t size) {
  struct iv iv = {.size = (uint8_t)size};
  for (size_t i = 0; i < size; i++) iv.bytes[i % sizeof iv.bytes] ^= bytes[i];
  return iv;
}

// Returns the slot that has the IV, or else the free slot for it.
static struct iv *iv_slot(unsigned table, const struct iv *iv) {
  for (size_t i = hash(iv, sizeof *iv);; i++) {
    struct iv *slot = &tables->ivs[table][i % IV_SLOTS];
    if (slot->size == 0 || memcmp(slot, iv, sizeof *iv) == 0) return slot;
  }
}

static struct buffer *buffer_slot(uintptr_t address) {
  for (size_t i = hash(&address, sizeof address);; i++) {
    struct buffer *slot = &tables->buffers[tables->current_buffers][i % BUFFER_SLOTS];
    if (slot->address == 0 || slot->address == address) return slot;
  }
}

// The last IV of each buffer is carried over, because the buffer may still contain it.
static void forget_previous_ivs(void) {
  tables->current_ivs ^= 1;
  tables->iv_count = 0;
  memset(tables->ivs[tables->current_ivs], 0, sizeof tables->ivs[0]);
  for (unsigned table = 0; table < 2; table++) {
    for (size_t i = 0; i < BUFFER_SLOTS; i++) {
      const struct buffer *buffer = &tables->buffers[table][i];
      if (buffer->address != 0) *iv_slot(tables->current_ivs, &buffer->iv) = buffer->iv;
    }
  }
}

static void keep_iv(const struct iv *iv) {
  struct iv *slot = iv_slot(tables->current_ivs, iv);
  if (slot->size != 0) return;
  *slot = *iv;
  if (++tables->iv_count == SR_RECENT_IVS) forget_previous_ivs();
}

static void keep_buffer(uintptr_t address, const struct iv *iv) {
  struct buffer *slot = buffer_slot(address);
  tables->buffer_count += slot->address == 0;
  *slot = (struct buffer){address, *iv};
  if (tables->buffer_count < SR_IV_BUFFERS) return;
  tables->current_buffers ^= 1;
  tables->buffer_count = 0;
  memset(tables->buffers[tables->current_buffers], 0, sizeof tables->buffers[0]);
}

bool sr_written_ivs_add(const void *buffer, const uint8_t *bytes, size_t size) {
  struct iv iv = fold(bytes, size);
  sr_written_ivs_lock();
  if (tables == NULL) tables = calloc(1, sizeof *tables);
  bool added = tables != NULL;
  if (added) {
    keep_buffer((uintptr_t)buffer, &iv);
    keep_iv(&iv);
  }
  sr_written_ivs_unlock();
  return added;
}

bool sr_written_ivs_find(const uint8_t *bytes, size_t size) {
  if (size > UINT8_MAX) return false;
  struct iv iv = fold(bytes, size);
  sr_written_ivs_lock();
  bool found = tables != NULL && (iv_slot(0, &iv)->size != 0 || iv_slot(1, &iv)->size != 0);
  if (found) keep_iv(&iv);
  sr_written_ivs_unlock();
  return found;
}

void sr_written_ivs_lock(void) { pthread_mutex_lock(&lock); }

void sr_written_ivs_unlock(void) { pthread_mutex_unlock(&lock); }

void sr_written_ivs_reset_lock(void) { pthread_mutex_init(&lock, NULL); }
