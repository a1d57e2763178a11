// The command line of the openssl program. OpenSSL generates most types of keys without asking the engine or provider
// that the user has named. So only the command shows that a plain key would be written to a file.
#ifndef STRONGROOM_KEYS_COMMAND_H
#define STRONGROOM_KEYS_COMMAND_H

// Each function ends the program with a message if its command names `cloudhsm`, and would generate a key outside the
// HSM. An error would not be enough, because openssl then goes on without the engine.
void command_check_for_engine(void);
void command_check_for_provider(void);

#endif
