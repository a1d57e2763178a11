// Entries of the lists that are not the standard's own functions.
#ifndef STRONGROOM_LISTS_H
#define STRONGROOM_LISTS_H

#include "strongroom_vendor.h"

extern SR_FUNCTION_LIST sr_vendor_list;

// C_GetInfo for the newer lists. The exported C_GetInfo belongs to the oldest list.
CK_RV sr_get_info_3_0(CK_INFO_PTR pInfo);
CK_RV sr_get_info_3_2(CK_INFO_PTR pInfo);

#endif
