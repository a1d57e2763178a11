# Starts a Ceph object gateway on loopback with one monitor and one disk in a file, without a manager. Source this file in an
# empty folder, where it creates all its files. The gateway's own settings are in `gateway.conf` there. Prints nothing.
# `ceph_stop` ends all processes that it started.
ceph_address=127.0.0.1
ceph_port() { /usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
ceph_stop() { kill -KILL "${ceph_processes[@]}" 2>/dev/null || true; wait "${ceph_processes[@]}" 2>/dev/null || true; }

ceph_processes=()
ceph_id=$(cat /proc/sys/kernel/random/uuid)
monitor=$(ceph_port)
gateway=$(ceph_port)
cat >ceph.conf <<END
[global]
fsid = $ceph_id
mon host = [v1:$ceph_address:$monitor]
auth cluster required = cephx
auth service required = cephx
auth client required = cephx
osd pool default size = 1
osd pool default min size = 1
osd pool default pg num = 1
osd pool default pgp num = 1
osd crush chooseleaf type = 0
mon allow pool size one = true
mon data = $PWD/mon
osd data = $PWD/osd
rgw data = $PWD/rgw
keyring = $PWD/keyring
run dir = $PWD
admin socket = $PWD/\$name.asok
log file = $PWD/\$name.log
pid file = $PWD/\$name.pid
public addr = $ceph_address
osd objectstore = bluestore
bluestore block create = true
bluestore block size = 2147483648
osd max object name len = 256
osd max object namespace len = 64
[client.rgw]
rgw frontends = beast endpoint=$ceph_address:$gateway
END
cat gateway.conf >>ceph.conf
export CEPH_CONF=$PWD/ceph.conf
ceph-authtool --create-keyring keyring --gen-key -n client.admin --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *' >/dev/null
ceph-authtool --create-keyring mon.keyring --gen-key -n mon. --cap mon 'allow *' >/dev/null
ceph-authtool mon.keyring --import-keyring keyring >/dev/null
monmaptool --create --fsid "$ceph_id" --addv a "[v1:$ceph_address:$monitor]" monmap >/dev/null
mkdir -p mon osd rgw
ceph-mon --mkfs -i a --monmap monmap --keyring mon.keyring >/dev/null 2>&1
ceph-mon -f -i a >/dev/null 2>&1 &
ceph_processes+=($!)
disk=$(cat /proc/sys/kernel/random/uuid)
secret=$(ceph-authtool --gen-print-key)
echo "{\"cephx_secret\": \"$secret\"}" | ceph osd new "$disk" -i - >/dev/null
ceph-authtool --create-keyring osd/keyring --name osd.0 --add-key "$secret" >/dev/null
ceph-osd --mkfs -i 0 --osd-uuid "$disk" --keyring osd/keyring >/dev/null 2>&1
ceph-osd -f -i 0 --keyring osd/keyring >/dev/null 2>&1 &
ceph_processes+=($!)
ceph auth get-or-create client.rgw mon 'allow rw' osd 'allow rwx' >>keyring
radosgw -f -n client.rgw >/dev/null 2>&1 &
ceph_processes+=($!)
for _ in $(seq 1500); do curl --silent "http://$ceph_address:$gateway" >/dev/null && break; sleep 0.2; done
