// Reads text files that editors and shells have saved as UTF-8 or UTF-16, with or without a byte-order mark. Windows
// editors write the mark, and PowerShell 5 writes UTF-16 by default. The library and the engine read all files of their
// users with this module. src/shared/Strongroom.Platform does the same for the other programs.
#ifndef STRONGROOM_TEXT_H
#define STRONGROOM_TEXT_H

#include <stddef.h>

// Returns the content of a regular file as UTF-8 without a byte-order mark, followed by a zero byte. If the file can't
// be read or is longer than `max`, returns NULL and sets `error`.
char *sr_text_read(const char *path, size_t max, size_t *size, char *error, size_t error_size);

// Clears the text, because it may be a private key, and frees it.
void sr_text_free(char *text, size_t size);

#endif
