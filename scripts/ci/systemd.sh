#!/usr/bin/env bash
# Tests the Debian package with systemd. Boots the root file system of this machine in systemd-nspawn, with an overlay
# that receives all writes.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

need_namespaces
install_packages systemd-container

# The container mounts its own /tmp, so the folder must be elsewhere.
work="$(mktemp -d /var/tmp/flags-systemd-XXXXXX)"
trap 'umount "$work/root" 2>/dev/null; rm -rf "$work"' EXIT
mkdir "$work"/{changes,work,root}
mount -t overlay overlay -o "lowerdir=/,upperdir=$work/changes,workdir=$work/work" "$work/root" 2>/dev/null || skip overlayfs

scripts/deploy/build-deb.sh >/dev/null
version="$(node -p 'require("./package.json").version')"
cp "dist/flags-mesh_${version}_$(dpkg --print-architecture).deb" "$work/root/root/flags-mesh.deb"
cp test/e2e/deploy/inside-systemd.sh docs/guides/operations.md "$work/root/root/"
# The container creates its own devices, and must not start the services of this machine.
rm -rf "$work"/root/dev/* "$work"/root/etc/systemd/system/*.wants
cat >"$work/root/etc/systemd/system/flags-test.service" <<'UNIT'
[Unit]
After=basic.target
[Service]
Type=oneshot
ExecStart=/bin/bash -c '/root/inside-systemd.sh >/root/log 2>&1; echo $? >/root/status; systemctl --force --force poweroff'
UNIT

# Uses the same version of control groups as this machine.
[ "$(stat --file-system --format %T /sys/fs/cgroup)" = cgroup2fs ] || export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=0
timeout 300 systemd-nspawn --quiet --directory="$work/root" --boot --register=no --keep-unit --private-network systemd.unit=flags-test.service \
  >"$work/console" 2>&1 </dev/null || true
[ -e "$work/root/root/log" ] || { cat "$work/console" >&2 && exit 1; }
status="$(cat "$work/root/root/status" 2>/dev/null || echo 1)"
if [ "$status" -eq 0 ]; then tail -n 1 "$work/root/root/log"; else cat "$work/root/root/log" >&2; fi
exit "$status"
