#include "pem.h"

#include <stdlib.h>
#include <string.h>

enum { LINE = 1024, MAX_LENGTH = 64 << 10 };

static const char begin[] = "-----BEGIN ", end[] = "-----END ";

static bool is_wanted(const char *line, const char *const labels[]) {
  const char *label = line + sizeof begin - 1;
  for (; *labels != NULL; labels++)
    if (strncmp(label, *labels, strlen(*labels)) == 0 && strncmp(label + strlen(*labels), "-----", 5) == 0) return true;
  return false;
}

static bool append(char *text, size_t *size, const char *line) {
  size_t more = strlen(line);
  if (*size + more > MAX_LENGTH) return false;
  memcpy(text + *size, line, more);
  *size += more;
  return true;
}

// Only a wanted block is read to its end, so that certificates, and keys of other types, cost next to nothing.
bool pem_read(OSSL_CORE_BIO *in, const char *const labels[], struct pem_block *out) {
  char line[LINE];
  do {
    if (host_input.gets(in, line, sizeof line) <= 0) return false;
  } while (strncmp(line, begin, sizeof begin - 1) != 0);
  char *text = is_wanted(line, labels) ? malloc(MAX_LENGTH) : NULL;
  if (text == NULL) return false;
  size_t size = 0;
  bool more = append(text, &size, line);
  while (more && strncmp(line, end, sizeof end - 1) != 0)
    more = host_input.gets(in, line, sizeof line) > 0 && append(text, &size, line);
  *out = (struct pem_block){0};
  host.ERR_set_mark();
  BIO *block = more ? host.BIO_new_mem_buf(text, (int)size) : NULL;
  bool good = block != NULL && host.PEM_read_bio(block, &out->label, &out->header, &out->der, &out->size) == 1;
  host.BIO_free(block);
  host.ERR_pop_to_mark();
  explicit_bzero(text, size);
  free(text);
  return good;
}

void pem_free(struct pem_block *block) {
  if (block->der != NULL) host.OPENSSL_cleanse(block->der, (size_t)block->size);
  host_free(block->label);
  host_free(block->header);
  host_free(block->der);
}
