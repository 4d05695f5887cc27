import type { MeshMember, NodeView } from '../../../src/http/ports.ts'

/** Returns a live peer with the same ruleset. `more` overrides its fields. */
export function livePeer(more: Partial<MeshMember> = {}): MeshMember {
  return {
    id: '00000000000000cc',
    name: 'peer',
    address: '127.0.0.1:7947',
    url: 'http://127.0.0.1:8081',
    state: 'alive',
    incarnation: 1,
    stateMs: 0,
    root: '',
    lastSeenMs: 0,
    behindMs: 0,
    clockOffsetMs: 0,
    version: '0.1.0',
    load: { cpuPercent: 1, memoryMb: 100, evaluationsPerSecond: 10 },
    ...more,
  }
}

/** Returns a healthy, ready node without peers. `more` overrides its fields. */
export function loneNode(more: Partial<NodeView> = {}): NodeView {
  return {
    id: '00000000000000bb',
    name: 'test',
    address: '127.0.0.1:7946',
    url: 'http://127.0.0.1:8080',
    identity: { mesh: 'flags', meshKey: '' },
    certificate: () => null,
    members: () => [],
    conflicts: () => 0,
    tombstones: () => 0,
    notReady: () => null,
    behind: () => (more.notReady?.() ? 'starting' : null),
    storageFailure: () => null,
    storageNotice: null,
    outdated: () => [],
    isolated: () => false,
    isStale: () => more.isolated?.() ?? false,
    isYielding: () => false,
    checkPartition: async () => undefined,
    isHostRewritten: () => false,
    isUnconfirmed: () => false,
    answerPeer: () => ({}),
    onStale: () => undefined,
    fencedPeers: () => [],
    lacksSeeds: () => false,
    stampLeadMs: () => 0,
    forget: () => false,
    hints: () => [],
    onPropagated: () => undefined,
    counters: () => ({}),
    ...more,
  }
}
