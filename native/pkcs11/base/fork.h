// Makes fork safe with OpenSSL. Programs such as nginx, Apache, PostgreSQL and OpenSSH load the module and then fork.
// If another thread is inside OpenSSL during the fork, the child inherits OpenSSL's locks and counters in an
// inconsistent state and eventually hangs. So every call into OpenSSL, and every change to the table of descriptors,
// holds a read lock, and fork takes the same lock for writing. The lock prefers writers, so a fork waits only for calls
// that are already running. It is never held during send, recv, poll or a wait, so a fork never waits for the network.
#ifndef STRONGROOM_FORK_H
#define STRONGROOM_FORK_H

#include <stdbool.h>

// Handlers of the layers above. They run while the locks of this module are held.
struct sr_fork_handlers {
  void (*before)(void), (*in_parent)(void), (*in_child)(void);
};

// Registers the handlers, once for each process. Returns false if the system refuses.
bool sr_fork_prepare_process(const struct sr_fork_handlers *handlers);

// Must surround every call into OpenSSL. Not recursive.
void sr_openssl_enter(void);
void sr_openssl_leave(void);

// Serialises C_Initialize, C_Finalize and fork. The thread can't be cancelled while it holds this lock.
void sr_lifecycle_lock(void);
void sr_lifecycle_unlock(void);

#endif
