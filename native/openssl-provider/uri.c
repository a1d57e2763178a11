#include "uri.h"

#include <stdlib.h>
#include <string.h>

#include "errors.h"

static const char scheme[] = "pkcs11:";

static int digit(char c) {
  return c >= '0' && c <= '9'   ? c - '0'
         : c >= 'a' && c <= 'f' ? c - 'a' + 10
         : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                : -1;
}

// Replaces %xx (RFC 3986, 2.1) in place. Returns the length, or -1 if it is wrong.
static long decode(char *text) {
  char *out = text;
  for (const char *in = text; *in != '\0'; in++) {
    if (*in != '%') {
      *out++ = *in;
      continue;
    }
    int high = digit(in[1]), low = high < 0 ? -1 : digit(in[2]);
    if (low < 0) return -1;
    *out++ = (char)(high << 4 | low);
    in += 2;
  }
  *out = '\0';
  return out - text;
}

static bool read_type(const char *value, struct uri *out) {
  out->names_class = true;
  out->search.class = strcmp(value, "public") == 0 ? CKO_PUBLIC_KEY : CKO_PRIVATE_KEY;
  return strcmp(value, "public") == 0 || strcmp(value, "private") == 0;
}

// Names of the token's maker, model and slot don't tell keys apart here.
static bool is_ignored(const char *name) {
  static const char *const names[] = {"manufacturer",        "model",           "library-manufacturer",
                                      "library-description", "library-version", "slot-manufacturer",
                                      "slot-description",    "slot-id",         "module-name",
                                      "module-path"};
  for (size_t i = 0; i < sizeof names / sizeof *names; i++)
    if (strcmp(name, names[i]) == 0) return true;
  return false;
}

static bool read_part(char *name, struct uri *out) {
  char *value = strchr(name, '=');
  if (value == NULL) return false;
  *value++ = '\0';
  long size = decode(value);
  if (size < 0) return false;
  bool has_pin = out->pin != NULL || out->pin_source != NULL;
  if (strcmp(name, "object") == 0) out->search.label = value;
  else if (strcmp(name, "token") == 0) out->search.token = value;
  else if (strcmp(name, "serial") == 0) out->search.serial = value;
  else if (strcmp(name, "type") == 0) return read_type(value, out);
  else if (strcmp(name, "pin-value") == 0 && !has_pin) out->pin = value;
  else if (strcmp(name, "pin-source") == 0 && !has_pin) out->pin_source = value;
  else if (strcmp(name, "id") == 0) out->search.id = (uint8_t *)value, out->search.id_size = (size_t)size;
  else return is_ignored(name);
  return true;
}

bool uri_parse(const char *text, struct uri *out) {
  *out = (struct uri){.search.class = CKO_PRIVATE_KEY, .text = strdup(text), .text_size = strlen(text)};
  if (out->text == NULL) return false;
  bool good = strncmp(text, scheme, sizeof scheme - 1) == 0;
  char *rest = good ? out->text + sizeof scheme - 1 : NULL, *part;
  for (unsigned number = 1; good && (part = strsep(&rest, ";?&")) != NULL; number++) {
    good = part[0] == '\0' || read_part(part, out);
    // The part may be the end of a password that contains a separator, so only its number is named.
    if (!good)
      key_error(CLOUDHSM_R_URI,
                "the provider can't use attribute %u of the URI. It knows object, id, type (private or public), token, "
                "serial, and one pin-value or pin-source. In values, write ; ? & and %% as %%3B %%3F %%26 and %%25",
                number);
  }
  if (good) return true;
  uri_free(out);
  return false;
}

void uri_free(struct uri *uri) {
  explicit_bzero(uri->text, uri->text_size);
  free(uri->text);
  uri->text = uri->pin = uri->pin_source = NULL;
}
