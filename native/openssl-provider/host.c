#include "host.h"

#include <dlfcn.h>
#include <pthread.h>

struct host host;
struct host_input host_input;

// Made at the first use of a key: every program that reads openssl.cnf loads the provider. Never freed, since keys may
// outlive the provider.
static OSSL_LIB_CTX *library;
static bool uses_fips;
static OSSL_PROVIDER *default_provider;
static pthread_once_t library_once = PTHREAD_ONCE_INIT;

static struct {
  const char *name;
  void **pointer;
} functions[] = {
#define HOST_ENTRY(function) {#function, (void **)&host.function},
    HOST_FUNCTIONS(HOST_ENTRY)
#undef HOST_ENTRY
};

// A program that has OpenSSL within itself is found under no library's name.
static void *open_library(void (*core)(void)) {
  Dl_info info;
  void *address;
  *(void (**)(void)) & address = core;
  void *handle = dladdr(address, &info) != 0 ? dlopen(info.dli_fname, RTLD_LAZY | RTLD_NOLOAD) : NULL;
  return handle != NULL ? handle : dlopen(NULL, RTLD_LAZY);
}

bool host_find(void (*core)(void), const char **problem) {
  void *handle = open_library(core);
  for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
    void *found = handle != NULL ? dlsym(handle, functions[i].name) : NULL;
    bool other = *functions[i].pointer != NULL && *functions[i].pointer != found;
    if (found != NULL && !other) {
      *functions[i].pointer = found;
      continue;
    }
    *problem = other ? "another OpenSSL in this process uses the provider already" : functions[i].name;
    return false;
  }
  return true;
}

static void make_library(void) {
  uses_fips = host.EVP_default_properties_is_fips_enabled(NULL) && host.OSSL_PROVIDER_available(NULL, "fips");
  OSSL_LIB_CTX *made = host.OSSL_LIB_CTX_new();
  if (made != NULL) default_provider = host.OSSL_PROVIDER_load(made, "default");
  if (default_provider != NULL) library = made;
  else host.OSSL_LIB_CTX_free(made);
}

OSSL_LIB_CTX *host_library(void) {
  pthread_once(&library_once, make_library);
  return uses_fips && library != NULL ? host.OSSL_LIB_CTX_get0_global_default() : library;
}

const char *host_properties(void) {
  pthread_once(&library_once, make_library);
  return uses_fips ? "provider!=cloudhsm" : NULL;
}

int host_capabilities(const char *name, OSSL_CALLBACK *callback, void *argument) {
  return host_library() != NULL && host.OSSL_PROVIDER_get_capabilities(default_provider, name, callback, argument);
}

void host_free(void *memory) { host.CRYPTO_free(memory, __FILE__, __LINE__); }
