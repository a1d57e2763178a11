// Tests the readers of configuration files: JSON, and text in the encodings in which people save it.
#include "base/json.h"

#include <unistd.h>

#include "base/text.h"
#include "check.h"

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
  static const char *const bad[] = {"",      "{",       "[,]",         "{\"a\":}",    "{\"a\" 1}",
                                    "[1 2]", "\"\\x\"", "\"\\ud800\"", "\"\\u0000\"", "tru",
                                    "[1]]",  "nul",     "\"a",         "-",           "99999999999999999999",
                                    "{a:1}", "\"\t\"",  "[1,,]",       "[1 /* 2]",    "/",
                                    "[1] /"};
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

// w, sharp s, U+1D4AB and white space.
#define TEXT "w\xC3\x9F\xF0\x9D\x92\xAB \t\r\n"
#define LITTLE "w\0\xDF\0\x35\xD8\xAB\xDC \0\t\0\r\0\n\0"
#define BIG "\0w\0\xDF\xD8\x35\xDC\xAB\0 \0\t\0\r\0\n"
#define FORM(name, bytes, text) \
  { name, bytes, sizeof bytes - 1, text }

static const struct {
  const char *name, *bytes;
  size_t size;
  const char *text;  // NULL: the file is refused
} forms[] = {
    FORM("UTF-8", TEXT, TEXT),
    FORM("UTF-8 with a mark", "\xEF\xBB\xBF" TEXT, TEXT),
    FORM("UTF-16LE with a mark", "\xFF\xFE" LITTLE, TEXT),
    FORM("UTF-16BE with a mark", "\xFE\xFF" BIG, TEXT),
    FORM("UTF-16 that grows most", "\xFE\xFF\x65\xE5\x65\xE5\x65\xE5\x65\xE5",
         "\xE6\x97\xA5\xE6\x97\xA5\xE6\x97\xA5\xE6\x97\xA5"),
    FORM("one letter", "w", "w"),
    FORM("nothing", "", ""),
    FORM("only a mark", "\xFF\xFE", ""),
    FORM("UTF-16LE without a mark", "{\0}\0", NULL),
    FORM("UTF-16BE without a mark", "\0{\0}", NULL),
    FORM("UTF-16 with half a unit", "\xFF\xFEw\0w", NULL),
    FORM("UTF-16 with a lone high surrogate", "\xFF\xFE" LITTLE "\0\xD8", NULL),
    FORM("UTF-16 with a lone low surrogate", "\xFE\xFF\xDC\0" BIG, NULL),
    FORM("UTF-32", "\xFF\xFE\0\0w\0\0\0", NULL),
    FORM("Latin-1", "Pr\374fung", NULL),
    FORM("Latin-1 after a mark", "\xEF\xBB\xBFPr\374fung", NULL),
    FORM("an unfinished letter", "\xE4", NULL),
    FORM("a surrogate in UTF-8", "\xED\xA0\x80", NULL),
    FORM("an overlong form", "\xC0\xAF", NULL),
};

static void Text_is_UTF8_or_what_its_byte_order_mark_announces(void) {
  char path[] = "/tmp/strongroom-text-XXXXXX";
  int fd = mkstemp(path);
  for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
    CHECK_EQUAL(ftruncate(fd, 0), 0);
    CHECK_EQUAL(lseek(fd, 0, SEEK_SET), 0);
    CHECK_EQUAL(write(fd, forms[i].bytes, forms[i].size), (ssize_t)forms[i].size);
    char error[256] = "";
    size_t size = 0;
    char *text = sr_text_read(path, forms[i].size, &size, error, sizeof error);
    bool good = forms[i].text != NULL ? text != NULL && size == strlen(text) && strcmp(text, forms[i].text) == 0
                                      : text == NULL && strstr(error, path) && strstr(error, "Save it as UTF-8");
    if (!good) fprintf(stderr, "    %s: %s\n", forms[i].name, error);
    CHECK(good);
    sr_text_free(text, size);
    CHECK(forms[i].size == 0 || sr_text_read(path, forms[i].size - 1, &size, error, sizeof error) == NULL);
  }
  close(fd);
  unlink(path);
}

int main(void) {
  RUN(Only_well_formed_JSON_is_accepted);
  RUN(Text_is_UTF8_or_what_its_byte_order_mark_announces);
  return CHECK_END();
}
