#include "command.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "hsm.h"

// The words of the command line, each with its terminating zero. The first is the command, such as "req".
struct command {
  const char *first, *end;
};

static const char *next(const char *word) { return word + strlen(word) + 1; }

// Returns the word after an option, or the text after its "=". Options begin with one or two dashes.
static const char *find(struct command *rest, const char *option) {
  for (const char *word = rest->first; word < rest->end; word = next(word)) {
    size_t dashes = strspn(word, "-"), length = strcspn(word + dashes, "=");
    if (dashes == 0 || strlen(option) != length || strncmp(word + dashes, option, length) != 0) continue;
    rest->first = next(word);
    if (word[dashes + length] == '=') return word + dashes + length + 1;
    return rest->first < rest->end ? rest->first : "";
  }
  return NULL;
}

static bool has(struct command command, const char *option) { return find(&command, option) != NULL; }

static bool names_hsm(struct command command, const char *option) {
  for (const char *value; (value = find(&command, option)) != NULL;)
    if (strstr(value, "cloudhsm") != NULL) return true;
  return false;
}

// As in OpenSSL, the last of several values counts.
static const char *value_of(struct command command, const char *option, const char *usual) {
  for (const char *value; (value = find(&command, option)) != NULL;) usual = value;
  return usual;
}

static bool request_needs_key(struct command command) {
  bool is_new_certificate =
      (has(command, "x509") || has(command, "x509v1") || has(command, "CA")) && !has(command, "in");
  bool is_new = has(command, "new") || has(command, "newkey") || has(command, "precert") || is_new_certificate;
  return is_new && !has(command, "key");
}

// Returns the type of the key that the command generates, as the user wrote it, or NULL if it generates none.
static const char *type_of_new_key(struct command command) {
  const char *name = command.first;
  if (strcmp(name, "req") == 0) return request_needs_key(command) ? value_of(command, "newkey", "rsa") : NULL;
  if (strcmp(name, "genpkey") == 0) return has(command, "genparam") ? NULL : value_of(command, "algorithm", "");
  if (strcmp(name, "genrsa") == 0 || strcmp(name, "gendsa") == 0) return name + strlen("gen");
  return has(command, "genkey") ? name : NULL;  // ecparam and dsaparam
}

// `req -newkey` also takes "rsa:3072" and "3072".
static bool is_rsa(const char *type) {
  return isdigit((unsigned char)type[0]) || strcasecmp(type, "rsa") == 0 || strncasecmp(type, "rsa:", 4) == 0;
}

static _Noreturn void refuse(const char *next_step) {
  fprintf(stderr, "cloudhsm: this key would be generated outside the HSM, and written to the file. %s.\n", next_step);
  _Exit(EXIT_FAILURE);
}

static void check(const char *option, const char *other_option, bool generates_rsa) {
  FILE *file = fopen("/proc/self/cmdline", "re");
  if (file == NULL) return;  // a server in a chroot
  char *words = NULL;
  size_t size = 0;
  FILE *copy = open_memstream(&words, &size);
  for (int byte; copy != NULL && (byte = getc(file)) != EOF;) putc(byte, copy);
  if (copy != NULL) fclose(copy);
  fclose(file);
  if (size > 0) {
    struct command command = {next(words), words + size};
    const char *type = names_hsm(command, option) || names_hsm(command, other_option) ? type_of_new_key(command) : NULL;
    if (type != NULL && !(generates_rsa && is_rsa(type)))
      refuse("Run `cloudhsm-cli key generate-asymmetric-pair`, and then `cloudhsm-cli key generate-file`");
    if (type != NULL && !hsm_start()) refuse("Correct the engine's configuration");
  }
  free(words);
}

void command_check_for_engine(void) { check("engine", "keygen_engine", true); }

void command_check_for_provider(void) { check("provider", "propquery", false); }
