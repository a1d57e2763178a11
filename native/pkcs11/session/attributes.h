// Converts templates between CK_ATTRIBUTE and the protocol. The protocol has the memory layout of a little-endian
// machine with 8-byte CK_ULONG. So only numbers are converted, and only on Windows.
#ifndef STRONGROOM_ATTRIBUTES_H
#define STRONGROOM_ATTRIBUTES_H

#include "base/config.h"
#include "pkcs11.h"
#include "base/protocol.g.h"

// Converts a template for a request. Only the list is allocated in the arena. The values are not copied and still
// belong to the caller.
CK_RV sr_template_read(const CK_ATTRIBUTE *from, CK_ULONG count, sr_arena *arena, const sr_attribute **items);
// Like sr_template_read, but also copies the values, for a template that is needed after the call.
CK_RV sr_template_copy(const CK_ATTRIBUTE *from, CK_ULONG count, sr_arena *arena, const sr_attribute **items);

// Converts the template of a new object, like sr_template_read. Adds CKA_SR_DEFAULT_USES if the cluster's configuration
// requires it and the caller has not set it. `count` is the length of the caller's template, and then that of the list.
CK_RV sr_template_read_new(const struct sr_cluster_config *config, const CK_ATTRIBUTE *from, sr_arena *arena,
                           const sr_attribute **items, size_t *count);

// Copies the HSM's results into the caller's template, by the rules of C_GetAttributeValue. If one attribute fails, the
// others are still returned.
CK_RV sr_template_fill(CK_ATTRIBUTE *to, CK_ULONG count, const sr_attribute_result *results, size_t result_count);

#endif
