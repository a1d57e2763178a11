// Continues a connection on a Unix socket, if its HSM is on this machine. Decision 21 explains its protections.
#ifndef STRONGROOM_LOCAL_H
#define STRONGROOM_LOCAL_H

#include "transport/connection.h"

// The HSM requires a login, and no request may be pending. Returns false if the connection was lost. After any other
// failure, the connection continues with TLS.
bool sr_local_move(struct sr_connection *c);

#endif
