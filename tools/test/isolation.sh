# Keeps a run from leaving processes, temporary files, packages or services on the machine. Sourced by ./test.

layer=$root/artifacts/system

# The quick tests sync many thousands of small files, which is much cheaper in memory. Containers often have a small /dev/shm, or one
# that can't hold programs.
temporary_root() {
    local free
    free=$(df --output=avail -BG /dev/shm 2>/dev/null | tr -dc 0-9)
    if [[ $tiers == quick && -w /dev/shm && ${free:-0} -ge 4 ]] && ! grep -q '^[^ ]* /dev/shm .*noexec' /proc/self/mounts; then
        echo /dev/shm
    else
        echo /tmp
    fi
}

# Waits for other runs in this clone, and gives this run its own temporary folder. The path is short, because tests put Unix sockets into it.
begin_run() {
    mkdir -p artifacts && exec 9>artifacts/test.lock || fail "can't write to $root/artifacts. If root has built here, remove that folder"
    flock --nonblock 9 || { say "waiting for another ./test in this clone" && flock 9; }
    run_folder=$(mktemp -d "$(temporary_root)/srXXXX") && chmod 1777 "$run_folder" || exit 1
    export TMPDIR=$run_folder
    trap end_run EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
}

# Daemons leave their process group. But they have the run's folder in their environment. The supervisor and the HSMs have no
# environment, but are programs of this clone that name a folder of the run on their command line.
processes_of_run() {
    local file program
    grep -lszxF "TMPDIR=$run_folder" /proc/[0-9]*/environ | cut -d / -f 3
    grep -lszF "$run_folder/" /proc/[0-9]*/cmdline | while read -r file; do
        read -r -d '' program <"$file" && [[ $program == "$root/artifacts/"* ]] && cut -d / -f 3 <<<"$file"
    done
}

# The loop devices and control groups of interrupted system tests outlive the namespaces.
remove_kernel_objects() {
    local device file
    losetup --list --noheadings --raw --output NAME,BACK-FILE | while read -r device file; do
        [[ $file != "$run_folder/"* ]] || losetup --detach "$device"
    done
    find /sys/fs/cgroup/{,unified/}"systemd-test-${run_folder##*/}" -depth -type d -delete
}

# Otherwise the clone's owner could not build after root has run the tests. The installed Debian systems must keep their owners.
return_output_to_owner() {
    local entry
    [ ! -O "$root" ] || return 0
    chown --reference="$root" artifacts
    for entry in artifacts/* native/build java/build; do
        [[ $entry == artifacts/system || -d $entry/root ]] || chown --recursive --no-dereference --from=root --reference="$root" "$entry"
    done
}

end_run() {
    local job left
    trap '' INT TERM HUP
    unset TMPDIR
    exec 2>/dev/null # bash would report each job that is killed
    for job in $(jobs -p); do kill -KILL -- "-$job"; done
    # A supervisor may start another process before it is killed.
    for _ in 1 2 3 4 5; do
        mapfile -t left < <(processes_of_run)
        [ ${#left[@]} -gt 0 ] || break
        kill -KILL "${left[@]}"
        sleep 0.1
    done
    if [ "$(id -u)" -eq 0 ]; then
        remove_kernel_objects
        return_output_to_owner
    fi
    find "$own_control_group/test-${run_folder##*/}" -depth -type d -delete
    rm -rf --one-file-system "$run_folder"
}

# As root, system tests run in overlays, the layer of layer.sh. Other users can run those that need neither root nor a missing package.
needs_layer() {
    local name missing
    for name in "${chosen[@]}"; do
        [[ ${tier_of[$name]} != quick && ${tier_of[$name]} != build ]] || continue
        [ "$(id -u)" -ne 0 ] || return 0
        missing=$(missing_packages "${groups[@]}" | paste -sd ' ')
        [ ${#need_root[@]} -eq 0 ] || fail "these suites need root: ${need_root[*]}. Run the command again as root"
        [ -z "$missing" ] || fail "these packages are missing: $missing. Run the command again as root, which installs them into artifacts/system"
    done
    return 1
}

# The kernel ends all processes and mounts of these namespaces when their first process ends.
run_in_layer() { # COMMAND…
    unshare --mount --pid --fork true || fail "this machine does not let root make namespaces. In a container, add --privileged"
    set -m
    STRONGROOM_IN_LAYER=1 setpriv --pdeathsig KILL unshare --mount --propagation private --pid --fork --kill-child --mount-proc \
        tools/test/layer.sh "$layer" "$@" </dev/null 9>&- &
    set +m
    wait $!
}

install_into_layer() { # GROUP…
    [ -n "$(missing_packages "$@")" ] || return 0
    say "the following packages go into artifacts/system, not into this machine. No service is started"
    touch "$layer/unfinished"
    install_packages "$@"
    apt-get clean
    rm "$layer/unfinished"
}
