// Creates the keys for the work `find`: token objects with the labels PREFIX-00000000, PREFIX-00000001 … without a gap.
#ifndef STRONGROOM_LOAD_FILL_H
#define STRONGROOM_LOAD_FILL_H

#include "work.h"

// Enough threads to fill the HSM's group commits. (SoftHSM2 supports only one.)
enum { FILL_MAX_MAKERS = 64 };

// Creates those of the o->keys keys that do not exist yet, with o->makers threads, and reports its progress on stderr.
// The keys are kept for the next run, because creating them takes longer than all measurements.
void fill(const struct module *m, const struct options *o);
// Searches once by class, type and label.
CK_RV fill_find(const struct module *m, CK_SESSION_HANDLE session, const char *prefix, unsigned long number,
                CK_ULONG *found);

#endif
