/*
 * host: runs a .NET program in this process, as its own launcher would. A file linked in with it can replace functions of libc, since the symbols of the main
 * program are found first. So a test can inject faults into a program that refuses LD_PRELOAD, and the program needs no switch for that.
 *
 *   cc -rdynamic -DHOSTFXR='"/usr/share/dotnet/host/fxr/11.0.0/libhostfxr.so"' -DDOTNET_ROOT_DIRECTORY='"/usr/share/dotnet"' -o host host.c FAULT.c -ldl
 *   host PROGRAM.dll ARGUMENTS...
 */
#include <dlfcn.h>
#include <stdio.h>

/* hostfxr.h of dotnet/runtime, docs/design/features/native-hosting.md */
typedef int (*hostfxr_main_startupinfo)(int argc, const char **argv, const char *host_path, const char *dotnet_root, const char *app_path);

int main(int argc, char **argv)
{
    void *library = dlopen(HOSTFXR, RTLD_NOW);
    hostfxr_main_startupinfo run = library == NULL ? NULL : (hostfxr_main_startupinfo)dlsym(library, "hostfxr_main_startupinfo");
    if (argc < 2 || run == NULL) {
        fprintf(stderr, "host: %s\n", argc < 2 ? "PROGRAM.dll ARGUMENTS..." : dlerror());
        return 2;
    }
    return run(argc - 1, (const char **)argv + 1, argv[0], DOTNET_ROOT_DIRECTORY, argv[1]);
}
