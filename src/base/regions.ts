/** A member in `GET /mesh`. Earlier releases report neither property. */
interface Placed {
  readonly region?: string | null | undefined
  readonly roundTripMs?: number | null | undefined
}

export interface RegionGroup<Member> {
  /** True for the region of the reporting node, which also lists the members without a region. */
  readonly isOwn: boolean
  /** The shortest round trip to one of the members. */
  readonly roundTripMs: number
  readonly members: readonly Member[]
}

/** Groups nearby members, preserving their order. The local region comes first, followed by the nearest. */
export function groupByRegion<Member extends Placed>(
  members: readonly Member[],
  own: Placed['region'],
): RegionGroup<Member>[] {
  const groups = [...Map.groupBy(members, ({ region }) => region ?? own)].map(([region, group]) => ({
    isOwn: region === own,
    roundTripMs: Math.min(...group.map(({ roundTripMs }) => roundTripMs ?? Number.POSITIVE_INFINITY)),
    members: group,
  }))
  return groups.sort((a, b) => Number(b.isOwn) - Number(a.isOwn) || a.roundTripMs - b.roundTripMs)
}

/** Returns a text such as `0.3 ms` or `142 ms`. */
export function formatRoundTrip(ms: number): string {
  return `${ms.toFixed(ms < 10 ? 1 : 0)} ms`
}
