#!/usr/bin/env bash
# boot.sh JOB: boots a copy in memory of Debian 12 with systemd as process 1, and sources the script JOB, which is beside this one, outside that system.
# The system's network has loopback only. Everything that is mounted and started ends with this script.
# JOB has two functions:
#   inside COMMAND…   runs a command as root in the booted system
#   reboot_it         restarts the system, and waits until it is up
# Exit code 77: skipped; the last line says why.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/system.sh"
job=$root/tests/system/debian/$1
require_namespaces
"${own[@]}" bash -euc 'mount -t cgroup2 cgroup2 /mnt; rmdir "$(mktemp -d /mnt/systemd-test-XXXXXX)"' ||
    skip "this machine does not let root make control groups (cgroup v2), which systemd needs"
install_system bookworm

export root job
exec "${own[@]}" --mount-proc bash -euc '
    system=$root/artifacts/bookworm/root run=${TMPDIR:-$RANDOM}
    group=/mnt/tools/sys/fs/cgroup/systemd-test-${run##*/} # ./test removes it after an interruption
    mount -t tmpfs tmpfs /mnt
    mkdir /mnt/changed /mnt/work /mnt/tools
    mount --bind "$system" /mnt/tools            # systemd-nspawn itself runs from here
    cd /mnt/tools
    mount -t proc proc proc
    mount --rbind /dev dev
    mount -t sysfs sysfs sys
    mount -t cgroup2 cgroup2 sys/fs/cgroup       # a host with cgroup v1 beside it shows only an empty v2: enough
    mount -t tmpfs tmpfs run
    mount -t tmpfs tmpfs tmp
    mkdir run/guest
    mount -t overlay overlay -o "lowerdir=$system,upperdir=/mnt/changed,workdir=/mnt/work" run/guest
    tr -d - </proc/sys/kernel/random/uuid >run/guest/etc/machine-id     # else: first boot, whose presets start networkd
    echo "127.0.0.1 localhost" >run/guest/etc/hosts
    mkdir "$group"

    # Without systemd on the host nobody restarts the machine: 133 asks for it. @memlock: HSMs lock memory, which nspawn forbids by default.
    (
        echo "$BASHPID" >"$group/cgroup.procs"
        while chroot . systemd-nspawn --quiet --directory=/run/guest --boot --keep-unit --register=no --private-network --link-journal=no \
            --console=pipe --system-call-filter=@memlock </dev/null >/mnt/console 2>&1 || [ $? = 133 ]; do [ ! -e /mnt/ends ] || break; done
    ) &
    first() { pgrep -P "$(pgrep -x systemd-nspawn | head -n 1)" 2>/dev/null | head -n 1; }
    inside() {
        nsenter --target "$(first)" --mount --uts --ipc --net --pid --cgroup --root --wd \
            env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TERM=dumb DEBIAN_FRONTEND=noninteractive "$@"
    }
    up() {
        for _ in {1..1440}; do
            case $(inside systemctl is-system-running 2>/dev/null) in running | degraded) return 0 ;; esac
            sleep 0.25
        done
        cat /mnt/console
        return 1
    }
    boot_id() { inside cat /proc/sys/kernel/random/boot_id 2>/dev/null; first; }
    reboot_it() {
        local before end=$((SECONDS + 360))
        before=$(boot_id)
        inside systemctl reboot
        while [ "$(boot_id)" = "$before" ]; do
            [ $SECONDS -lt $end ] || { cat /mnt/console && return 1; }
            sleep 0.25
        done
        up
    }
    export -f first inside
    up
    result=0
    . "$job" || result=$?
    touch /mnt/ends
    inside systemctl poweroff || true
    wait || true
    find "$group" -depth -type d -exec rmdir {} \; 2>/dev/null || true
    exit "$result"'
