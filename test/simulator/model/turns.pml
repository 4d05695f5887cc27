/*
 * Model of the turns of writers (docs/decisions/073) on three nodes. `scripts/ci/model.sh` checks all of its states
 * with Spin.
 *
 * A message that was sent can arrive at any later time, repeatedly, or never. This covers loss, pauses and partitions.
 * A wait can reach its limit at any time, and the first node can crash and restart, or have a clock that is ahead.
 *
 * Checked:
 * 1. A write sees all earlier ones, except where one of the two nodes has given up on the other, or has crashed.
 *    So two connected nodes keep their order whatever happens to the third.
 * 2. A node can always end its write on its own (-DALONE delivers nothing), so no write waits beyond its limits.
 * 3. Connected nodes need no limit to end their writes (-DPATIENT has neither limits nor crashes).
 *
 * Two options break a rule, and must fail:
 * -DEARLY  A node passes the turn on before its peers serve the write.
 * -DSTALE  A node accepts the grant for an earlier request.
 */

#define WRITES 3
#define NODES 3
#define ALL 7

#define bit(i) (1 << (i))
#define has(set, i) (((set) >> (i)) & 1)
#define peers(n) (ALL & ~bit(n))

mtype = { idle, asking, spreading }
mtype state[NODES] = idle
byte current[NODES] /* The request of the node */
byte highest[NODES] /* The highest number that it has seen */
byte missing[NODES] /* The peers whose grant it awaits */
byte at[NODES] /* The writes that it serves */
byte apart[NODES] /* The nodes with which it has no promise */

byte requests
byte author[WRITES]
byte number[WRITES]
byte grants[WRITES] /* The nodes that have sent a grant for the request */
byte written

#ifndef SHORTEST
hidden
#endif
byte v

#define precedes(a, b) (number[a] < number[b] || number[a] == number[b] && author[a] < author[b])
#define mayGrant(n, r) (state[n] == idle || state[n] == asking && precedes(r, current[n]))
#define serving(r) (has(at[0], r) | has(at[1], r) << 1 | has(at[2], r) << 2)
#define isForeign(n, r) (r < requests && author[r] != n)

#ifdef STALE
#define isFor(n, r) (r < requests && author[r] == n)
#else
#define isFor(n, r) (r == current[n])
#endif

inline separate(n, others) {
  apart[n] = apart[n] | (others);
  for (v : 0 .. NODES - 1) { apart[v] = apart[v] | has(others, v) << n }
}

inline request(n, lead) {
  highest[n] = highest[n] + lead;
  number[requests] = highest[n];
  author[requests] = n;
  current[n] = requests;
  missing[n] = peers(n);
  state[n] = asking;
  printf("Node %d asks for the turn of write %d\n", n, requests);
  requests++
}

/* The steps of node `n` that concern request `r`. Each changes the state, so that Spin notices a deadlock. */
#define receive(n, r) \
  :: d_step { isForeign(n, r) && !has(grants[r], n) && mayGrant(n, r) -> \
      highest[n] = (number[r] > highest[n] -> number[r] : highest[n]); \
      grants[r] = grants[r] | bit(n); printf("Node %d grants write %d\n", n, r) } \
  :: d_step { state[n] == asking && isFor(n, r) && (grants[r] & missing[n]) != 0 -> \
      missing[n] = missing[n] & ~grants[r]; printf("Node %d receives the grants of write %d\n", n, r) } \
  :: d_step { has(written, r) && !has(at[n], r) -> at[n] = at[n] | bit(r); printf("Node %d serves write %d\n", n, r) }

active [NODES] proctype node() {
end:
  do
  :: d_step { state[_pid] == idle && requests < WRITES -> request(_pid, 1) }
  :: d_step { _pid == 0 && state[0] == idle && requests < WRITES -> request(0, 2) }
#ifndef ALONE
  receive(_pid, 0)
  receive(_pid, 1)
  receive(_pid, 2)
#endif
  :: d_step {
      state[_pid] == asking && missing[_pid] == 0 ->
      printf("Node %d makes write %d\n", _pid, current[_pid]);
      for (v : 0 .. WRITES - 1) { assert(!has(written & ~at[_pid], v) || has(apart[_pid], author[v])) }
      written = written | bit(current[_pid]);
      at[_pid] = at[_pid] | bit(current[_pid]);
      state[_pid] = spreading
    }
#ifdef EARLY
  :: d_step { state[_pid] == spreading -> state[_pid] = idle }
#else
  :: d_step { state[_pid] == spreading && serving(current[_pid]) == ALL -> state[_pid] = idle }
#endif
#ifndef PATIENT
  :: d_step { state[_pid] == asking && missing[_pid] != 0 -> separate(_pid, missing[_pid]); missing[_pid] = 0 }
  :: d_step { state[_pid] == spreading -> separate(_pid, ALL & ~serving(current[_pid])); state[_pid] = idle }
#ifndef ALONE
  :: d_step { /* A crash */
      _pid == 0 && highest[0] > 0 -> separate(0, peers(0)); highest[0] = 0; missing[0] = 0; state[0] = idle
    }
#endif
#endif
  :: atomic { timeout -> assert(state[_pid] == idle) }
  od
}
