// A cluster of three mock HSMs. The configuration contains only the first.
#ifndef STRONGROOM_TEST_THREE_HSMS_H
#define STRONGROOM_TEST_THREE_HSMS_H

#include "application.h"

enum { HSMS = 3 };

extern struct mock_hsm hsms[HSMS];  // the functions below identify an HSM by its index

void start_hsms(void);
void stop_hsms(void);

// Initialises the library. Each HSM lists all three.
void initialize_cluster(void);
// From now on, each HSM's list contains these HSMs.
void list(const struct mock_hsm *const *listed, int count);
// This makes the next call request the list and try the best HSM, which otherwise happens after some seconds.
void let_the_library_ask_for_the_list(void);
// The library waits longer for a Hello if HSMs were slow recently. This makes it wait for seconds, for a busy machine.
void let_hellos_take_long(void);

// Signs, and returns the number of the HSM that was used. This is the home that the library has chosen.
int home_of(CK_SESSION_HANDLE session);
// Returns how many requests for a function an HSM has received.
uint64_t count(int number, uint64_t function);

// Stops an HSM's process with SIGSTOP: it keeps its connections and answers nothing. Returns when all its threads have
// stopped.
void pause_hsm(int number);
void resume_hsm(int number);

#endif
