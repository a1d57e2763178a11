// Lets the threads and programs of one Windows account take turns.
#ifndef STRONGROOM_KSP_TURN_H
#define STRONGROOM_KSP_TURN_H

#include <windows.h>

// Returns NULL if the turn does not come within a minute, or if Windows refuses. The caller then continues without it,
// because any account can create a mutex with this name and keep it.
HANDLE turn_take(LPCWSTR purpose);
void turn_end(HANDLE turn);

#endif
