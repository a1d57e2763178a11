# Sourced by ./package: which files each package contains. The functions fill the folder $tree with the programs in $built,
# and with the client libraries in $libraries.
lib=/usr/lib/strongroom
texts=$work/texts
client_names=(cloudhsm-cli configure-cli configure-pkcs11 configure-dyn configure-openssl-provider configure-jce)
mapfile -t manual < <(find ARCHITECTURE.md C*.md docs bench/*.md examples/*/README.md -type f ! -path docs/site)

# begin NAME: starts an empty package
begin() { tree=$work/$1 && rm -rf "$tree" && mkdir "$tree"; }

# put MODE FILE… FOLDER: copies files into the package
put() { install -D -m "$1" -t "$tree${*: -1}" "${@:2:$#-2}"; }

# link TARGET PATH
link() { mkdir -p "$tree${2%/*}" && ln -s "$1" "$tree$2"; }

# The texts are the same for all architectures. This machine's programs print them.
generate_texts() {
    local name shell
    mkdir -p "$texts"/{bin,man,bash,zsh,fish}
    ln -s "$programs/strongroom" "$texts/bin/strongroom"
    for name in "${client_names[@]}"; do ln -s "$programs/cloudhsm-cli" "$texts/bin/$name"; done
    for name in strongroom "${client_names[@]}"; do packaging/manual-page "$texts/bin/$name" "$version" | gzip -9 --no-name >"$texts/man/$name.1.gz"; done
    for name in strongroom cloudhsm-cli; do
        for shell in bash zsh fish; do "$texts/bin/$name" completion $shell >"$texts/$shell/$name"; done
    done
    packaging/copyright "${assets[@]}" >"$texts/copyright"
}

# pages FOLDER FILE…: copies files of the manual with their paths. Links to files that the package lacks become plain text.
pages() {
    local file
    for file in "${@:2}"; do install -D -m 644 "$file" "$tree$1/$file"; done
    find "$tree$1" -name '*.md' -exec perl -MFile::Basename -pi -e 's{!?\[([^][]*)\]\(([^)#:]+)(#[^)]*)?\)}{-e dirname($ARGV) . "/$2" ? $& : $1}ge' {} +
}

# documents PACKAGE [FILE…]
documents() {
    put 644 "$texts/copyright" "/usr/share/doc/$1"
    pages "/usr/share/doc/$1" README.md SECURITY.md "${@:2}"
}

# completions PROGRAM FOLDER: FOLDER is as for client_files
completions() {
    put 644 "$texts/bash/$1" /usr/share/bash-completion/completions
    install -D -m 644 "$texts/zsh/$1" "$tree/usr/share/zsh/$2/_$1"
    install -D -m 644 "$texts/fish/$1" "$tree/usr/share/fish/vendor_completions.d/$1.fish"
}

# Builds the JCE provider for $architecture into the folder $java.
build_java() {
    local cross=()
    java=artifacts/packages/work/java-$architecture
    [ "$architecture" = "$native" ] || cross=(CC=aarch64-linux-gnu-gcc)
    step "built the JCE provider for $architecture" make -C java "OUT=../$java" "LIBRARY=../$libraries/libstrongroom_pkcs11.so" "${cross[@]}"
}

# java_files FOLDER: the jar in FOLDER/java, and a Maven repository with a link to it in FOLDER/maven
java_files() {
    local file jar=("$java"/*.jar)
    put 644 "${jar[0]}" "$1/java"
    for file in $(cd "$java" && find maven -type f); do
        case $file in
            *.jar) link "../../../../../java/${jar[0]##*/}" "$1/$file" ;;
            *) put 644 "$java/$file" "$1/${file%/*}" ;;
        esac
    done
}

# A build with OpenSSL 4 has no engine.
has_engine() { [ -e "$libraries/cloudhsm.so" ]; }

# library_files FOLDER: FOLDER is where the system's OpenSSL has its modules
library_files() {
    put 644 "$libraries/libstrongroom_pkcs11.so" "$lib"
    put 644 "$libraries/provider/cloudhsm.so" "$lib/providers"
    put 644 packaging/strongroom.module /usr/share/p11-kit/modules
    put 644 native/include/strongroom_vendor.h /usr/include
    put 644 native/include/*.h /usr/include/strongroom
    if has_engine; then
        put 644 "$libraries/cloudhsm.so" "$lib/engines"
        link "$lib/engines/cloudhsm.so" "$1/engines-3/cloudhsm.so"
    fi
    link "$lib/providers/cloudhsm.so" "$1/ossl-modules/cloudhsm.so"
    java_files "$lib"
    documents strongroom-pkcs11
}

# client_files FOLDER: FOLDER is where packages put completions in /usr/share/zsh
client_files() {
    local name
    put 755 "$built/cloudhsm-cli" "$lib"
    for name in "${client_names[@]}"; do
        link "$lib/cloudhsm-cli" "/usr/bin/$name"
        put 644 "$texts/man/$name.1.gz" /usr/share/man/man1
    done
    completions cloudhsm-cli "$1"

    # Applications' machines need `strongroom connect`, and admins' computers need `strongroom approve`.
    put 755 "$built/strongroom" "$lib"
    link "$lib/strongroom" /usr/bin/strongroom
    put 644 "$texts/man/strongroom.1.gz" /usr/share/man/man1
    completions strongroom "$1"
    documents strongroom-client
}

server_files() {
    # The kernel protects the start of a program from its own user only if that user can't read it. A planned restart depends on that.
    put 711 "$built/strongroom-hsm" "$lib"
    install -m 644 <(cd "$built" && sha256sum strongroom-hsm) "$tree$lib/strongroom-hsm.sha256"
    put 644 "$built/libe_sqlite3.so" "$lib"
    put 755 packaging/prepare-service "$lib"
    put 644 packaging/systemd/* /usr/lib/systemd/system
    install -D packaging/systemd-generator "$tree/usr/lib/systemd/system-generators/strongroom"
    install -D -m 644 packaging/needrestart.conf "$tree/etc/needrestart/conf.d/strongroom.conf"
    install -D -m 644 <(echo /etc/needrestart/conf.d/strongroom.conf) "$tree/DEBIAN/conffiles"
    put 644 monitoring/* /usr/share/strongroom/monitoring
    link ../../strongroom/monitoring /usr/share/doc/strongroom/monitoring
    documents strongroom "${manual[@]}"
}

# All of it in one folder, which runs from any place.
portable_files() {
    local name
    put 755 "$built"/{strongroom,strongroom-hsm,cloudhsm-cli} /
    install -m 644 <(cd "$built" && sha256sum strongroom-hsm) "$tree/strongroom-hsm.sha256"
    for name in "${client_names[@]:1}"; do link cloudhsm-cli "/$name"; done
    for name in bash zsh fish; do put 644 "$texts/$name"/* "/completions/$name"; done
    put 644 "$libraries/libstrongroom_pkcs11.so" "$built/libe_sqlite3.so" "$texts/copyright" /
    if has_engine; then put 644 "$libraries/cloudhsm.so" /engines; fi
    put 644 "$libraries/provider/cloudhsm.so" /providers
    java_files ""
    put 755 packaging/prepare-service /
    put 644 packaging/systemd/* /systemd
    put 644 "$texts"/man/* /man/man1
    put 644 monitoring/* /monitoring
    pages "" README.md SECURITY.md "${manual[@]}"
}
