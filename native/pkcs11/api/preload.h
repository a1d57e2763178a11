#ifndef STRONGROOM_PRELOAD_H
#define STRONGROOM_PRELOAD_H

// Reads the configuration and resolves the HSMs' names now, for a C_Initialize that may come after a chroot. It contacts
// no HSM, and does not open the log. It does nothing if the configuration has been read, or can't be read.
void sr_preload(void);

#endif
