/*
 * Stands for foreign code that is loaded into a process, by LD_PRELOAD or as an OpenSSL engine or provider that a configuration names. It writes the process id
 * into the file MARKER, and removes LD_PRELOAD from the environment to hide itself.
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

__attribute__((constructor)) static void loaded(void) {
  FILE *file = fopen(MARKER, "a");
  if (file != NULL) {
    fprintf(file, "%d\n", getpid());
    fclose(file);
  }
  unsetenv("LD_PRELOAD");
}
