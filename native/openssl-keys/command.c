#include "command.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "errors.h"

static bool writes_new_keys(const char *command) {
  static const char *const writers[] = {"req", "genpkey", "genrsa", "ecparam"};
  for (size_t i = 0; i < sizeof writers / sizeof writers[0]; i++)
    if (strcmp(command, writers[i]) == 0) return true;
  return false;
}

// Options can begin with one or two dashes, and their value can follow after "=".
static bool is_named(const char *word, const char *option) {
  size_t dashes = strspn(word, "-"), length = strcspn(word + dashes, "=");
  return dashes > 0 && strlen(option) == length && strncmp(word + dashes, option, length) == 0;
}

bool command_expects_new_key_in_hsm(const char *option, const char *other_option) {
  FILE *words = fopen("/proc/self/cmdline", "re");
  if (words == NULL) return false;  // a server in a chroot
  char *word = NULL;
  size_t room = 0;
  bool is_writer = getdelim(&word, &room, '\0', words) > 0 &&  // the program's name
                   getdelim(&word, &room, '\0', words) > 0 && writes_new_keys(word);
  bool names_hsm = false, follows_option = false;
  while (is_writer && !names_hsm && getdelim(&word, &room, '\0', words) > 0) {
    bool is_option = is_named(word, option) || is_named(word, other_option);
    names_hsm = (is_option || follows_option) && strstr(word, "cloudhsm") != NULL;
    follows_option = is_option && strchr(word, '=') == NULL;
  }
  free(word);
  fclose(words);
  return names_hsm;
}

void command_refuse_software_key(void) {
  key_error(CLOUDHSM_R_OPERATION_NOT_SUPPORTED,
            "this key would be generated outside the HSM, and written to the file. Run `cloudhsm-cli key "
            "generate-asymmetric-pair`, and then `cloudhsm-cli key generate-file`");
}
