// The functions of POSIX that the tests use and Windows lacks. They work only under Wine, which can run Linux programs.
#ifndef STRONGROOM_TEST_POSIX_H
#define STRONGROOM_TEST_POSIX_H

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

// Runs a command in Linux's shell, and returns its exit code.
int shell(const char *format, ...) __attribute__((format(gnu_printf, 1, 2)));
#define system(command) shell("%s", command)

// Windows's rename replaces no file, and nobody else can open a file of its mkstemp.
#define rename(from, to) shell("mv %s %s", from, to)
#define mkstemp(name) (close(mkstemp(name)), fileno(fopen(name, "wb")))

#define alarm(seconds)  // the script that starts the tests limits their time

int setenv(const char *name, const char *value, int overwrites);

#endif
