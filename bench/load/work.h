// The types of work: the call that is measured, and what must be created before and destroyed after the measurement.
#ifndef STRONGROOM_WORK_H
#define STRONGROOM_WORK_H

#include <stddef.h>
#include <stdint.h>

#include "session.h"

struct options {
  const char *module, *label, *pin, *work;
  const char *beside;  // work of 32 further threads, which is not measured; may be NULL
  unsigned threads;
  double seconds;
  CK_ULONG size;       // bytes of input, if the work has a size
  CK_ULONG keys;       // objects to search among
  const char *prefix;  // prefix of the labels of these objects
  unsigned makers;     // threads that create the objects to search among
  unsigned hsm;        // id of another process whose CPU time is reported; 0: none
  unsigned pause;      // how long each thread waits between calls, in microseconds
};

// The keys that all threads use.
struct material {
  CK_OBJECT_HANDLE key, other;
};

// Data of one thread.
struct worker {
  const struct module *m;
  const struct options *o;
  const struct material *material;
  CK_SESSION_HANDLE session;
  unsigned number;
  unsigned long calls;
  uint64_t random;
  CK_BYTE *in, *out;
  CK_ULONG out_size;
  CK_OBJECT_HANDLE *made;  // keys to destroy afterwards
  size_t made_count, made_room;
};

struct work {
  const char *name;
  CK_RV (*call)(struct worker *w);
  void (*prepare)(const struct module *m, const struct options *o, struct material *material);
  void (*clean)(const struct module *m, const struct options *o, struct material *material);
};

// Returns the work with this name, or NULL.
const struct work *work_find(const char *name);
// Prints the names for the usage message.
void work_list(void);
uint64_t worker_random(struct worker *w);
// Generates an AES-256 key.
CK_RV work_make_aes(const struct module *m, CK_SESSION_HANDLE session, CK_BBOOL *token, const char *label,
                    CK_OBJECT_HANDLE *key);

#endif
