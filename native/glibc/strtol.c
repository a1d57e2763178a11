// An archive that was compiled with glibc 2.38 or later calls strtol by this name, which older versions lack. The only
// difference is that the new function also accepts the prefix 0b. <stdlib.h> is left out, because it renames strtol.
long strtol(const char *text, char **end, int base);

long __isoc23_strtol(const char *text, char **end, int base) { return strtol(text, end, base); }
