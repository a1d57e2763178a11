# Makes the library work with every glibc since 2.25 (RHEL 8 has 2.28), whatever version is installed on the build
# machine. glibc 2.34 moved the functions for threads and dlopen into libc.so.6 with new version numbers, but still
# supports the old ones. So the library is linked against two stub libraries that contain only these functions with the
# old version numbers.
comma := ,
OLD_libpthread.so.0 := pthread_getspecific pthread_key_create pthread_key_delete pthread_once pthread_setspecific pthread_rwlock_destroy \
  pthread_rwlock_init pthread_rwlock_rdlock pthread_rwlock_unlock pthread_rwlock_wrlock pthread_rwlockattr_destroy pthread_rwlockattr_init \
  pthread_rwlockattr_setkind_np pthread_create pthread_detach pthread_join pthread_mutex_trylock
OLD_libdl.so.2 := dladdr dlclose dlerror dlopen dlsym
# The old version number is that of the first glibc for the processor.
OLD_VERSION := $(if $(filter aarch64-%,$(MACHINE)),GLIBC_2.17,GLIBC_2.2.5)
OLD_GLIBC := $(OUT)/glibc/libpthread.so.0 $(OUT)/glibc/libdl.so.2 $(OUT)/glibc/stat.o $(OUT)/glibc/strtol.o

LINK_OLD_GLIBC := $(if $(SAN),,-Wl,--push-state$(comma)--no-as-needed $(OLD_GLIBC) -Wl$(comma)--pop-state)

$(OUT)/glibc/%: glibc/glibc.mk | $(OUT)
	@mkdir -p $(@D)
	printf 'void %s(void) {}\n' $(OLD_$*) >$@.c
	echo '$(OLD_VERSION) { *; };' >$@.map
	$(CC) -shared -nostdlib -fno-builtin -w -Wl,-soname,$* -Wl,--version-script=$@.map -o $@ $@.c

$(OUT)/glibc/%.o: glibc/%.c | $(OUT)
	@mkdir -p $(@D)
	$(CC) $(ALL_CFLAGS) -c -o $@ $<
