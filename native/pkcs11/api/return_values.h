// The return values that the standard allows for each function (PKCS#11 3.2, section 5, "Return values"). Applications
// handle only these. Unexpected values have crashed whole programs.
#ifndef STRONGROOM_RETURN_VALUES_H
#define STRONGROOM_RETURN_VALUES_H

#include <stdbool.h>

#include "pkcs11.h"

bool sr_may_return(const char *function, CK_RV rv);

// Returns what the current function of this thread must return for `rv`: the value itself or, if the standard does not
// allow it for this function, the most similar allowed value.
CK_RV sr_answer(CK_RV rv);

#endif
