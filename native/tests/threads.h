// Many threads sign at the same time. Each knows the expected signature, so a reply that is given to the wrong call is
// detected.
#ifndef STRONGROOM_TEST_THREADS_H
#define STRONGROOM_TEST_THREADS_H

#include <stdatomic.h>

#if defined(__SANITIZE_THREAD__) || defined(__SANITIZE_ADDRESS__)
enum { SANITIZED = 1, THREADS = 16, CALLS = 400 };
#else
enum { SANITIZED = 0, THREADS = 64, CALLS = 2000 };
#endif

extern int soak;   // multiplies the number of repetitions; 10 with STRONGROOM_SOAK=1, else 1
extern int calls;  // number of calls of each thread

extern _Atomic unsigned long done, failed;  // calls of all threads since the last start
extern _Atomic int over;                    // set to end the threads early

// Starts the mock HSM and a watchdog. If no call returns and no request is sent for two minutes, a call hangs, and
// the watchdog ends the program.
void start_hsm_and_watchdog(void);

// Runs `count` threads until all have ended. Each thread gets its number.
void run_threads(int count, void *(*body)(void *number));
// A thread that opens a session and signs `calls` times.
void *sign_repeatedly(void *number);

#endif
