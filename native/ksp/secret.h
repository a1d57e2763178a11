#ifndef STRONGROOM_KSP_SECRET_H
#define STRONGROOM_KSP_SECRET_H

#include "algorithms.h"

// The result of ECDH: the shared point's x coordinate, big-endian. It is constant.
struct secret {
  enum kind kind;
  CK_ULONG size;
  BYTE value[MAX_COORDINATE];
};

#endif
