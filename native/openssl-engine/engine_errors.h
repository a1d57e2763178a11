#ifndef STRONGROOM_ENGINE_ERRORS_H
#define STRONGROOM_ENGINE_ERRORS_H

// Names the reasons in errors.h to OpenSSL. Call it before the first error.
void engine_errors_load(void);

#endif
