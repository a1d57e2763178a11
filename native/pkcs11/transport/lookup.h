// Resolves a host name on a thread of its own, because getaddrinfo has no time limit and can't be interrupted.
// The caller's thread does the work if the host is an address, or if no thread can be started.
#ifndef STRONGROOM_LOOKUP_H
#define STRONGROOM_LOOKUP_H

#include <stdatomic.h>

#include "base/config.h"
#include "base/system.h"

enum { SR_MAX_ADDRESSES = 32 };  // of one host name

// The fields after `is_done` may be read when it is true.
struct sr_lookup {
  _Atomic unsigned owners;
  struct sr_hsm_address of;
  _Atomic bool is_done;
  uint64_t done_at;
  int count;  // as sr_resolve returns it
  struct sr_address found[SR_MAX_ADDRESSES];
  char error[256];
};

// Returns NULL if there is not enough memory.
struct sr_lookup *sr_lookup_begin(const struct sr_hsm_address *address);
// Returns whether the look-up is done.
bool sr_lookup_wait(const struct sr_lookup *lookup, uint64_t milliseconds, const _Atomic bool *interrupted);
// `is_unused`: the caller has not waited for the result. The look-up then continues, and the next sr_lookup_begin for
// this host returns it. So even name servers that are always slow lead to a moved HSM.
void sr_lookup_end(struct sr_lookup *lookup, bool is_unused);

// Resolves the names in the first cluster's configuration, and waits two seconds at most. Later look-ups that fail, as
// in a chroot, get these addresses. Call it at most once, before all other look-ups.
void sr_lookups_preload(const struct sr_config *config);

// Applications can forbid threads with CKF_LIBRARY_CANT_CREATE_OS_THREADS.
void sr_lookups_allow_threads(bool allowed);
void sr_lookups_after_fork(void);

#endif
