# shellcheck shell=bash
# The beginning of each step of `.ci/run`. A step fails at its first failed command, which includes installations and
# builds. It is skipped only if the machine lacks an ability.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
PATH="$PATH:/usr/sbin"
node scripts/ensure-installed.mjs

# skip ABILITY: ends the step, and names what the machine lacks.
skip() {
  echo "skipped $(basename "$0" .sh): needs $1" | tee -a "${CI_RESULTS:-/dev/null}" >&2
  exit 77
}

have() { command -v "$1" >/dev/null; }
can_install() { [ "$(id -u)" -eq 0 ] && have apt-get; }

need_programs() {
  local program
  for program; do have "$program" || skip "$program"; done
}

need_namespaces() { unshare --net --mount --pid --fork true 2>/dev/null || skip 'root and the namespaces of Linux'; }

need_history() {
  [ -e .git ] && [ "$(git rev-parse --is-shallow-repository)" = false ] || skip 'the git history (git fetch --unshallow)'
}

# install_packages PACKAGE...: installs the Debian packages that are missing.
install_packages() {
  local package missing=()
  for package; do
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ "${#missing[@]}" -gt 0 ] || return 0
  can_install || skip "root and apt-get to install ${missing[*]}"
  apt-get update -qq -o Acquire::Retries=3
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq -o Acquire::Retries=3 --no-install-recommends "${missing[@]}" >/dev/null
}

install_browser() {
  # Ubuntu has no such package, but the runners of GitHub have Chromium.
  if ! have chromium || grep -qsx ID=debian /etc/os-release; then install_packages chromium-headless-shell; fi
}

within() { (cd "$1" && "${@:2}"); }

# check COMMAND...: on failure, adds the command and the end of its output to the summary of `.ci/run`, and continues.
# `end_checks` then fails the step.
failed_checks=0
check() {
  local output command="$*"
  output="$(mktemp)"
  if ! "$@" 2>&1 | tee "$output"; then
    failed_checks=$((failed_checks + 1))
    echo "failed $(basename "$0" .sh): ${command:0:200}: $(tail -c 1000 "$output" | tr -s '[:cntrl:] ' ' ')" |
      tee -a "${CI_RESULTS:-/dev/null}" >&2
  fi
  rm "$output"
}
end_checks() { [ "$failed_checks" -eq 0 ]; }

# True in a plain `.ci/run`, which runs the short form of each step.
is_short() { [ -n "${CI_SHORT:-}" ]; }

# short_form FILE...: limits `test_folder` to these files in the short form, such as `journeys` for journeys.test.ts.
test_files=('')
short_form() { if is_short; then test_files=("${@/%/.test.ts}"); fi; }

# test_folder NAME [OPTION...]: runs the tests of a folder of test/e2e.
test_folder() {
  local project=e2e paths=("${test_files[@]/#/test/e2e/$1/}")
  [ "$1" != netns ] || project=netns
  # Vitest would ignore a file that has been renamed.
  ls -d "${paths[@]}" >/dev/null
  node_modules/.bin/node node_modules/vitest/vitest.mjs run --project "$project" "${paths[@]}" "${@:2}"
}
