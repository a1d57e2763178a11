// The functions of POSIX that the tests use and Windows lacks. They work only under Wine, which can run Linux programs.
#ifndef STRONGROOM_TEST_POSIX_H
#define STRONGROOM_TEST_POSIX_H

#include <stdlib.h>

// Runs a command in Linux's shell, and returns its exit code.
int shell(const char *format, ...) __attribute__((format(gnu_printf, 1, 2)));
#define system(command) shell("%s", command)

int setenv(const char *name, const char *value, int overwrites);

#endif
