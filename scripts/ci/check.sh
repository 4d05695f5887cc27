#!/usr/bin/env bash
# Runs the linters and type checkers of all languages. The short form does not compile the Go and Java programs that
# need other vendors' SDKs.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh

root="$PWD" work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

# find_files PATTERN...: sets `files`. The programs of earlier releases must never change, so they are left out.
find_files() {
  mapfile -t files < <(git ls-files --cached --others --exclude-standard -- "$@" ':!test/compatibility/releases')
}

check_shell() {
  have shellcheck || install_packages shellcheck
  find_files '*.sh' .ci/run scripts/deploy/flags-mesh 'scripts/deploy/debian/p*'
  check shellcheck --external-sources --severity warning "${files[@]}"
}

check_python() {
  python_with clients/python/requirements.txt
  local PATH="$work/venv/bin:$PATH"
  find_files '*.py'
  check ruff format --no-cache --check --config clients/python/pyproject.toml "${files[@]}"
  # Tests need no type annotations.
  check ruff check --no-cache --config clients/python/pyproject.toml --per-file-ignores 'test/**:ANN' "${files[@]}"
  check within clients/python mypy --cache-dir "$work/mypy" src tests "$root"/{test/e2e/clients/service,docs/examples/python}/*.py
}

check_go() {
  local module modules=(clients/go clients/go/openfeature test/e2e/clients/service)
  is_short || modules+=(test/conformance/{providers,sdks}/go)
  find_files '*.go'
  check test -z "$(gofmt -l "${files[@]}" 2>&1)"
  for module in "${modules[@]}"; do check go -C "$module" vet ./...; done
}

check_java() {
  need_java
  check maven clients/java test-compile -Dmaven.compiler.failOnWarning
  # One project with all sources, because starting Maven and its plugins takes longer than the checks.
  find_files '*.java'
  mkdir -p "$work/java/src/main/java"
  cp clients/java/pom.xml "$work/java"
  cp --parents "${files[@]}" "$work/java/src/main/java"
  check maven "$work/java" spotless:check org.apache.maven.plugins:maven-pmd-plugin:3.28.0:check -Dpmd.printFailingErrors
  is_short && return
  check maven clients/java install -Dmaven.test.skip
  check maven bench/languages/java compile
}

check npm run check:code
need_programs git python3 go
check_shell
check_python
check_go
check_java
end_checks
