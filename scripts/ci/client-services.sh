# shellcheck shell=bash
# A function for scripts that run test/e2e/clients/service. It needs toolchains.sh.

# install_client_services REQUIREMENTS: installs the services in $work, and exports this folder as CLIENT_SERVICES.
install_client_services() {
  need_programs python3 go
  python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' || skip 'Python 3.10 or newer'
  export CLIENT_SERVICES="${work:?}"
  python_with "$1"
  go -C test/e2e/clients/service build -buildvcs=false -o "$work/go-service" .
  need_java
  build_with_java_client test/e2e/clients/service/java
}
