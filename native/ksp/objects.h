// Key pairs in the HSM.
#ifndef STRONGROOM_KSP_OBJECTS_H
#define STRONGROOM_KSP_OBJECTS_H

#include "algorithms.h"

enum { MAX_LABEL = 1024, UNIQUE_ID_SIZE = 16 };

// The attributes of a private key.
struct object {
  CK_OBJECT_HANDLE handle;
  CK_BBOOL signs, decrypts, derives, is_extractable;
  char label[MAX_LABEL];
  BYTE public_key[3072];  // SubjectPublicKeyInfo; the room is enough for every key type of the HSM
  BYTE unique_id[UNIQUE_ID_SIZE], id[256];
  CK_ULONG label_size, public_key_size, id_size;
};

// One block of memory, which the caller frees.
struct found {
  size_t count, next;
  CK_OBJECT_HANDLE handles[];
};

// Finds the stored private keys that have the label of `like`. NULL: all stored private keys.
SECURITY_STATUS objects_find(const struct object *like, struct found **found);

SECURITY_STATUS object_read(CK_OBJECT_HANDLE handle, struct object *object);

// Generates a pair with the object's uses, label and id, and sets its handle. A pair without a label is temporary.
SECURITY_STATUS object_generate(struct object *object, const struct algorithm *algorithm, DWORD bits);

// Deletes the private key, and its public key if that has the same label and id.
SECURITY_STATUS object_delete(const struct object *object);

#endif
