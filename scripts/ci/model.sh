#!/usr/bin/env bash
# Checks all states of the models (test/simulator/model) with Spin, and that each rejects some wrong rules. Prints
# the shortest trace of each failure.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

install_packages spin gcc libc6-dev
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
cp test/simulator/model/*.pml "$work"
cd "$work" || exit

# check TITLE ERRORS OPTION…: fails if Spin finds another number of errors.
check() {
  local title=$1 errors=$2 search=()
  shift 2
  # Breadth first finds the shortest trace, but needs far more memory for all states.
  [ "$errors" -eq 0 ] || { search=(-DBFS) && set -- -DSHORTEST "$@"; }
  rm -f ./*.trail
  spin "$@" -a "$model"
  gcc -w -O1 -DSAFETY -DCOLLAPSE "${search[@]}" -o pan pan.c
  ./pan -E >result
  printf '%s: %s, %s\n' "$title" "$(grep -o 'errors: .*' result)" "$(grep -o '[0-9]* states, stored' result)"
  [ ! -e "$model.trail" ] || spin "$@" -t -T "$model" | grep -E '^(Nodes?|The timer)'
  grep -q "errors: $errors\$" result
}

model=whole-writes.pml
check 'The rules for writes' 0
check 'A timer that merges incomplete writes' 1 -DTIMER
check 'Registers that merge by stamp alone' 1 -DSTAMPS -DWRITES=4

model=switch-off.pml
check 'The rules for switch-offs' 0
check 'A switch-off that is only a value' 1 -DVALUE
check 'A switch-off that is dropped if the flag is off' 1 -DSKIP
check 'A write that ends the stops from its wait for the turn' 1 -DLATE

model=turns.pml
check 'The rules for turns' 0
check 'Writes end without any message' 0 -DALONE
check 'Writes of connected nodes end without a limit' 0 -DPATIENT
check 'A turn that ends before the peers serve the write' 1 -DPATIENT -DEARLY
check 'A grant that counts for a later request' 1 -DPATIENT -DSTALE
