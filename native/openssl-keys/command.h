// The command line of the openssl program. OpenSSL generates TLS's ephemeral keys with the same functions as the keys
// that it writes to files, so only the command tells them apart.
#ifndef STRONGROOM_KEYS_COMMAND_H
#define STRONGROOM_KEYS_COMMAND_H

#include <stdbool.h>

// Whether the command writes the keys that it generates to files, and names `cloudhsm` in one of the two options.
// Its user then expects a key in the HSM.
bool command_expects_new_key_in_hsm(const char *option, const char *other_option);

// Reports that the new key would not be in the HSM, and names the commands that generate one there.
void command_refuse_software_key(void);

#endif
