#!/usr/bin/env bash
# Starts the image that image.sh has built. Checks its health check, a write, the dashboard and the packages of clients.
set -euo pipefail
ip link set lo up
# A node is ready only when it has a network. Both ends of this link are in the namespace.
ip link add eth0 up type veth peer name eth1
ip link set eth1 up
ip address add 192.0.2.1/24 dev eth0

container="$(buildah from --pull-never flags-mesh)"
# words_of FIELD: prints a list in the configuration of the image, one item per line.
words_of() { buildah inspect --type image --format "{{range .Docker.Config.$1}}{{println .}}{{end}}" flags-mesh | grep .; }
mapfile -t entrypoint < <(words_of Entrypoint)
mapfile -t arguments < <(words_of Cmd)
mapfile -t health_check < <(words_of Healthcheck.Test)

mesh_key="$(buildah run "$container" "${entrypoint[@]}" keygen mesh)"
admin_key="$(buildah run "$container" "${entrypoint[@]}" keygen api)"
buildah run --env FLAGS_MESH_KEY="$mesh_key" --env FLAGS_ADMIN_KEY="$admin_key" "$container" "${entrypoint[@]}" "${arguments[@]}" &

ask() { curl --fail --silent --show-error --header "x-api-key: $admin_key" "http://127.0.0.1:8080$1" "${@:2}"; }
ask /health/ready --retry 60 --retry-delay 1 --retry-connrefused >/dev/null
buildah run "$container" "${health_check[@]:1}"
ask /flags --json '{"key": "new-checkout", "rolloutPercentage": 100}' >/dev/null
[[ "$(ask '/flags/new-checkout/evaluate?user_id=user-4')" == *'"value":true'* ]]
[[ "$(ask / --header 'accept: text/html')" == *'<script'* ]]
for path in /client.tgz /clients/{python,go}.tar.gz; do ask "$path" | tar -tz >/dev/null; done
echo 'The image works.'
