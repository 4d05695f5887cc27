/*
 * Loaded before a node (NODE_OPTIONS=--import), in each of its threads: moves the clock by PROMISES_CLOCK_MS. A
 * recorded history is then as old as
 * it was when the responses were recorded.
 */
const offsetMs = Number(process.env.PROMISES_CLOCK_MS ?? 0)
const systemNow = Date.now

Date.now = () => systemNow() + offsetMs

globalThis.Date = new Proxy(Date, {
  construct: (target, given, newTarget) =>
    Reflect.construct(target, given.length > 0 ? given : [Date.now()], newTarget),
  apply: () => new Date().toString(),
})
