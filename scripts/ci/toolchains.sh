# shellcheck shell=bash
# Functions for scripts that install programs in other languages. They need a temporary folder in $work.

# Go builds take less processor time without debug information, optimization and early garbage collection.
export GOFLAGS="-ldflags=-w '-gcflags=all=-dwarf=false -N -l'" GOGC=800
# Programs that run for seconds take a third of the processor time without the optimizing compiler of Java.
export JDK_JAVA_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

# python_with REQUIREMENTS: creates a virtual environment in $work/venv. uv takes a fourth of the processor time of
# venv and pip, including its own installation. It reads the URL of a mirror from UV_DEFAULT_INDEX.
python_with() {
  local uv=("$work/uv/bin/uv" --no-cache --quiet)
  python3 -m pip install --quiet --disable-pip-version-check --target "$work/uv" uv==0.13.15
  "${uv[@]}" venv --python "$(command -v python3)" "$work/venv"
  "${uv[@]}" pip install --python "$work/venv/bin/python" --requirement "$1"
}

# write_classpath POM [GOAL]: downloads the dependencies, and writes their class path to $work/classpath.
write_classpath() {
  local plugin=org.apache.maven.plugins:maven-dependency-plugin:2.8:build-classpath
  maven "$@" "$plugin" -Dmdep.outputFile="$work/classpath"
}

need_java() { { have javac && have mvn; } || install_packages default-jdk-headless maven; }

maven() { mvn --batch-mode --quiet --file "$@"; }

# build_with_java_client FOLDER: compiles a project with our client. `java @$work/java-options` runs it.
build_with_java_client() {
  maven clients/java install -Dmaven.test.skip -Dmaven.compiler.failOnWarning
  write_classpath "$1" compile
  echo "-cp \"$PWD/$1/target/classes:$(cat "$work/classpath")\"" >"$work/java-options"
}
