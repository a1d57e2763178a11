#ifndef STRONGROOM_TEST_DLFCN_H
#define STRONGROOM_TEST_DLFCN_H

enum { RTLD_NOW, RTLD_LOCAL };
void *dlopen(const char *path, int flags);
void *dlsym(void *library, const char *name);

#endif
