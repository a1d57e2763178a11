// A key's name is the label of its private key. Names are unique in CNG, but labels are not unique in the HSM.
//
// To overwrite a key, the provider first generates a successor, whose CKA_ID ends with the old key's CKA_UNIQUE_ID.
// The name refers to the old key until that is deleted. So the name has one key, wherever the program is interrupted.
// A CKA_ID can only lower its own key's rank, so another user can't take over a name by sharing a key.
#ifndef STRONGROOM_KSP_NAMES_H
#define STRONGROOM_KSP_NAMES_H

#include "objects.h"

// These functions take the name from the object's label.

// Reads the key into `object`. NTE_BAD_KEYSET: there is none.
SECURITY_STATUS name_open(struct object *object);

// Returns NTE_EXISTS if the name is in use.
SECURITY_STATUS name_check_free(const struct object *object);

// Generates the key, and reads it into `object`.
SECURITY_STATUS name_create(struct object *object, const struct algorithm *algorithm, DWORD bits, bool overwrites);

// Deletes the key, and the successors that would otherwise get its name.
SECURITY_STATUS name_delete(const struct object *object);

#endif
