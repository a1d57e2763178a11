// Tests the CBOR reader and writer, which decode and encode requests and replies.
#include "base/cbor.h"
#include "check.h"

static sr_reader reader(const void *data, size_t size) { return (sr_reader){.data = data, .size = size}; }

static void Integers_have_one_encoding(void) {
  static const uint64_t values[] = {0, 1, 23, 24, 255, 256, 65535, 65536, 0xFFFFFFFF, 0x100000000, UINT64_MAX};
  static const size_t sizes[] = {1, 1, 1, 2, 2, 3, 3, 5, 5, 9, 9};
  for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
    uint8_t room[16];
    uint64_t back = 1;
    sr_writer w;
    sr_writer_init(&w, room, sizeof room);
    sr_put_uint(&w, values[i]);
    CHECK_EQUAL(w.size, sizes[i]);
    sr_reader r = reader(w.data, w.size);
    CHECK(sr_get_uint(&r, &back) && back == values[i]);
    for (size_t cut = 0; cut < w.size; cut++) {
      r = reader(w.data, cut);
      CHECK(!sr_get_uint(&r, &back));
    }
  }
  static const char *const longer[] = {"\x18\x17", "\x19\x00\xFF", "\x1A\x00\x00\xFF\xFF",
                                       "\x1B\x00\x00\x00\x00\xFF\xFF\xFF\xFF"};
  static const size_t longer_sizes[] = {2, 3, 5, 9};
  for (size_t i = 0; i < 4; i++) {
    sr_reader r = reader(longer[i], longer_sizes[i]);
    uint64_t back;
    CHECK(!sr_get_uint(&r, &back));
  }
}

static void Wrong_lengths_are_refused_before_anything_is_allocated(void) {
  sr_bytes bytes;
  size_t count;
  sr_reader r = reader(
      "\x5A\x7F\xFF\xFF\xFF"
      "abc",
      8);
  CHECK(!sr_get_bytes(&r, &bytes, SIZE_MAX));
  r = reader(
      "\x44"
      "abcd",
      5);
  CHECK(!sr_get_bytes(&r, &bytes, 3));
  r = reader("\x9B\x00\x00\x00\x01\x00\x00\x00\x00", 9);
  CHECK(!sr_get_array(&r, &count));
  r = reader("\x84\x01\x02", 3);
  CHECK(!sr_get_array(&r, &count));
  r = reader("\x9F\x01\xFF", 3);  // indefinite length
  CHECK(!sr_get_array(&r, &count));
  r = reader("\x20", 1);  // a negative number
  uint64_t value;
  CHECK(!sr_get_uint(&r, &value));
}

static void Text_must_be_UTF8(void) {
  static const struct {
    const char *text;
    bool good;
  } cases[] = {{"plain", true},
               {"\xC3\xA4", true},
               {"\xE2\x82\xAC", true},
               {"\xF0\x9F\x94\x91", true},
               {"\xC0\x80", false},
               {"\xC3", false},
               {"\xE0\x80\x80", false},
               {"\xED\xA0\x80", false},
               {"\xF4\x90\x80\x80", false},
               {"\xFF", false},
               {"\x80", false}};
  for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
    uint8_t room[16];
    sr_writer w;
    sr_bytes text;
    sr_writer_init(&w, room, sizeof room);
    sr_put_text(&w, (const uint8_t *)cases[i].text, strlen(cases[i].text));
    sr_reader r = reader(w.data, w.size);
    CHECK_EQUAL(sr_get_text(&r, &text, 16), cases[i].good);
  }
}

static void A_writer_grows_and_stops_at_the_frame_limit(void) {
  uint8_t room[8];
  static uint8_t much[600000];
  sr_writer w;
  sr_writer_init(&w, room, sizeof room);
  size_t mark = sr_frame_begin(&w);
  sr_put_bytes(&w, much, sizeof much);
  sr_frame_end(&w, mark);
  CHECK(!w.failed);
  CHECK_EQUAL((size_t)w.data[0] << 24 | (size_t)w.data[1] << 16 | (size_t)w.data[2] << 8 | w.data[3], w.size - 4);
  sr_put_bytes(&w, much, sizeof much);
  CHECK(w.failed);
  sr_writer_free(&w);
}

static void Added_fields_are_skipped_only_if_they_follow_the_protocol(void) {
  static const struct {
    const char *bytes;
    size_t count;
    bool good;
  } cases[] = {{"\x01\x41\x01\x61z\xF4\xF5\xF6", 6, true},
               {"\x82\x81\x80\x18\xFF", 1, true},
               {"\x01", 2, false},
               {"\x82\x81\x01", 1, false},
               {"\x43\x01", 1, false},
               {"\xA0", 1, false},
               {"\x20", 1, false},
               {"\x9F\xFF", 1, false}};
  for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
    sr_reader r = reader(cases[i].bytes, strlen(cases[i].bytes));
    CHECK_EQUAL(sr_skip(&r, cases[i].count), cases[i].good);
    CHECK(!cases[i].good || r.offset == r.size);
  }
}

static void An_arena_is_bounded(void) {
  sr_arena a = {0};
  CHECK(sr_arena_take(&a, 3u << 20) != NULL);
  CHECK(sr_arena_take(&a, 2u << 20) == NULL);
  CHECK(sr_arena_take(&a, SIZE_MAX - 8) == NULL);
  sr_arena_free(&a);
}

int main(void) {
  RUN(Integers_have_one_encoding);
  RUN(Wrong_lengths_are_refused_before_anything_is_allocated);
  RUN(Text_must_be_UTF8);
  RUN(A_writer_grows_and_stops_at_the_frame_limit);
  RUN(Added_fields_are_skipped_only_if_they_follow_the_protocol);
  RUN(An_arena_is_bounded);
  return CHECK_END();
}
