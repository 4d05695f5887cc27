#!/usr/bin/env bash
# Installs the Debian package and tests its systemd unit. Runs in the container of scripts/ci/systemd.sh.
set -euo pipefail

fail() {
  echo "systemd: $*" >&2
  journalctl --unit flags-mesh --no-pager --lines 20 >&2
  exit 1
}
property() { systemctl show flags-mesh --property "$1" --value; }
# within_a_minute CONDITION DESCRIPTION: waits until the command succeeds.
within_a_minute() {
  for _ in $(seq 120); do
    "$1" && return
    sleep 0.5
  done
  fail "timeout: $2"
}
api() { curl --silent --fail --header "X-API-Key: $(cat /etc/flags-mesh/admin-key)" --header 'content-type: application/json' "http://127.0.0.1:8080$1" "${@:2}"; }

dpkg --install /root/flags-mesh.deb
# The installation waits until the node is running, because the unit has Type=notify.
[ "$(property ActiveState)" = active ] || fail 'the node is not active after the installation'
# The first node of a mesh waits a second for peers.
ready() { api /health/ready >/dev/null; }
within_a_minute ready 'the node is ready'
[ "$(curl --silent --output /dev/null --write-out '%{http_code}' http://127.0.0.1:8080/flags)" = 401 ] || fail 'the node accepts requests without a key'
# Dynamic users have ids from 61184.
user="$(stat --format %u "/proc/$(property MainPID)")"
[ "$user" -ge 61184 ] || fail "it runs as user $user"

systemd-analyze verify flags-mesh.service || fail 'systemd-analyze verify failed'
systemd-analyze security --no-pager --threshold=20 flags-mesh.service | tail -n 1 || fail 'the exposure level of the unit exceeds 2.0'

api /flags --data '{"key":"kept"}' >/dev/null
systemctl restart flags-mesh
api /flags/kept >/dev/null || fail 'a restart lost a flag'

# The restore drill, with the commands from the manual.
from_manual() { bash -ec "$(grep -m 1 "^flags-mesh $1 " /root/operations.md || echo false)"; }
cd /root
FLAGS_API_KEY="$(cat /etc/flags-mesh/admin-key)"
export FLAGS_API_KEY
app_key="$(flags-mesh keys create app --role evaluate)"
evaluates() { curl --silent --fail --header "X-API-Key: $app_key" 'http://127.0.0.1:8080/flags/kept/evaluate?user_id=1' >/dev/null; }
lose_disk() { systemctl stop flags-mesh && rm -r /var/lib/private/flags-mesh && systemctl start flags-mesh; }
from_manual backup
lose_disk
within_a_minute ready 'the empty node is ready'
! evaluates || fail 'the drill did not destroy the data'
! from_manual backup || fail 'an empty node replaced the backup'
from_manual restore-backup
evaluates || fail 'the restore lost the flag or the key'
systemctl restart flags-mesh
evaluates || fail 'a restart lost the restored data'

# --restore passes the unit's system call filter, and stays set for all restarts below.
install -m 644 flags.backup /srv/flags.backup
echo FLAGS_RESTORE=/srv/flags.backup >>/etc/flags-mesh/settings
lose_disk || fail 'the node does not start with --restore'
evaluates || fail '--restore lost the flag or the key'

# The watchdog restarts a node that does not respond.
mkdir -p /run/systemd/system/flags-mesh.service.d
printf '[Service]\nWatchdogSec=10\nTimeoutAbortSec=1\n' >/run/systemd/system/flags-mesh.service.d/watchdog.conf
systemctl daemon-reload
systemctl restart flags-mesh
kill -STOP "$(property MainPID)"
restarted() { [ "$(property NRestarts)" -ge 1 ] && [ "$(property ActiveState)" = active ]; }
within_a_minute restarted 'the watchdog restarts the node'
api /flags/kept >/dev/null || fail 'the restart by the watchdog lost a flag'

for bundled in '^preact$' '^Node.js is licensed'; do grep -q "$bundled" /usr/share/doc/flags-mesh/copyright; done
dpkg --remove flags-mesh
dpkg --install /root/flags-mesh.deb
[ "$(property ActiveState) $(property UnitFileState)" = 'active enabled' ] || fail 'the node does not run after a reinstallation'
api /flags/kept >/dev/null || fail 'the reinstallation lost a flag'

dpkg --purge flags-mesh
[ ! -e /etc/flags-mesh ] && [ ! -e /var/lib/private/flags-mesh ] || fail 'a purge left files'
echo 'systemd: passed'
