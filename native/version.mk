# Passes the number in ../VERSION to the compiler. Objects that use these macros must depend on that file.
VERSION_PARTS := $(subst ., ,$(shell cat ../VERSION))
VERSION_FLAGS := -DSR_VERSION_MAJOR=$(word 1,$(VERSION_PARTS)) -DSR_VERSION_MINOR=$(word 2,$(VERSION_PARTS)) \
  -DSR_VERSION_TEXT='"$(shell cat ../VERSION)"'
