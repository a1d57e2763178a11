# Sourced after tools/build.sh. Names the release of Debian that the image is based on, and whose OpenSSL is linked into the client libraries.
debian_release=trixie

# Prints lines for sources.list, with the mirrors that this machine uses.
debian_sources() { # deb|deb-src
    local archive mirror
    for archive in "Debian=$debian_release" "Debian-Security=$debian_release-security"; do
        mirror=$(apt-get indextargets --format '$(LABEL) $(REPO_URI)' 'Identifier: Packages' | sed -n "s/^${archive%=*} //p")
        [ -n "$mirror" ] || fail "apt knows no mirror of the archive ${archive%=*}. Add one to this machine's sources, and run: apt-get update"
        echo "$1 [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror%%$'\n'*} ${archive#*=} main"
    done
}

# Gives apt its own lists of that release, for the rest of this shell. This needs no root, and does not change the machine.
use_debian_release() { # FOLDER deb|deb-src ARCHITECTURE
    mkdir -p "$1/lists/partial" && debian_sources "$2" >"$1/sources.list" || return
    cat >"$1/apt.conf" <<END
Dir { Etc::SourceList "$1/sources.list"; Etc::SourceParts "-"; State::Lists "$1/lists"; State::Status "/dev/null"; Cache "$1"; };
APT { Architecture "$3"; Architectures { "$3"; }; Sandbox::User "$(id -un)"; };
Acquire::Retries "5";
END
    export APT_CONFIG=$1/apt.conf
    apt-get update --error-on=any
}
