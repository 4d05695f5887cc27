#!/usr/bin/env bash
# Tests the Python, Go and Java clients: unit tests, 1,000,000 test vectors, the contract, and the installation from a
# node as docs/guides/clients.md describes it. The short form has 50,000 vectors, and installs nothing from a node.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh
. scripts/ci/client-services.sh
. scripts/ci/node-for-tests.sh
# The test of allocations needs the optimizing compiler.
unset GOFLAGS

root="$PWD" work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
export PYTHONPYCACHEPREFIX="$work/pycache"

need_history
install_client_services clients/python/requirements.txt
node_modules/.bin/node scripts/build.mjs client
if is_short; then evaluations=50000; else evaluations=1000000; fi
node_modules/.bin/node scripts/vectors/main.ts --seed "${FUZZ_SEED:-1}" --evaluations "$evaluations" --out "$work/vectors"
with_vectors() { FLAGS_VECTORS="$work/vectors" FLAGS_EVALUATIONS="$evaluations" "$@"; }

start_node
trap 'stop_node; rm -rf "$work"' EXIT
export FLAGS_URL="$url"
flags_mesh create new-checkout --on

# serves_checkout COMMAND...: starts an example with an address as its last argument, and ends it after two requests.
serves_checkout() {
  local address pid page
  address="127.0.0.1:$("$root/node_modules/.bin/node" -p "(s = net.createServer().listen(0).unref()).address().port")"
  "$@" "$address" &
  pid=$!
  page="$(curl -fs --retry 120 --retry-delay 1 --retry-connrefused "$address/checkout?user=ann")" &&
    curl -fs -X POST "$address/orders?user=ann" >/dev/null || page=
  kill "$pid" && wait "$pid" && [[ "$page" == *new* ]]
}

# install_as_documented PATTERN: runs the commands of docs/guides/clients.md that match, with the URL of this node.
install_as_documented() {
  local commands
  commands="$(grep -E "$1" "$root/docs/guides/clients.md" | sed "s|http://127.0.0.1:8080|$url|")" && bash -eo pipefail -c "$commands"
}

check_python() {
  local PATH="$work/venv/bin:$PATH"
  check within clients/python with_vectors pytest -q -p no:cacheprovider
  is_short && return
  check install_as_documented '^pip install .*clients/python.tar'
  check within docs/examples/python pytest -q -p no:cacheprovider
  check within docs/examples/python serves_checkout gunicorn --preload -k uvicorn_worker.UvicornWorker 'shop:start()' --bind
}

check_go() {
  check with_vectors go -C clients/go test -count=1 ./...
  check go -C clients/go/openfeature test ./...
  is_short && return
  check go -C clients/go test -race ./...
  cp -r docs/examples/go "$work/shop"
  check within "$work/shop" go mod init shop
  check within "$work/shop" install_as_documented '^(curl .*clients/go|go mod edit)'
  check within "$work/shop" go test -vet=all .
  check within "$work/shop" go build -buildvcs=false -o shop .
  check serves_checkout "$work/shop/shop"
}

check_java() {
  check with_vectors maven clients/java test
  is_short && return
  check within "$work" install_as_documented '^(curl .*clients/java|mvn .*install)'
  # The manual's oldest dependencies, on the newest installed JDK.
  check maven clients/java surefire:test -Dgson.version=2.10 -Dopenfeature.version=1.16.0 -Djvm="$(newest_java)"
  check_published_jar
}

newest_java() {
  local release
  release="$(grep -sH '^JAVA_VERSION=' /usr/lib/jvm/*/release | sort -t '"' -k 2V | tail -n 1)" || true
  if [ -n "$release" ]; then echo "${release%/release:*}/bin/java"; else command -v java; fi
}

check_published_jar() {
  local -x REPOSITORY_URL="file://$work/repository"
  local jar modules
  mv "$work/flags-mesh-java/target" "$work/first-build"
  check within "$work" install_as_documented '^mvn .*deploy'
  jar="$(find "$work/repository" -name '*.jar')"
  check cmp "$jar" "$work"/first-build/*.jar

  mkdir -p "$work/module/src/main"
  cp -r test/e2e/clients/java-module "$work/module/src/main/java"
  modules="$jar:$(tr : '\n' <"$work/classpath" | grep -E '/(gson|re2j)-[0-9]' | paste -sd : -)"
  check javac -p "$modules" -d "$work/module/classes" "$work"/module/src/main/java/{module-info,shop/Shop}.java
  # Nothing listens on the host's first address.
  printf '127.0.0.%s node.test\n' 2 1 >"$work/hosts"
  check java -Djdk.net.hosts.file="$work/hosts" -p "$modules:$work/module/classes" -m shop/shop.Shop "${url/127.0.0.1/node.test}"

  [ -n "${CI_ALL:-}" ] || return 0
  have gradle || install_packages gradle
  # Debian's Gradle predates modules and records.
  rm -r "$work"/module/src/main/java/*
  echo 'class Shop { flagsmesh.FlagsClient flags; }' >"$work/module/src/main/java/Shop.java"
  { echo 'apply plugin: "java"' && grep -E '^(repositories|dependencies) ' docs/guides/clients.md; } >"$work/module/build.gradle"
  check within "$work/module" gradle --no-daemon --quiet compileJava
}

check_python
check_go
check_java
test_folder clients
end_checks
