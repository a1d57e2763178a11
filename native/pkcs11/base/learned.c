#include "base/learned.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/system.h"

// The longest text of one set of facts. An escaped character takes six bytes.
enum { FACTS_SIZE = 256 + SR_MAX_HSMS * (32 + 6 * sizeof(struct sr_hsm_address)) };

static bool same_key(const struct sr_key_hash *a, const struct sr_key_hash *b) { return memcmp(a, b, sizeof *a) == 0; }

static bool same_hsms(const struct sr_cluster_facts *a, const struct sr_cluster_facts *b) {
  if (a->hsm_count != b->hsm_count) return false;
  for (unsigned i = 0; i < a->hsm_count; i++)
    if (a->hsms[i].port != b->hsms[i].port || strcmp(a->hsms[i].host, b->hsms[i].host) != 0) return false;
  return true;
}

bool sr_facts_equal(const struct sr_cluster_facts *a, const struct sr_cluster_facts *b) {
  return same_key(&a->key, &b->key) && same_key(&a->next_key, &b->next_key) && same_hsms(a, b);
}

void sr_learned_apply(struct sr_cluster_facts *facts, const struct sr_cluster_facts *basis,
                      const struct sr_cluster_facts *learned) {
  if (!same_key(&facts->key, &basis->key)) return;
  facts->key = learned->key;
  if (same_key(&facts->next_key, &basis->next_key)) facts->next_key = learned->next_key;
  if (!same_hsms(facts, basis)) return;
  memcpy(facts->hsms, learned->hsms, learned->hsm_count * sizeof *learned->hsms);
  facts->hsm_count = learned->hsm_count;
}

// These functions return the end of the text.
static char *put_key(char *at, const char *name, const struct sr_key_hash *key) {
  if (!key->is_set) return at;
  at += sprintf(at, "\"%s\":\"", name);
  for (size_t i = 0; i < sizeof key->bytes; i++) at += sprintf(at, "%02x", key->bytes[i]);
  return at + sprintf(at, "\",");
}

static char *put_hsm(char *at, const struct sr_hsm_address *hsm) {
  at += sprintf(at, "{\"address\":\"");
  for (const char *c = hsm->host; *c != '\0'; c++)
    if (*c == '"' || *c == '\\' || (unsigned char)*c < ' ') at += sprintf(at, "\\u%04x", (unsigned char)*c);
    else *at++ = *c;
  return at + sprintf(at, "\",\"port\":%u}", hsm->port);
}

static char *put_facts(char *at, const char *name, const struct sr_cluster_facts *facts) {
  at += sprintf(at, ",\"%s\":{", name);
  at = put_key(at, "cluster_key_sha256", &facts->key);
  at = put_key(at, "next_cluster_key_sha256", &facts->next_key);
  at += sprintf(at, "\"hsms\":[");
  for (unsigned i = 0; i < facts->hsm_count; i++) {
    if (i > 0) *at++ = ',';
    at = put_hsm(at, &facts->hsms[i]);
  }
  return at + sprintf(at, "]}");
}

bool sr_learned_write(const struct sr_cluster_config *config, const struct sr_cluster_facts *learned) {
  char *text = malloc(32 + 2 * FACTS_SIZE);
  if (text == NULL) return false;
  char *end = text + sprintf(text, "{\"format\":%d", SR_LEARNED_FORMAT);
  end = put_facts(end, "configured", &config->configured);
  end = put_facts(end, "learned", learned);
  end += sprintf(end, "}\n");
  bool is_written = sr_file_publish(config->learned_file, text, (size_t)(end - text));
  free(text);
  return is_written;
}
