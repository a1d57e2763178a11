#include "base/text.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/system.h"

void sr_text_free(char *text, size_t size) {
  if (text != NULL) sr_wipe(text, size);
  free(text);
}

static size_t put_utf8(char *out, uint32_t c) {
  if (c < 0x80) {
    out[0] = (char)c;
    return 1;
  }
  size_t length = c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
  for (size_t i = length - 1; i > 0; i--, c >>= 6) out[i] = (char)(0x80 | (c & 63));
  out[0] = (char)((0xF00 >> length & 0xFF) | c);
  return length;
}

static uint32_t unit_at(const uint8_t *text, size_t at, bool big_endian) {
  return (uint32_t)text[at + (big_endian ? 0 : 1)] << 8 | text[at + (big_endian ? 1 : 0)];
}

// Replaces an incomplete surrogate pair by U+FFFD.
static size_t utf16_to_utf8(const uint8_t *text, size_t size, bool big_endian, char *out) {
  size_t written = 0;
  for (size_t at = 0; at + 1 < size; at += 2) {
    uint32_t c = unit_at(text, at, big_endian);
    if (c >= 0xD800 && c < 0xE000) {
      uint32_t low = c < 0xDC00 && at + 3 < size ? unit_at(text, at + 2, big_endian) : 0;
      bool pair = low >= 0xDC00 && low < 0xE000;
      c = pair ? 0x10000 + ((c - 0xD800) << 10) + (low - 0xDC00) : 0xFFFD;
      if (pair) at += 2;
    }
    written += put_utf8(out + written, c);
  }
  return written;
}

// Converts the text to UTF-8. Takes ownership of the text and returns it or a new one. If there is no byte-order mark,
// a zero byte in the first character means UTF-16, because no text contains the character U+0000.
static char *to_utf8(char *text, size_t *size, const char *path, char *error, size_t error_size) {
  const uint8_t *bytes = (const uint8_t *)text;
  size_t length = *size;
  if (length >= 3 && memcmp(bytes, "\xEF\xBB\xBF", 3) == 0) {
    memmove(text, text + 3, length - 3 + 1);
    *size = length - 3;
    return text;
  }
  bool marked = length >= 2 && (memcmp(bytes, "\xFF\xFE", 2) == 0 || memcmp(bytes, "\xFE\xFF", 2) == 0);
  if (!marked && (length < 2 || (bytes[0] == 0) == (bytes[1] == 0))) return text;
  bool big_endian = marked ? bytes[0] == 0xFE : bytes[0] == 0;
  size_t mark = marked ? 2 : 0;
  char *converted = malloc(
      length / 2 * 3 + 1);  // two bytes of UTF-16 give at most three bytes of UTF-8, and a surrogate pair gives four
  if (converted == NULL) snprintf(error, error_size, "cannot read %s: out of memory", path);
  else {
    *size = utf16_to_utf8(bytes + mark, length - mark, big_endian, converted);
    converted[*size] = '\0';
  }
  sr_text_free(text, length);
  return converted;
}

char *sr_text_read(const char *path, size_t max, size_t *size, char *error, size_t error_size) {
  int fd = sr_file_open(path);
  struct sr_file_status status;
  if (fd < 0 || !sr_file_status(fd, &status)) {
    snprintf(error, error_size, "cannot read %s: %s", path, strerror(errno));
    if (fd >= 0) close(fd);
    return NULL;
  }
  char *text = NULL;
  if (!status.is_regular || status.size < 0 || (size_t)status.size > max) {
    snprintf(error, error_size, "cannot read %s: it is not a file of at most %zu bytes", path, max);
  } else if ((text = malloc((size_t)status.size + 1)) == NULL) {
    snprintf(error, error_size, "cannot read %s: out of memory", path);
  } else {
    size_t n = 0;
    for (ssize_t got; n < (size_t)status.size; n += (size_t)got) {
      got = read(fd, text + n, (size_t)status.size - n);
      if (got < 0 && errno == EINTR) got = 0;
      else if (got <= 0) break;
    }
    text[n] = '\0';
    *size = n;
  }
  close(fd);
  return text == NULL ? NULL : to_utf8(text, size, path, error, error_size);
}
