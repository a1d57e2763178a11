// Moves a busy connection from TLS to a Unix socket, if its HSM is on this machine. Decision 21 explains its
// protections.
#ifndef STRONGROOM_LOCAL_H
#define STRONGROOM_LOCAL_H

#include "combine.h"

// A connection is busy after this many batches. For a program that makes only a few calls, moving would not save time.
enum { SR_BATCHES_BEFORE_MOVE = 100 };

// The leader calls this after each batch. A connection that is logged in gets one attempt.
bool sr_link_should_move(struct sr_link *link);
// Returns false if the connection was lost. After any other failure, the connection continues with TLS.
bool sr_link_move(struct sr_link *link);

#endif
