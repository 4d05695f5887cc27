import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { connectWithDelay } from './long-link.ts'

/** A network namespace with one address on the wire. */
export interface Host {
  readonly name: string
  readonly address: string
}

/**
 * Names of all interfaces, namespaces and tables begin with this prefix and the id of the process that created them.
 */
const namePrefix = 'flags'
/** The host number of the process that created the network. A wire has 253 other hosts. */
const observerNumber = 254

/** Returns the reason why this machine cannot create a virtual network, or null if it can. */
export function whyNoVirtualNetwork(): string | null {
  if (process.platform !== 'linux') return 'network namespaces are there on Linux only'
  if (process.getuid?.() !== 0) return 'network namespaces need root'
  for (const tool of ['ip', 'nft']) {
    if (!(process.env.PATH ?? '').split(':').some((directory) => existsSync(`${directory}/${tool}`)))
      return `the program ${tool} is missing: install iproute2 and nftables`
  }
  try {
    run('ip', ['netns', 'add', `${namePrefix}-probe-${process.pid}`])
    run('ip', ['netns', 'del', `${namePrefix}-probe-${process.pid}`])
    return null
  } catch (error) {
    return `network namespaces cannot be made (${error instanceof Error ? error.message : String(error)})`
  }
}

/**
 * Network namespaces, connected by a bridge. The process that creates them is on the bridge too, so it reaches every
 * host despite the simulated faults. Faults are nftables rules on the bridge. Each change replaces all rules
 * atomically. The rules count the packets that they drop. Requires Linux, root, iproute2 and nftables. `stop` removes
 * everything. The next `create` removes what a killed process left behind.
 */
export class VirtualNetwork {
  readonly hosts: readonly Host[]
  readonly #bridge: string
  /** The address of this process on the wire. */
  readonly observer: string
  /** For each sender, the hosts that do not receive its packets. */
  readonly #cuts = new Map<Host, Set<Host>>()
  readonly #throttled = new Set<Host>()
  /** The interface that connects the region of a host to the bridge. */
  readonly #uplinks = new Map<Host, string>()
  /** Removes the regions. */
  readonly #cleanUps: (() => void)[] = []
  #lossPercent = 0
  #withoutTcp: readonly Host[] = []
  #packetBytesMax = Number.POSITIVE_INFINITY
  /** True if the nftables table exists. */
  #ruled = false
  /** Packets that earlier rules dropped. */
  #eaten = 0

  private constructor(count: number) {
    const id = `${process.pid}`
    const subnet = nextSubnet()
    // Linux limits interface names to 15 characters.
    this.#bridge = `${namePrefix}${id}`
    this.observer = `${subnet}.${observerNumber}`
    this.hosts = Array.from({ length: count }, (_, i) => ({
      name: `${namePrefix}-${id}-${i + 1}`,
      address: `${subnet}.${i + 1}`,
    }))
  }

  /**
   * Creates a wire with `count` hosts, at most 253. A process can have one wire at a time. Throws an Error if the
   * system does not permit it.
   */
  static create(count: number): VirtualNetwork {
    sweep()
    const network = new VirtualNetwork(count)
    process.once('exit', () => network.stop())
    network.#make()
    return network
  }

  /** Returns the command that runs its remaining arguments on this host. */
  within(host: Host): readonly string[] {
    return ['ip', 'netns', 'exec', host.name]
  }

  /**
   * Moves hosts behind a link with this delay in each direction. Faults then apply to the region as a whole. Needs
   * `canDelay`.
   */
  async addRegion(hosts: readonly Host[], delayMs: number): Promise<void> {
    const bridge = `${this.#bridge}r${this.#cleanUps.length}`
    const [inner, uplink] = [`${bridge}i`, `${bridge}u`]
    let disconnect = () => {}
    this.#cleanUps.push(() => {
      disconnect()
      for (const name of [inner, uplink, bridge]) tryRun('ip', ['link', 'del', name])
    })
    run('ip', ['link', 'add', bridge, 'up', 'type', 'bridge', 'mcast_snooping', '0'])
    for (const tap of [inner, uplink]) run('ip', ['tuntap', 'add', tap, 'mode', 'tap'])
    run('ip', ['link', 'set', uplink, 'master', this.#bridge, 'up'])
    for (const port of [inner, ...hosts.map((host) => this.#plug(this.hosts.indexOf(host)))])
      run('ip', ['link', 'set', port, 'master', bridge, 'up'])
    for (const host of hosts) this.#uplinks.set(host, uplink)
    disconnect = await connectWithDelay(inner, uplink, delayMs)
  }

  /** Drops all packets from `from` to `to`. The other direction keeps working. */
  cut(from: Host, to: Host): void {
    this.#cuts.set(to, (this.#cuts.get(to) ?? new Set()).add(from))
    this.#apply()
  }

  /** Drops all packets between hosts of different groups. Hosts without a group reach everyone. */
  partition(...groups: readonly (readonly Host[])[]): void {
    for (const group of groups) {
      for (const host of group) {
        const others = groups.filter((other) => other !== group).flat()
        this.#cuts.set(host, new Set([...(this.#cuts.get(host) ?? []), ...others]))
      }
    }
    this.#apply()
  }

  /** Drops this percentage (0-100) of the packets to each host. */
  lose(percent: number): void {
    this.#lossPercent = percent
    this.#apply()
  }

  /** Drops the HTTP requests that these hosts get from other hosts. */
  blockTcp(to = this.hosts): void {
    this.#withoutTcp = to
    this.#apply()
  }

  /** Limits the packets from a host. The queue holds 400 ms, like that of a slow uplink. */
  throttle(host: Host, kbitPerSecond: number): void {
    const bucket = ['tbf', 'rate', `${kbitPerSecond}kbit`, 'burst', '16kb', 'latency', '400ms']
    run('tc', ['-n', host.name, 'qdisc', 'replace', 'dev', 'eth0', 'root', ...bucket])
    this.#throttled.add(host)
  }

  /** Drops larger IPv4 packets between the hosts without a message to the sender, like some VPNs. */
  dropLargerThan(bytes: number): void {
    this.#packetBytesMax = bytes
    this.#apply()
  }

  /** Removes all faults. */
  heal(): void {
    for (const { name } of this.#throttled) tryRun('tc', ['-n', name, 'qdisc', 'del', 'dev', 'eth0', 'root'])
    this.#throttled.clear()
    this.#withoutTcp = []
    this.#packetBytesMax = Number.POSITIVE_INFINITY
    this.#cuts.clear()
    this.#lossPercent = 0
    this.#apply()
  }

  /** Returns the number of packets that the faults have dropped. */
  eaten(): number {
    return this.#eaten + this.#counted()
  }

  stop(): void {
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp()
    // A namespace and its interface exist until its last process has ended.
    for (const i of this.hosts.keys()) tryRun('ip', ['link', 'del', this.#plug(i)])
    for (const { name } of this.hosts) tryRun('ip', ['netns', 'del', name])
    tryRun('ip', ['link', 'del', this.#bridge])
    tryRun('nft', ['delete', 'table', 'bridge', this.#bridge])
    this.#ruled = false
  }

  #make(): void {
    const link = ['link', 'add', this.#bridge, 'type', 'bridge', 'mcast_snooping', '0']
    run('ip', link)
    run('ip', ['addr', 'add', `${this.observer}/24`, 'dev', this.#bridge])
    run('ip', ['link', 'set', this.#bridge, 'up'])
    this.hosts.forEach((host, i) => {
      const plug = this.#plug(i)
      run('ip', ['netns', 'add', host.name])
      run('ip', ['link', 'add', plug, 'type', 'veth', 'peer', 'name', 'eth0', 'index', '50', 'netns', host.name])
      run('ip', ['link', 'set', plug, 'master', this.#bridge, 'up'])
      run('ip', ['-n', host.name, 'addr', 'add', `${host.address}/24`, 'dev', 'eth0'])
      run('ip', ['-n', host.name, 'link', 'set', 'eth0', 'up'])
      run('ip', ['-n', host.name, 'link', 'set', 'lo', 'up'])
    })
    this.#apply()
  }

  #plug(index: number): string {
    return `${this.#bridge}p${index}`
  }

  #apply(): void {
    this.#eaten += this.#counted()
    const cuts = [...this.#cuts].map(
      ([to, from]) => `iifname ${this.#plugs([...from])} oifname ${this.#plugs([to])} counter drop`,
    )
    const all = this.#plugs(this.hosts)
    const loss = `iifname ${all} oifname ${all} numgen random mod 100 < ${this.#lossPercent} counter drop`
    const tcp = `iifname ${all} oifname ${this.#plugs(this.#withoutTcp)} ether type ip tcp sport != 8080 counter drop`
    const isLimited = Number.isFinite(this.#packetBytesMax)
    const large = `iifname ${all} oifname ${all} ip length > ${this.#packetBytesMax} counter drop`
    const rules = [
      ...cuts,
      ...(this.#lossPercent > 0 ? [loss] : []),
      ...(this.#withoutTcp.length > 0 ? [tcp] : []),
      ...(isLimited ? [large] : []),
    ]
    const chain = `chain forward {\n type filter hook forward priority 0; policy accept;\n ${rules.join('\n ')}\n}`
    const table = `table bridge ${this.#bridge}`
    run('nft', ['-f', '-'], `${table}\ndelete ${table}\n${table} {\n${chain}\n}\n`)
    this.#ruled = true
  }

  #plugs(hosts: readonly Host[]): string {
    const plugs = new Set(hosts.map((host) => this.#uplinks.get(host) ?? this.#plug(this.hosts.indexOf(host))))
    return `{ ${[...plugs].map((plug) => `"${plug}"`).join(', ')} }`
  }

  #counted(): number {
    if (!this.#ruled) return 0
    const text = run('nft', ['list', 'table', 'bridge', this.#bridge])
    return [...text.matchAll(/counter packets (\d+)/g)].reduce((sum, [, count]) => sum + Number(count), 0)
  }
}

let subnetsMade = 0

/**
 * Returns the next free network of the 512 that RFC 2544 reserves for testing. Each wire gets another one, because
 * kept-alive connections do not notice that their host is gone. Throws an Error if other processes use all of them.
 */
function nextSubnet(): string {
  const inUse = run('ip', ['-o', '-4', 'addr', 'show'])
  for (let tries = 0; tries < 512; tries++) {
    const index = (process.pid * 8 + subnetsMade++) % 512
    const subnet = `198.${18 + (index >> 8)}.${index & 255}`
    if (!inUse.includes(` ${subnet}.`)) return subnet
  }
  throw new Error('all 512 networks for testing are in use: end the processes that made them')
}

/** Removes what ended processes left behind. */
function sweep(): void {
  for (const line of run('ip', ['netns', 'list']).split('\n')) {
    const [, name, pid] = new RegExp(`^(${namePrefix}-(\\d+)-\\d+)`).exec(line) ?? []
    if (name !== undefined && !existsSync(`/proc/${pid}`)) tryRun('ip', ['netns', 'del', name])
  }
  for (const [, name, pid] of run('ip', ['-o', 'link', 'show', 'type', 'bridge']).matchAll(
    new RegExp(`^\\d+: (${namePrefix}(\\d+)):`, 'gm'),
  )) {
    if (name === undefined || existsSync(`/proc/${pid}`)) continue
    tryRun('ip', ['link', 'del', name])
    tryRun('nft', ['delete', 'table', 'bridge', name])
  }
}

function run(command: string, args: readonly string[], input = ''): string {
  return execFileSync(command, [...args], { input, encoding: 'utf8', stdio: ['pipe', 'pipe', 'pipe'] })
}

function tryRun(command: string, args: readonly string[]): void {
  try {
    run(command, args)
  } catch {
    // Already removed.
  }
}
