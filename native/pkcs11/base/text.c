#include "base/text.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cbor.h"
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

// iconv would load a module for this, which fails after chroot. An incomplete surrogate pair becomes invalid UTF-8.
static size_t utf16_to_utf8(const uint8_t *text, size_t size, bool big_endian, char *out) {
  size_t written = 0;
  for (size_t at = 0; at + 1 < size; at += 2) {
    uint32_t c = unit_at(text, at, big_endian), low = at + 3 < size ? unit_at(text, at + 2, big_endian) : 0;
    if ((c & 0xFC00) == 0xD800 && (low & 0xFC00) == 0xDC00) {
      c = 0x10000 + ((c - 0xD800) << 10) + (low - 0xDC00);
      at += 2;
    }
    written += put_utf8(out + written, c);
  }
  return written;
}

// Returns a copy in UTF-8, without the byte order mark.
static char *decode(const uint8_t *bytes, size_t length, size_t *size, const char *path, char *error,
                    size_t error_size) {
  char *text = malloc(length / 2 * 3 + 2);  // two bytes of UTF-16 give at most three bytes of UTF-8
  if (text == NULL) {
    snprintf(error, error_size, "cannot read %s: out of memory", path);
    return NULL;
  }
  if (length >= 2 && length % 2 == 0 && (unit_at(bytes, 0, true) == 0xFEFF || unit_at(bytes, 0, false) == 0xFEFF)) {
    *size = utf16_to_utf8(bytes + 2, length - 2, bytes[0] == 0xFE, text);
  } else {
    size_t mark = length >= 3 && memcmp(bytes, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    *size = length - mark;
    memcpy(text, bytes + mark, *size);
  }
  text[*size] = '\0';
  // UTF-16 without a mark can be valid UTF-8, but it has zero bytes.
  if (strlen(text) == *size && sr_is_utf8((const uint8_t *)text, *size)) return text;
  snprintf(error, error_size, "cannot read %s: it is not UTF-8. Save it as UTF-8, with keys and certificates in PEM",
           path);
  sr_text_free(text, *size);
  return NULL;
}

char *sr_text_read(const char *path, size_t max, size_t *size, char *error, size_t error_size) {
  int fd = sr_file_open(path);
  struct sr_file_status status;
  if (fd < 0 || !sr_file_status(fd, &status)) {
    snprintf(error, error_size, "cannot read %s: %s", path, strerror(errno));
    if (fd >= 0) close(fd);
    return NULL;
  }
  char *saved = NULL, *text = NULL;
  if (!status.is_regular || status.size < 0 || (size_t)status.size > max) {
    snprintf(error, error_size, "cannot read %s: it is not a file of at most %zu bytes", path, max);
  } else if ((saved = malloc((size_t)status.size + 1)) == NULL) {
    snprintf(error, error_size, "cannot read %s: out of memory", path);
  } else {
    size_t n = 0;
    for (ssize_t got; n < (size_t)status.size; n += (size_t)got) {
      got = read(fd, saved + n, (size_t)status.size - n);
      if (got < 0 && errno == EINTR) got = 0;
      else if (got <= 0) break;
    }
    text = decode((const uint8_t *)saved, n, size, path, error, error_size);
    sr_text_free(saved, n);
  }
  close(fd);
  return text;
}
