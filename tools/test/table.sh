# Reads tests/suites.txt, chooses suites, and finds what they need. Sourced by ./test.

names=()                                      # in the table's order
declare -A tier_of seconds_of needs_of command_of

chosen=()                                     # the suites to run, and the builds that they need
declare -A waits_for                          # for each of them, the builds that must end first
groups=() projects=() need_root=()            # Debian packages, C# projects, and the suites that need root

read_table() {
    local name tier seconds needs command project
    while read -r name tier seconds needs command; do
        [[ -n $name && $name != "#"* ]] || continue
        [[ $tier =~ ^(quick|system|platforms|soak|build)$ && $seconds =~ ^[0-9]+$ && -n $command && -z ${tier_of[$name]:-} ]] ||
            fail "tests/suites.txt: the row $name is invalid, or its name is used twice. Expected: NAME TIER SECONDS NEEDS COMMAND"
        [ "$needs" != - ] || needs=
        if [[ $command == "xunit "* ]]; then
            read -r _ project _ <<<"$command"
            needs+=,$(find tests -maxdepth 3 -name "Strongroom.$project.Tests")
        fi
        names+=("$name")
        tier_of[$name]=$tier seconds_of[$name]=$seconds needs_of[$name]=${needs//,/ } command_of[$name]=$command
    done <tests/suites.txt
}

# Prints the suites of some tiers whose names contain a word, in any case.
matching_suites() { # TIERS WORD
    local name word=${2,,}
    word=${word#strongroom.} word=${word%.tests}
    for name in "${names[@]}"; do
        if [[ " $1 " == *" ${tier_of[$name]} "* && ${name,,} == *"$word"* ]]; then echo "$name"; fi
    done
}

# A word that matches no suite of the chosen tier is looked up in the other tiers, except soak. A build needs its whole name.
choose_suites() { # WORD…
    local word name found
    for word in "${@:-}"; do
        found=$(matching_suites "$tiers" "$word")
        [ -n "$found" ] || found=$(matching_suites "quick system platforms" "$word")
        [[ -n $found || -z $word || ${tier_of[$word]:-} != build ]] || found=$word
        [ -n "$found" ] || fail "no suite has \"$word\" in its name; see ./test --list"
        for name in $found; do choose "$name"; done
    done
    # The compiler is the linter. So it must also see the projects that no suite needs.
    if [[ $# -eq 0 && $tiers == *system* ]]; then
        mapfile -t projects < <(sed -n 's|.*<Project Path="\(.*\)/[^/]*".*|\1|p' Strongroom.slnx)
    fi
}

choose() { # NAME
    local name=$1 need
    [ -z "${waits_for[$name]+chosen}" ] || return 0
    waits_for[$name]=
    for need in ${needs_of[$name]}; do
        if [ "$need" = root ]; then
            need_root+=("$name")
        elif [[ $need == core || $need == alone || $need == always ]]; then
            continue
        elif [ "${tier_of[$need]:-}" = build ]; then
            choose "$need"
            waits_for[$name]+=" $need"
        elif [ -f "$need/${need##*/}.csproj" ]; then
            projects+=("$need")
            choose csharp
            waits_for[$name]+=" csharp"
        elif [ -n "$(package_entries "$need")" ]; then
            groups+=("$need")
        else
            fail "tests/suites.txt: $name needs \"$need\", which is not a build, a project or a group of tools/packages.txt"
        fi
    done
    chosen+=("$name")
}

list_suites() {
    local name missing
    printf '%-26s%-10s%7s  %s\n' suite tier seconds needs
    for name in "${names[@]}"; do
        [ -n "${waits_for[$name]+chosen}" ] || continue
        printf '%-26s%-10s%7s  %s\n' "$name" "${tier_of[$name]}" "${seconds_of[$name]}" "$(sed -E 's|\w+/(Strongroom\.)?||g; s/^ //' <<<"${needs_of[$name]}")"
    done
    missing=$(missing_packages "${groups[@]}" | paste -sd ' ')
    printf '\nDebian packages that these suites need and this machine lacks: %s\n' "${missing:-none}" | fold -s -w 120
}
