/*
 * Model of the promise that off stays off (docs/decisions/059), for one flag on three nodes. `scripts/ci/model.sh`
 * checks all of its states with Spin.
 *
 * Writes are whole (see whole-writes.pml), and arrive in any order or never. The state of a node is therefore the set of
 * its writes. A node that restores a backup loses some. Clocks can be wrong by any amount: a new stamp is higher than
 * those of its node, and otherwise takes any place among the existing ones.
 *
 * Checked after every step: at a node that has a switch-off, the flag is on only if a write that had seen this
 * switch-off asked for that. An import counts as asking, unless the switch-off is held.
 *
 * A request to turn the flag on can wait for its turn (turns.pml), while switch-offs overtake it.
 *
 * Three options break a rule, and must fail:
 * -DVALUE  A switch-off is only a value of the switch.
 * -DSKIP   A node drops a switch-off if it shows the flag as off.
 * -DLATE   A request ends the stops that arrived while it waited for its turn.
 */

#ifndef WRITES
#define WRITES 3 /* Without write 0, which created the flag, is on, and is on all nodes. */
#endif
#define NODES 3

#define bit(w) (1 << (w))
#define has(set, w) (((set) >> (w)) & 1)

byte writes
byte stamp[WRITES + 1]
byte past[WRITES + 1] /* The writes that the author had seen, also through other writes */
byte ends[WRITES + 1] /* The stops that the write deletes */

/* Sets of writes */
byte switchOffs
byte held
byte stored = 1 /* They write the switch. If they are switch-offs, they also write a stop. */
byte turnsOn = 1
byte asking
byte at[NODES] = 1
byte beforeTurn /* What node 0 had seen when a request began to wait there, or 0. The nodes are interchangeable. */

/* Variables within a step. See whole-writes.pml. */
#ifndef SHORTEST
hidden
#endif
byte v, w, winner, stops, seen, isOn, isExcused

/* Sets `winner`, `stops` and `isOn` to what the node shows, and `seen` to what it knows of. */
inline read(node) {
  winner = 0;
  seen = at[node];
  stops = at[node] & switchOffs & stored;
  for (v : 1 .. WRITES) {
    if
    :: has(at[node], v) ->
      seen = seen | past[v];
      stops = stops & ~ends[v];
      winner = (has(stored, v) && stamp[v] > stamp[winner] -> v : winner)
    :: else
    fi
  }
#ifdef VALUE
  stops = 0;
#endif
  isOn = has(turnsOn, winner) && stops == 0
}

inline check(node) {
  read(node);
  for (w : 1 .. WRITES) {
    isExcused = !isOn || !has(at[node] & switchOffs, w);
    for (v : 1 .. WRITES) {
      isExcused = isExcused || has(past[v], w) && has((has(held, w) -> asking : turnsOn), v)
    }
    assert(isExcused)
  }
}

/* Adds a write that leaves the switch off and ends no stop. Its stamp is below `ahead` of those that the node lacks. */
inline write(node) {
  read(node);
  writes++;
  w = (writes - ahead > stamp[winner] -> writes - ahead : stamp[winner] + 1);
  for (v : 1 .. WRITES) { stamp[v] = (stamp[v] >= w -> stamp[v] + 1 : stamp[v]) }
  stamp[writes] = w;
  past[writes] = seen;
  stored = stored | bit(writes);
  at[node] = at[node] | bit(writes)
}

inline turnOn() {
  turnsOn = turnsOn | bit(writes);
  ends[writes] = stops
}

/* A stop replaces the earlier ones that are not stronger. */
inline switchOff(node, isHeld) {
  write(node);
  switchOffs = switchOffs | bit(writes);
  held = held | (isHeld << writes);
  ends[writes] = (isHeld -> stops : stops & ~held);
#ifdef SKIP
  if
  :: !isOn -> stored = stored & ~bit(writes); ends[writes] = 0
  :: else
  fi
#endif
}

active proctype mesh() {
  byte node, ahead, other
  do
  :: atomic {
      select(node : 0 .. NODES - 1);
      if
      :: writes < WRITES ->
        select(ahead : 0 .. writes);
        if
        :: d_step { switchOff(node, 0); printf("Node %d turns the flag off in write %d\n", node, writes) }
        :: d_step { switchOff(node, 1); printf("Node %d holds the flag off in write %d\n", node, writes) }
        :: d_step {
            write(node);
            turnOn();
            asking = asking | bit(writes);
            printf("Node %d turns the flag on in write %d\n", node, writes)
          }
        :: d_step {
            node == 0 && beforeTurn != 0 ->
            write(node);
            past[writes] = beforeTurn;
#ifdef LATE
            turnOn();
#else
            if
            :: (stops & ~beforeTurn) == 0 -> turnOn()
            :: else
            fi;
#endif
            asking = asking | (turnsOn & bit(writes));
            beforeTurn = 0;
            printf("Node 0 has the turn, and makes write %d\n", writes)
          }
        :: d_step { /* Also stands for a rollback, and for a deletion with a new creation. */
            write(node);
            if
            :: (stops & held) == 0 -> turnOn()
            :: else
            fi;
            printf("Node %d imports a file in which the flag is on in write %d\n", node, writes)
          }
        fi
      :: d_step {
          node == 0 && beforeTurn == 0 && writes < WRITES ->
          read(0);
          beforeTurn = seen;
          printf("Node 0 waits for the turn, to turn the flag on\n")
        }
      :: writes > 0 ->
        select(other : 1 .. writes);
        skip;
        d_step {
          at[node] = at[node] ^ bit(other);
          if
          :: has(at[node], other) -> printf("Node %d receives write %d\n", node, other)
          :: else -> printf("Node %d restores a backup without write %d\n", node, other)
          fi
        }
      fi;
      skip;
      d_step { check(node); skip }
      node = 0; ahead = 0; other = 0
    }
  od
}
