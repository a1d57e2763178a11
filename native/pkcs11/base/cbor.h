// The subset of CBOR (RFC 8949) that the protocol uses: definite lengths, unsigned integers in the shortest form, byte
// and text strings, arrays, true, false and null. Everything else is refused. The generated codec (protocol.g.c) calls
// these functions.
//
// Limits: a writer never grows beyond SR_WRITER_LIMIT. A reader refuses lengths and counts that do not fit into the
// rest of the frame, so wrong lengths allocate no memory. An arena allocates at most SR_ARENA_LIMIT bytes.
#ifndef STRONGROOM_CBOR_H
#define STRONGROOM_CBOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/system.h"

#define SR_WRITER_LIMIT (1114112u + 4u)
#define SR_ARENA_LIMIT (4u << 20)

// A byte or text string. It points into memory that something else owns. `present` is false for null.
typedef struct {
  const uint8_t *data;
  size_t size;
  bool present;
} sr_bytes;

struct sr_piece {
  const uint8_t *data;
  size_t size;
};

// Starts with the caller's buffer and moves to the heap when it grows. `failed` stays true after an allocation failed
// or the limit was exceeded.
typedef struct {
  uint8_t *data;
  size_t size;
  size_t capacity;
  bool owned;
  bool failed;
  // If this is set, the first long string is not copied. It must stay valid until the frame is sent for the last
  // time. Such a writer can have only one frame.
  bool may_borrow;
  struct sr_piece borrowed;
  size_t borrowed_at;  // its place in `data`
} sr_writer;

typedef struct {
  const uint8_t *data;
  size_t size;
  size_t offset;
} sr_reader;

struct sr_arena_block;
typedef struct {
  struct sr_arena_block *blocks;
  size_t taken;
} sr_arena;

void sr_writer_init(sr_writer *w, uint8_t *buffer, size_t capacity);
void sr_writer_free(sr_writer *w);  // clears what was written, because it may contain a PIN
static inline size_t sr_writer_total(const sr_writer *w) { return w->size + w->borrowed.size; }
// Lists everything that was written, and returns the number of pieces.
enum { SR_WRITER_PIECES = 3 };
unsigned sr_writer_pieces(const sr_writer *w, struct sr_piece pieces[SR_WRITER_PIECES]);
void sr_put_array(sr_writer *w, size_t count);
void sr_put_uint(sr_writer *w, uint64_t value);
void sr_put_bytes(sr_writer *w, const uint8_t *data, size_t size);
void sr_put_text(sr_writer *w, const uint8_t *data, size_t size);
void sr_put_bool(sr_writer *w, bool value);
void sr_put_null(sr_writer *w);
size_t sr_frame_begin(sr_writer *w);           // reserves space for the length; returns its position
void sr_frame_end(sr_writer *w, size_t mark);  // writes the length

// All of these return false if the next item has another type. The reader must not be used after that.
bool sr_get_array(sr_reader *r, size_t *count);
bool sr_get_uint(sr_reader *r, uint64_t *value);
bool sr_get_bytes(sr_reader *r, sr_bytes *out, size_t max);
bool sr_get_text(sr_reader *r, sr_bytes *out, size_t max);  // UTF-8 is checked
bool sr_get_bool(sr_reader *r, bool *value);
bool sr_get_null(sr_reader *r);            // if null is next, consumes it and returns true; otherwise changes nothing
bool sr_skip(sr_reader *r, size_t count);  // skips fields that a later version of the protocol has added

void *sr_arena_take(sr_arena *a,
                    size_t size);  // zeroed and aligned; NULL if there is not enough memory or the limit is exceeded
void sr_arena_free(sr_arena *a);   // clears the memory before freeing it

// RFC 3629: no overlong forms, no surrogates, nothing above U+10FFFF.
bool sr_is_utf8(const uint8_t *p, size_t n);

#endif
