#!/usr/bin/env bash
# test.sh FOLDER CONTROL-GROUP LAST-RELEASE: installs the chart, writes, restarts and changes the pods, and upgrades from
# the chart of the last release. `kubernetes.sh` runs it in namespaces of its own.
set -euo pipefail
root="$PWD"
export work="$1" name="$2"
# shellcheck source=scripts/ci/kubernetes/cluster.sh
. scripts/ci/kubernetes/cluster.sh

finish() {
  local status=$?
  [ "$status" -ne 0 ] || return 0
  set +e
  kubectl get pods,events --all-namespaces
  for namespace in shop older; do kubectl --namespace "$namespace" logs --prefix --tail 20 --selector app.kubernetes.io/name=flags-mesh; done
  tail -n 5 "$work"/*.log
}
trap finish EXIT

# Assembles an image without a registry: Node.js, its libraries, a shell, and the program of each version.
write_images() {
  local last="$1" node="$root/node_modules/.bin/node" file
  mkdir -p base/{bin,data,tmp,keys,usr/local/bin} current/app last/app
  cp -L "$node" base/usr/local/bin/node
  cp -L /bin/{sh,cat,sleep} base/bin
  ldd base/usr/local/bin/node base/bin/* | awk '$2 == "=>" { print $3 } $1 ~ /^\/lib/ && $2 ~ /^\(/ { print $1 }' | sort -u |
    while read -r file; do install -D "$file" "base$file"; done
  chown 1000:1000 base/data
  cp -r "$root/dist/flags-mesh/." current/app
  cp -r "$last/dist/flags-mesh/." last/app
  for file in base current last; do tar -cf "$file.tar" -C "$file" .; done
  "$node" "$root/scripts/ci/kubernetes/write-images.mjs" .
  tar -cf images.tar ./*.json {base,current,last}.tar
}

# ask NAMESPACE COMMAND: runs a command with the admin key in the first pod.
ask() { kubectl --namespace "$1" exec flags-0 -- sh -c "FLAGS_API_KEY=\$(cat /keys/admin-key) $2"; }
rolled_out() { kubectl --namespace "$1" rollout status statefulset flags --timeout 300s | tail -n 1; }
key_of() { kubectl --namespace "$1" get secret flags-keys --output 'jsonpath={.data.admin-key}' | base64 -d; }
# Prints the URL of each pod.
pods_of() {
  local pod='{.spec.containers[0].readinessProbe.httpGet.scheme}://{.status.podIP}:{.spec.containers[0].ports[0].containerPort}{"\n"}'
  kubectl --namespace "$1" get pods --output "jsonpath={range .items[*]}$pod{end}"
}
# knows URL KEY COUNT: tests that a node sees the others and serves the flag.
knows() {
  [ "$(curl -skf -H "x-api-key: $2" "$1/mesh" | grep -o '"state":"alive"' | wc -l)" -eq "$3" ] &&
    curl -skf -H "x-api-key: $2" "$1/flags/kept" >/dev/null
}
# agree NAMESPACE COUNT: tests that within 20 seconds, each node sees all the others and has the flag.
agree() {
  local pod key deadline=$((SECONDS + 20))
  key="$(key_of "$1")"
  for pod in $(pods_of "$1"); do
    until knows "$pod" "$key" "$2"; do
      [ "$SECONDS" -lt "$deadline" ] || { say "$pod in $1 does not have $2 nodes and the flag"; return 1; }
      sleep 0.2
    done
  done
  say "$2 nodes in $1 have the flag"
}
service_of() { kubectl --namespace "$1" get service flags --output 'jsonpath={.spec.clusterIP}'; }
# evaluate NAMESPACE: evaluates the flag through the service in the background.
evaluate() {
  FLAGS_API_KEY="$(key_of "$1")" "$root/node_modules/.bin/node" "$root/scripts/ci/kubernetes/evaluate.mjs" "http://$(service_of "$1"):8080" >evaluations.log &
}

hide_machine
chart="$root/scripts/deploy/helm/flags-mesh"
last="$3"
cd "$work"
create_network
write_keys
write_images "$last"
say 'images assembled'
start_containerd images.tar
start_control_plane
create_control_group
start_kubelet
say 'cluster started'

for i in {0..8}; do
  install -d -o 1000 "volumes/$i"
  printf -- '---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv-%s}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: %s}}}\n' \
    "$i" "$work/volumes/$i"
done | kubectl apply --filename - >/dev/null
for namespace in shop older; do
  kubectl create namespace "$namespace"
  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
  kubectl --namespace "$namespace" create secret generic flags-keys \
    --from-literal=mesh-key="$(openssl rand -base64 32)" --from-literal=admin-key="$(openssl rand -hex 24)"
done >/dev/null

helm --namespace older install flags "$last/scripts/deploy/helm/flags-mesh" --set image.tag=last,replicas=2 >/dev/null
helm --namespace shop install flags "$chart" --set image.tag=current >/dev/null
for namespace in older shop; do
  rolled_out "$namespace"
  ask "$namespace" 'node lib/main.js create kept'
done
agree older 2
agree shop 3

# Helm reads large numbers of a file differently from those of --set.
kubectl --namespace older create secret tls flags-tls --cert cert --key key >/dev/null
cat >values.yaml <<Y
replicas: 3
tlsSecret: flags-tls
image: {tag: current}
settings: {FLAGS_LOG_ENTRIES_MAX: 1000000, FLAGS_PORT: 9090, FLAGS_FLAGD_PORT: 8015}
Y
helm --namespace older upgrade flags "$chart" --values values.yaml >/dev/null
evaluate shop
clients=$!
kubectl --namespace shop rollout restart statefulset flags
rolled_out shop
agree shop 3
kill "$clients"
wait "$clients" || { cat evaluations.log; exit 1; }
tail -n 1 evaluations.log
rolled_out older
agree older 3
ask older 'NODE_EXTRA_CA_CERTS=/tls/tls.crt node lib/main.js get kept' >/dev/null
# The port for providers of flagd.
: <"/dev/tcp/$(service_of older)/8015"
# shellcheck disable=SC2016
[ "$(ask older 'echo "$FLAGS_LOG_ENTRIES_MAX"')" = 1000000 ]

# The restore drill, with the commands from the manual.
flags-mesh() {
  FLAGS_URL="http://$(service_of shop):8080" FLAGS_API_KEY="$(key_of shop)" "$root/node_modules/.bin/node" current/app/lib/main.js "$@"
}
from_manual() { eval "$(grep -m 1 "^flags-mesh $1 " "$root/docs/guides/operations.md" || echo false)"; }
# answer_app STATUS: tests that all three pods answer an application's evaluation with this status.
answer_app() {
  local statuses
  statuses="$(pods_of shop | xargs -I POD curl -s -o /dev/null -w '%{http_code} ' -H "x-api-key: $app_key" 'POD/flags/kept/evaluate?user_id=1')"
  say "the application gets $statuses"
  [[ "$statuses" =~ ^(($1)\ ){3}$ ]]
}
app_key="$(flags-mesh keys create app --role evaluate)"
from_manual backup
# The default watcher in Helm 4 sometimes fails on objects that are still terminating.
helm --namespace shop uninstall flags --cascade foreground --wait=legacy >/dev/null
kubectl --namespace shop delete persistentvolumeclaims --all
helm --namespace shop install flags "$chart" --set image.tag=current >/dev/null
rolled_out shop
answer_app '401|503'
curl -sf -m 2 --retry 20 --retry-delay 1 --retry-all-errors -o /dev/null "http://$(service_of shop):8080/health/ready"
from_manual restore-backup
answer_app 200
kubectl --namespace shop rollout restart statefulset flags
rolled_out shop
answer_app 200

helm --namespace shop upgrade flags "$chart" --set image.tag=current,replicas=2 >/dev/null
kubectl --namespace shop wait --for=delete pod/flags-2 --timeout 120s
agree shop 2
