/*
 * Model of the central promise: durability, merge and visibility of writes on three nodes. `scripts/ci/model.sh` checks
 * all of its states with Spin.
 *
 * Registers 0 and 1 are the definition and the switch of the flag x, register 2 is the definition of the flag y.
 * Readers see `map`. A local write is on the disk before it is visible. Registers of peers arrive one by one, and stay in
 * `waiting` until their write is whole. A sync session merges everything that a peer has in one step. The node saves
 * changes of peers later.
 *
 * A partition needs no variable, because any transfer can be late or missing. Clocks can be wrong by any amount: a new
 * stamp is higher than all that its node has seen, and otherwise takes any place among the existing ones.
 *
 * Checked after every step:
 * 1. Each acknowledged write, or a later one for each of its registers, is on a disk.
 * 2. No reader sees a part of a write.
 * 3. After a sync session, both nodes have the same map.
 *
 * Two options replace a rule by a wrong one, which must fail:
 * -DTIMER   A timer merges incomplete writes.
 * -DSTAMPS  Registers merge by stamp alone, so a change of a deleted flag can replace one of its successor.
 */

#ifndef WRITES
#define WRITES 3 /* Includes the first one, which created both flags and is on all nodes. */
#endif
#ifndef CRASHES
#define CRASHES 1
#endif
#define NODES 3
#define REGISTERS 3

/* Registers as bits */
#define SWITCH 2
#define FLAG 3
#define BOTH_FLAGS 7

/* Writes by number. 0 is none. */
byte writes = 1
byte stamp[WRITES + 1] /* From 1 to `writes` */
byte life[WRITES + 1] /* The stamp of the write that created x */
byte registers[WRITES + 1]
bool deletes[WRITES + 1]

/* The write of each register, by node */
byte map[NODES * REGISTERS] = 1
byte disk[NODES * REGISTERS] = 1
/* The newest write of each register that waits for the rest of its write, or 0 */
byte waiting[NODES * REGISTERS]
byte crashes

#define at(node, r) ((node) * REGISTERS + (r))
#define has(bits, r) (((bits) >> (r)) & 1)

/* True if v is a later write of the register r than w. A later life of a flag comes first. */
#define isLater(v, w, r) ((r) < 2 && life[v] != life[w] -> life[v] > life[w] : stamp[v] > stamp[w])
#define isSince(v, w, r) (v == w || isLater(v, w, r))
#ifdef STAMPS
#define wins(v, w, r) (stamp[v] > stamp[w])
#else
#define wins(v, w, r) isLater(v, w, r)
#endif

/* Variables within a step. Spin ignores them in states, except when it searches for the shortest trace. */
#ifndef SHORTEST
hidden
#endif
byte r, q, v, w, other, best, held, isStable, isStored

/* Merges the registers that wait, except for writes that readers would see in part. */
inline mergeWhole(node) {
  held = 0;
  do
  :: isStable = true;
    for (r : 0 .. REGISTERS - 1) {
      w = waiting[at(node, r)];
      for (q : 0 .. REGISTERS - 1) {
        if
        :: w && !has(held, w) && has(registers[w], q) ->
          /* The register after the merge of all writes that are not held */
          v = waiting[at(node, q)];
          v = (v && !has(held, v) && wins(v, map[at(node, q)], q) -> v : map[at(node, q)]);
          if
          :: v != w && !wins(v, w, q) -> held = held | (1 << w); isStable = false
          :: else
          fi
        :: else
        fi
      }
    }
    if
    :: isStable -> break
    :: else
    fi
  od;
  merge(node)
}

/* Merges the registers that wait, except for those of the writes `held`. */
inline merge(node) {
  for (r : 0 .. REGISTERS - 1) {
    w = waiting[at(node, r)];
    if
    :: w && !has(held, w) -> take(node, r, w); waiting[at(node, r)] = 0
    :: else
    fi
  }
}

inline take(node, r, w) { map[at(node, r)] = (wins(w, map[at(node, r)], r) -> w : map[at(node, r)]) }

/* Stores a write of a client, and confirms it. `ahead` is the error of the clock, in places of other stamps. */
inline write(node, changed, isDeletion) {
  best = 0;
  for (w : 1 .. writes) {
    for (r : 0 .. REGISTERS - 1) {
      if
      :: (map[at(node, r)] == w || waiting[at(node, r)] == w) && stamp[w] > best -> best = stamp[w]
      :: else
      fi
    }
  }
  best = (best + ahead < writes -> best + ahead : writes) + 1;
  for (w : 1 .. writes) {
    stamp[w] = stamp[w] + (stamp[w] >= best);
    life[w] = life[w] + (life[w] >= best)
  }
  w = map[at(node, 0)];
  writes++;
  stamp[writes] = best;
  life[writes] = (deletes[w] -> best : life[w]);
  registers[writes] = changed;
  deletes[writes] = isDeletion;
  for (r : 0 .. REGISTERS - 1) {
    if
    :: has(changed, r) -> disk[at(node, r)] = writes; map[at(node, r)] = writes
    :: else
    fi
  }
  printf("Node %d stores write %d, place %d of %d, life %d:", node, writes, best, writes, life[writes]);
  if
  :: isDeletion -> printf(" deletes x\n")
  :: !isDeletion && changed == SWITCH -> printf(" changes the switch of x\n")
  :: !isDeletion && changed == FLAG -> printf(" creates x\n")
  :: else -> printf(" imports x and y\n")
  fi;
  mergeWhole(node);
  checkReaders(node);
  checkDisks()
}

inline checkDisks() {
  for (w : 1 .. writes) {
    for (r : 0 .. REGISTERS - 1) {
      isStored = !has(registers[w], r);
      for (other : 0 .. NODES - 1) { isStored = isStored || isSince(disk[at(other, r)], w, r) }
      assert(isStored)
    }
  }
}

inline checkReaders(node) {
  for (r : 0 .. REGISTERS - 1) {
    w = map[at(node, r)];
    for (q : 0 .. REGISTERS - 1) { assert(!has(registers[w], q) || isSince(map[at(node, q)], w, q)) }
  }
  skip
}

/* True if a register of a node is newer than what another one has. */
#define canSend(node, to, r) \
  (wins(map[at(node, r)], map[at(to, r)], r) && wins(map[at(node, r)], waiting[at(to, r)], r))

active proctype mesh() {
  byte node, to, part, ahead
  d_step {
    stamp[1] = 1;
    life[1] = 1;
    registers[1] = BOTH_FLAGS
  }
  do
  :: atomic {
      select(node : 0 .. NODES - 1);
      if
      :: writes < WRITES ->
        select(ahead : 0 .. writes - 1);
        if
        :: d_step { true; write(node, BOTH_FLAGS, false); skip }
        :: !deletes[map[at(node, 0)]] -> d_step { write(node, SWITCH, false); skip }
        :: !deletes[map[at(node, 0)]] -> d_step { write(node, FLAG, true); skip }
        :: deletes[map[at(node, 0)]] -> d_step { write(node, FLAG, false); skip }
        fi
      :: select(to : 0 .. NODES - 1);
        select(part : 0 .. REGISTERS - 1);
        if
        :: canSend(node, to, part) ->
          d_step {
            waiting[at(to, part)] = map[at(node, part)];
            printf("Node %d receives register %d of write %d\n", to, part, waiting[at(to, part)]);
            mergeWhole(to);
            checkReaders(to)
          }
        :: else
        fi
      :: select(to : 0 .. NODES - 1);
        skip;
        d_step {
          printf("Nodes %d and %d exchange everything\n", node, to);
          for (r : 0 .. REGISTERS - 1) {
            take(node, r, map[at(to, r)]);
            take(to, r, map[at(node, r)]);
            assert(map[at(node, r)] == map[at(to, r)])
          }
          mergeWhole(node);
          mergeWhole(to);
          checkReaders(node);
          checkReaders(to)
        }
#ifdef TIMER
      :: d_step {
          printf("The timer of node %d merges what has arrived\n", node);
          held = 0;
          merge(node);
          checkReaders(node)
        }
#endif
      :: d_step { /* Saves the changes of peers. */
          printf("Node %d saves the changes of its peers\n", node);
          for (r : 0 .. REGISTERS - 1) { disk[at(node, r)] = map[at(node, r)] }
          checkDisks();
          skip
        }
      :: crashes < CRASHES ->
        d_step {
          crashes++;
          printf("Node %d restarts from its disk\n", node);
          for (r : 0 .. REGISTERS - 1) { map[at(node, r)] = disk[at(node, r)] }
          for (r : 0 .. REGISTERS - 1) { waiting[at(node, r)] = 0 }
          checkReaders(node)
        }
      fi;
      node = 0; to = 0; part = 0; ahead = 0
    }
  od
}
