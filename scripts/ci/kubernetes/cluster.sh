# shellcheck shell=bash
# Starts a Kubernetes cluster of one machine. The caller runs in network, mount and process namespaces of its own, so
# all processes and mounts end with it. Needs a temporary folder in $work with the programs in kubernetes/bin, and the
# name of a new control group in $name.
: "${work:?}" "${name:?}"

export PATH="$work/kubernetes/bin:$PATH"
export KUBECONFIG="$work/config"
address=10.251.0.1

say() { printf '%3d s  %s\n' "$SECONDS" "$*"; }
# start NAME COMMAND...: starts a program in the background, with the log NAME.log.
start() { "${@:2}" >"$work/$1.log" 2>&1 </dev/null & }

# The programs see empty folders where they would change those of this machine, and copies of the kernel settings that
# the kubelet changes.
hide_machine() {
  local folder setting
  mount --make-rshared /
  for folder in /run /var/lib /var/log; do mount -t tmpfs none "$folder"; done
  for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
    cat "/proc/sys/$setting" >"$work/setting-${setting//\//-}"
    mount --bind "$work/setting-${setting//\//-}" "/proc/sys/$setting"
  done
}

create_network() {
  ip link set lo up
  ip link add br0 type bridge
  ip addr add "$address/24" dev br0
  ip link set br0 up
  ip route add 10.250.0.0/16 dev br0
  sysctl -qw net.ipv4.ip_forward=1
}

# Creates one certificate for all programs: the API server, the kubelet and the administrator.
write_keys() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /O=system:masters/CN=admin \
    -keyout key -out cert -addext "subjectAltName=IP:127.0.0.1,IP:$address" 2>/dev/null
  openssl pkey -in key -pubout -out public
  cat >config <<Y
{apiVersion: v1, kind: Config, current-context: x, contexts: [{name: x, context: {cluster: c, user: u}}],
 clusters: [{name: c, cluster: {server: 'https://$address:6443', certificate-authority: $work/cert}}],
 users: [{name: u, user: {client-certificate: $work/cert, client-key: $work/key}}]}
Y
}

start_control_plane() {
  start etcd etcd --data-dir etcd --unsafe-no-fsync
  start api-server kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address "$address" \
    --service-cluster-ip-range 10.250.0.0/16 --service-account-issuer https://kubernetes.default.svc \
    --service-account-key-file public --service-account-signing-key-file key --tls-cert-file cert --tls-private-key-file key \
    --client-ca-file cert --kubelet-client-certificate cert --kubelet-client-key key --kubelet-certificate-authority cert \
    --kubelet-preferred-address-types InternalIP --authorization-mode RBAC --endpoint-reconciler-type none
  until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 0.2; done
  start controllers kube-controller-manager --kubeconfig config --service-account-private-key-file key --root-ca-file cert \
    --use-service-account-credentials --leader-elect=false
  start scheduler kube-scheduler --kubeconfig config --leader-elect=false
  # Keeps names for 30 seconds, as kubeadm configured it before Kubernetes 1.34.
  printf 'cluster.local {\n  bind %s\n  kubernetes cluster.local {\n    kubeconfig %s/config x\n    ttl 30\n  }\n  cache 30\n}\n' \
    "$address" "$work" >Corefile
  start dns coredns -conf Corefile
}

# start_containerd ARCHIVE: starts containerd with the images of the archive.
start_containerd() {
  mkdir cni
  cat >cni/pods.conflist <<J
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods0", "isGateway": true, "ipam": {"type": "host-local",
 "dataDir": "$work/ipam", "ranges": [[{"subnet": "10.252.0.0/24"}]], "routes": [{"dst": "0.0.0.0/0"}]}}]}
J
  cat >containerd.toml <<T
version = 2
root = "$work/containerd"
state = "$work/state"
grpc.address = "$work/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:1"
# Root can lack the right to lower this value.
restrict_oom_score_adj = true
cni.bin_dir = "/usr/lib/cni"
cni.conf_dir = "$work/cni"
T
  start containerd containerd --config containerd.toml
  until ctr --address containerd.sock version >/dev/null 2>&1; do sleep 0.2; done
  ctr --address containerd.sock --namespace k8s.io images import "$1" >/dev/null
}

# Creates the control group of the pods. Version 1 has a folder for each controller.
create_control_group() {
  local controller file
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    for controller in $(cat /sys/fs/cgroup/cgroup.controllers); do
      echo "+$controller" >/sys/fs/cgroup/cgroup.subtree_control || true
    done 2>/dev/null
    mkdir "/sys/fs/cgroup/$name"
    return
  fi
  for controller in /sys/fs/cgroup/*/; do [ ! -e "$controller/cgroup.procs" ] || mkdir -p "$controller/$name"; done
  for file in cpuset.cpus cpuset.mems; do cat "/sys/fs/cgroup/cpuset/$file" >"/sys/fs/cgroup/cpuset/$name/$file"; done
}

start_kubelet() {
  # Block style, because the kubelet reads a file that begins with { as JSON.
  cat >kubelet.yaml <<Y
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $address
tlsCertFile: $work/cert
tlsPrivateKeyFile: $work/key
authentication: {anonymous: {enabled: false}, webhook: {enabled: false}, x509: {clientCAFile: $work/cert}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
cgroupRoot: /$name
failSwapOn: false
failCgroupV1: false
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ''
containerRuntimeEndpoint: unix://$work/containerd.sock
volumePluginDir: $work/volume-plugins
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 50Mi}
Y
  start kubelet kubelet --config kubelet.yaml --kubeconfig config --hostname-override node --node-ip "$address"
  # Forwards the addresses of services. Without the options, it changes settings of the machine.
  start proxy kube-proxy --proxy-mode nftables --kubeconfig config --hostname-override node --cluster-cidr 10.252.0.0/24 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
}
