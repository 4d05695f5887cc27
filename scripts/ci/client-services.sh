# A function for scripts that run test/e2e/clients/service. It needs toolchains.sh.

# install_client_services REQUIREMENTS: installs the services in $work, and exports this folder as CLIENT_SERVICES.
# Prints which languages it skips. A Go service that does not compile is a failure.
install_client_services() {
  export CLIENT_SERVICES="$work"
  if ! python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then
    echo 'Skipped the client for Python: Python 3.10 or newer is missing' >&2
  elif ! python_with "$1"; then
    echo "Skipped the client for Python: $(lastly)" >&2
    rm -rf "$work/venv"
  fi
  if have go; then
    go -C test/e2e/clients/service build -buildvcs=false -o "$work/go-service" .
  else
    echo 'Skipped the client for Go: go is missing' >&2
  fi
}
