import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { exposureEvent } from '../../evaluation/model/names.ts'
import { EventQueue, type Events, separator } from './event-queue.ts'

/** The variation that a subject received. */
export interface Exposure {
  readonly flag: string
  readonly variation: string
}

/** JSON contains no control characters, so each of them can stand for the text of a frequent exposure. */
const marksMax = 31

/** The events of one report. Contexts of a program differ in few characters, so each event has only its own. */
interface PackedEvents extends Events {
  /** The number of characters that each event shares with the start and the end of the one before it. */
  readonly shared: Uint32Array
}

/** An event queue that also takes exposures. It stores them as compact strings, because millions can be pending. */
export class ExposureQueue extends EventQueue {
  /** The beginnings of exposures as JSON, by the character that stands for them. */
  readonly #marked: string[] = []
  readonly #marks = new Map<string, string>()

  /** Returns true if a full report waits. */
  expose(exposure: Exposure, context: EvaluationContext): boolean {
    const text = `{"event":"${exposureEvent}","exposure":${JSON.stringify(exposure)},"context":`
    const mark = this.#findMark(text)
    return mark === undefined ? this.add(context, text, '}') : this.add(context, '', `}${mark}`)
  }

  protected override pack(events: readonly string[]): PackedEvents {
    return packEvents(events)
  }

  protected override unpack(batch: PackedEvents): readonly string[] {
    return unpackEvents(batch).map((event) => {
      const beginning = this.#marked[event.charCodeAt(event.length - 1) - 1]
      return beginning === undefined ? event : beginning + event.slice(0, -1)
    })
  }

  /** Returns the character that is appended to an event as a shorthand for its prefix, if there is one. */
  #findMark(beginning: string): string | undefined {
    const held = this.#marks.get(beginning)
    if (held !== undefined || this.#marked.length === marksMax) return held
    const mark = String.fromCharCode(this.#marked.push(beginning))
    this.#marks.set(beginning, mark)
    return mark
  }
}

function packEvents(events: readonly string[]): PackedEvents {
  const shared = new Uint32Array(2 * events.length)
  let before = ''
  const own = events.map((event, index) => {
    const most = Math.min(before.length, event.length)
    let start = 0
    while (start < most && event[start] === before[start]) start++
    let end = 0
    while (end < most - start && event[event.length - 1 - end] === before[before.length - 1 - end]) end++
    shared.set([start, end], 2 * index)
    before = event
    return event.slice(start, event.length - end)
  })
  return { count: events.length, text: own.join(separator), shared }
}

function unpackEvents({ text, shared }: PackedEvents): readonly string[] {
  let before = ''
  return text.split(separator).map((own, index) => {
    const [start = 0, end = 0] = shared.subarray(2 * index, 2 * index + 2)
    before = before.slice(0, start) + own + before.slice(before.length - end)
    return before
  })
}
