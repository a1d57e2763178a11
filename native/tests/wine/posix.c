#include <dlfcn.h>
#include <stdarg.h>
#include <stdio.h>
#include <windows.h>

int shell(const char *format, ...) {
  char command[1024];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(command, sizeof command, format, arguments);
  va_end(arguments);
  int (*spawn)(const char **, int waits) = dlsym(dlopen("ntdll", 0), "__wine_unix_spawnvp");
  return spawn((const char *[]){"/bin/sh", "-c", command, NULL}, 1);
}

int setenv(const char *name, const char *value, int overwrites) {
  return overwrites && SetEnvironmentVariableA(name, value) ? 0 : -1;
}

void *dlopen(const char *path, int flags) {
  (void)flags;
  return LoadLibraryA(path);
}

void *dlsym(void *library, const char *name) { return GetProcAddress(library, name); }
