// The header that programs for CloudHSM include for PKCS#11.
#ifndef STRONGROOM_CRYPTOKI_H
#define STRONGROOM_CRYPTOKI_H

#include "pkcs11.h"

#define CK_PTR *
#ifndef NULL_PTR
#define NULL_PTR 0
#endif
#ifndef TRUE
#define TRUE 1
#define FALSE 0
#endif

#endif
