# Functions for scripts that install programs in other languages. They need a temporary folder in $work. Concurrent
# installations need different names in $log.

# Go builds take less processor time without debug information, optimization and early garbage collection.
export GOFLAGS="-ldflags=-w '-gcflags=all=-dwarf=false -N -l'" GOGC=800
# Programs that run for seconds take a third of the processor time without the optimizing compiler of Java.
export JDK_JAVA_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

have() { command -v "$1" >/dev/null; }
install() { timeout 300 "$@" >"$work/${log:-install}.log" 2>&1; }
lastly() { tail -n 1 "$work/${log:-install}.log"; }

# python_with REQUIREMENTS: creates a virtual environment in $work/venv. uv takes a fourth of the processor time of
# venv and pip, including its own installation. It reads the URL of a mirror from UV_DEFAULT_INDEX.
python_with() {
  local uv=("$work/uv/bin/uv" --no-cache)
  install python3 -m pip install --disable-pip-version-check --target "$work/uv" uv==0.13.15 &&
    install "${uv[@]}" venv --python "$(command -v python3)" "$work/venv" &&
    install "${uv[@]}" pip install --python "$work/venv/bin/python" --requirement "$1"
}

# classpath_of POM: prints the class path with the dependencies.
classpath_of() {
  local plugin=org.apache.maven.plugins:maven-dependency-plugin:2.8:build-classpath
  install mvn --batch-mode --quiet --file "$1" "$plugin" -Dmdep.outputFile="$work/classpath" && cat "$work/classpath"
}
