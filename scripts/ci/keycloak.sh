#!/usr/bin/env bash
# Tests the sign-in of people against Keycloak. Needs Java 17, Maven and unzip. KEYCLOAK_ZIP names a downloaded release.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

version=26.7.3
port=8180
work="$(mktemp -d)"
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT

zip="${KEYCLOAK_ZIP:-}"
if [ -z "$zip" ]; then
  mvn -q dependency:copy -Dartifact="org.keycloak:keycloak-quarkus-dist:$version:zip" -DoutputDirectory="$work"
  zip="$work/keycloak-quarkus-dist-$version.zip"
fi
unzip -q "$zip" -d "$work"
keycloak="$work/keycloak-$version"
mkdir -p "$keycloak/data/import"
cp test/e2e/keycloak/realm.json "$keycloak/data/import/flags.json"

KC_BOOTSTRAP_ADMIN_USERNAME=admin KC_BOOTSTRAP_ADMIN_PASSWORD=admin \
  "$keycloak/bin/kc.sh" start-dev --http-host=127.0.0.1 --http-port="$port" --import-realm >"$work/log" 2>&1 &
server=$!
for _ in $(seq 300); do
  curl -sf "http://127.0.0.1:$port/realms/flags/.well-known/openid-configuration" >/dev/null && break
  kill -0 "$server" 2>/dev/null || { tail -n 20 "$work/log" >&2; exit 1; }
  sleep 1
done
KEYCLOAK_URL="http://127.0.0.1:$port" test_folder keycloak
