#!/bin/sh
# other_openssl.sh CC OUT LIBRARY…: makes a library with every function of the given ones (the system's libssl and
# libcrypto), each of which ends the process. Loaded first, it shows whether the PKCS#11 library calls an OpenSSL other
# than the one inside it.
set -e
cc=$1 out=$2
shift 2
{
    cat <<'END'
#include <stdio.h>
#include <stdlib.h>
#define F(name) void name(void); void name(void) { fputs("another OpenSSL was called: " #name "\n", stderr); abort(); }
END
    nm -D --defined-only "$@" | awk '$2 == "T" { sub(/@.*/, "", $3); print $3 }' | sort -u | sed 's/.*/F(&)/'
} >"$out.c"
$cc -shared -fPIC -o "$out" "$out.c"
