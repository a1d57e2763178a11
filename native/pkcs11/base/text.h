// Reads text files: UTF-8, or UTF-16 with a byte order mark, which PowerShell 5 writes by default. The library, the
// engine and the provider read their users' files with this module.
#ifndef STRONGROOM_TEXT_H
#define STRONGROOM_TEXT_H

#include <stddef.h>

// Returns the content of a regular file as UTF-8 without a byte-order mark, followed by a zero byte. If the file can't
// be read, has another encoding or is longer than `max`, returns NULL and sets `error`.
char *sr_text_read(const char *path, size_t max, size_t *size, char *error, size_t error_size);

// Clears the text, because it may be a private key, and frees it.
void sr_text_free(char *text, size_t size);

#endif
