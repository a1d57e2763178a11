// Tests the readers of configuration files: JSON, and text in the encodings in which people save it.
#include "base/json.h"

#include <unistd.h>

#include "check.h"
#include "base/text.h"

static void Only_well_formed_JSON_is_accepted(void) {
  char error[128];
  const char *good = " {\"a\": [1, -2, 3.5e2, true, null], \"b\\u00e4\\ud83d\\udd11\": {\"c\": \"x\\n\\\"y\"}} ";
  sr_json_document *d = sr_json_parse(good, strlen(good), error, sizeof error);
  CHECK(d != NULL);
  if (d != NULL) {
    const sr_json *root = sr_json_root(d), *b = sr_json_member(root, "b\xC3\xA4\xF0\x9F\x94\x91");
    CHECK(b != NULL && strcmp(sr_json_text(b, "c"), "x\n\"y") == 0);
    CHECK_EQUAL(sr_json_member(root, "a")->first->next->number, -2);
    sr_json_free(d);
  }
  static const char *const bad[] = {"",
                                    "{",
                                    "[,]",
                                    "{\"a\":}",
                                    "{\"a\" 1}",
                                    "[1 2]",
                                    "\"\\x\"",
                                    "\"\\ud800\"",
                                    "\"\\u0000\"",
                                    "tru",
                                    "[1]]",
                                    "nul",
                                    "\"a",
                                    "-",
                                    "99999999999999999999",
                                    "{a:1}",
                                    "\"\t\"",
                                    "[1,,]",
                                    "[1 /* 2]",
                                    "/",
                                    "[1] /",
                                    "\"Pr\374fung\"",
                                    "\"\xE4\"",
                                    "\"\xED\xA0\x80\"",
                                    "\"\xC0\xAF\""};
  for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
    d = sr_json_parse(bad[i], strlen(bad[i]), error, sizeof error);
    if (d != NULL) fprintf(stderr, "    taken for JSON: %s\n", bad[i]);
    CHECK(d == NULL);
    sr_json_free(d);
  }
  const char *twice = "{\"a\": {\"a\": 1, \"port\": 1,\n\"port\": 2}}";
  CHECK(sr_json_parse(twice, strlen(twice), error, sizeof error) == NULL);
  CHECK(strcmp(error, "the member \"port\" is given twice at line 2") == 0);
  const char *written = "// why\n{\"a\": [1, 2,], /* two\n */ \"b\": \"/* \xC3\xBC */\",\n} // end";
  d = sr_json_parse(written, strlen(written), error, sizeof error);
  CHECK(d != NULL);
  if (d != NULL) {
    CHECK(strcmp(sr_json_text(sr_json_root(d), "b"), "/* \xC3\xBC */") == 0);
    CHECK(sr_json_member(sr_json_root(d), "a")->first->next->next == NULL);
    sr_json_free(d);
  }
  char deep[64];
  memset(deep, '[', sizeof deep);
  CHECK(sr_json_parse(deep, sizeof deep, error, sizeof error) == NULL);
  CHECK(strstr(error, "nested too deeply") != NULL);
  char many[20000];
  for (size_t i = 0; i < sizeof many; i += 2) memcpy(many + i, i == 0 ? "[1" : ",1", 2);
  CHECK(sr_json_parse(many, sizeof many, error, sizeof error) == NULL);
  CHECK(strstr(error, "too many values") != NULL);
}

// UTF-8 and UTF-16 of either byte order, with and without a byte order mark. SavedTextTests.cs has the same cases.
static void Text_is_the_same_with_any_encoding(void) {
  // w, sharp s, U+1D4AB, white space, U+FFFD. The texts in UTF-16 end with an incomplete surrogate pair, which is read
  // as U+FFFD.
  static const char text[] = "w\xC3\x9F\xF0\x9D\x92\xAB \t\r\n\xEF\xBF\xBD";
#define LITTLE "w\0\xDF\0\x35\xD8\xAB\xDC \0\t\0\r\0\n\0\0\xD8"
#define BIG "\0w\0\xDF\xD8\x35\xDC\xAB\0 \0\t\0\r\0\n\xD8\0"
  static const struct {
    const char *bytes;
    size_t size;
  } saved[] = {{text, sizeof text - 1},
               {"\xEF\xBB\xBFw\xC3\x9F\xF0\x9D\x92\xAB \t\r\n\xEF\xBF\xBD", sizeof text - 1 + 3},
               {"\xFF\xFE" LITTLE, sizeof LITTLE - 1 + 2},
               {"\xFE\xFF" BIG, sizeof BIG - 1 + 2},
               {LITTLE, sizeof LITTLE - 1},
               {BIG, sizeof BIG - 1}};
  char path[] = "/tmp/strongroom-text-XXXXXX", error[256];
  int fd = mkstemp(path);
  for (size_t i = 0; i < sizeof saved / sizeof saved[0]; i++) {
    CHECK_EQUAL(ftruncate(fd, 0), 0);
    CHECK_EQUAL(lseek(fd, 0, SEEK_SET), 0);
    CHECK_EQUAL(write(fd, saved[i].bytes, saved[i].size), (ssize_t)saved[i].size);
    size_t size = 0;
    char *read = sr_text_read(path, 64, &size, error, sizeof error);
    CHECK(read != NULL && size == sizeof text - 1 && memcmp(read, text, sizeof text) == 0);
    sr_text_free(read, size);
    CHECK(sr_text_read(path, saved[i].size - 1, &size, error, sizeof error) == NULL);
  }
  close(fd);
  unlink(path);
}

int main(void) {
  RUN(Only_well_formed_JSON_is_accepted);
  RUN(Text_is_the_same_with_any_encoding);
  return CHECK_END();
}
