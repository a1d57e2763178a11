// Object handles have 64 bits in the protocol. Where CK_ULONG has only 32, applications get substitutes from a table.
// A token object keeps its substitute as long as the process runs.
#ifndef STRONGROOM_HANDLES_H
#define STRONGROOM_HANDLES_H

#include <stdint.h>

#include "pkcs11.h"

// The substitutes of the session objects that one session has created. All zero is an empty list.
struct sr_own_handles {
  struct sr_substitute *first;
};

// Returns the protocol's handle. An unknown handle is returned unchanged, and the HSM refuses it.
uint64_t sr_handle_read(CK_OBJECT_HANDLE handle);
// Gives a handle to the application. `creator` is NULL if the object was only found.
CK_RV sr_handle_give(struct sr_own_handles *creator, uint64_t object, CK_OBJECT_HANDLE *handle);
// Frees the substitute of a destroyed object, or those of a session that ends.
void sr_handle_forget(uint64_t object);
void sr_handles_forget(struct sr_own_handles *own);

#endif
