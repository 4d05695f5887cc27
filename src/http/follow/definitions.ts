import type { FastifyRequest } from 'fastify'
import { memoize } from '../../base/cache/memoize.ts'
import { streamBacklogBytesMax } from '../../base/limits.ts'
import type { Scope } from '../../base/scope.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import type { ChangedVersions } from '../../evaluation/ruleset/versions.ts'
import { restrictRuleset } from '../access/restrict-ruleset.ts'
import { joinWarnings } from '../add-warning.ts'
import { scopeWarning, selectionWarning } from '../evaluation/warnings.ts'
import type { ResponseSpec } from '../server/response-cache.ts'
import { encodeParts, jsonParts } from '../server/response-cache.ts'
import type { RouteServices } from '../services.ts'
import { compressSharedFrame } from '../stream/gzip-frames.ts'
import { redactFlag } from '../views/redact-flag.ts'
import type { RulesetChangeView, RulesetView, ViewedScope } from '../views/ruleset-view.ts'
import { rulesetFormat, viewChange, viewRuleset } from '../views/ruleset-view.ts'
import type { Frame, StreamedContent } from './content-stream.ts'
import { formatFlagsEvent } from './content-stream.ts'
import { computeDigest } from './position.ts'
import type { Content, Update } from './updates.ts'

export type DefinitionsDeps = Pick<RouteServices, 'catalog' | 'documents' | 'recent' | 'updates'>
type ViewDeps = Pick<RouteServices, 'catalog' | 'meter' | 'recent'>

/** The flags of one kind of client. */
export interface DefinitionsView extends Content, Pick<StreamedContent, 'warning'> {
  /** Properties of each document. */
  readonly scope: Partial<Scope>
  readonly changesSince: NonNullable<Content['changesSince']>
  whole(): RulesetView
  changed(changes: ChangedVersions): RulesetChangeView
}

/** Changed flags and segments up to which an event waits for no other work, such as a switch-off. */
const urgentMax = 16
const viewsMax = 100
const nothing = { flags: [], segments: [] }
const urgentFrames = new WeakMap<Update, Buffer | undefined>()

/** Returns a function that looks up the flags for a client that evaluates locally. Equivalent clients share a view. */
export function createClientViews(deps: ViewDeps): (viewed: ViewedScope) => DefinitionsView {
  const viewOf = memoize(viewsMax, (json) => clientView(JSON.parse(json), deps))
  return (viewed) => viewOf(JSON.stringify(viewed))
}

function clientView(viewed: ViewedScope, { catalog, meter, recent }: ViewDeps): DefinitionsView {
  const { namespace, environment, forPage, selection } = viewed
  const scope = { namespace, environment }
  const ruleset = restrictRuleset(catalog.ruleset, { browser: forPage })
  return {
    scope,
    view: computeDigest({ ...viewed, portable: undefined }),
    portable: viewed.portable,
    version: () => computeDigest(catalog.ruleset.version(namespace, environment)),
    changesSince: (root) => recent.since(root, namespace, forPage),
    whole: () => viewRuleset(ruleset, viewed),
    changed: (changes) => viewChange(ruleset, viewed, changes),
    warning: () => joinWarnings(scopeWarning(meter, scope, ruleset), selectionWarning(ruleset, namespace, selection)),
  }
}

/** Returns the flags of a namespace as in `GET /flags`. */
export function namespaceView(
  { namespace, environment }: { readonly namespace: string; readonly environment?: string | undefined },
  permissions: Permissions,
  { catalog, recent }: DefinitionsDeps,
): DefinitionsView {
  const find = (key: string) => catalog.ruleset.flag(namespace, key)
  const shown = (flags: readonly Flag[]) => ({
    flags: flags.values().map((flag) => redactFlag(permissions, flag, environment)),
    segments: [],
  })
  return {
    scope: { namespace },
    view: computeDigest([namespace, environment, permissions]),
    version: () => computeDigest(recent.current()),
    changesSince: (root) => recent.since(root, namespace),
    whole: () => shown(catalog.ruleset.flags(namespace)),
    changed: ({ flags }) => ({
      removed: { flags: [...flags.keys()].filter((key) => !find(key)), segments: [] },
      ...shown([...flags.keys()].flatMap((key) => find(key) ?? [])),
    }),
    warning: () => undefined,
  }
}

/** Describes the JSON of an update, which polls receive. */
export function updateDocument(
  content: DefinitionsView,
  { changes, ahead }: Update,
  { catalog, recent, updates }: DefinitionsDeps,
): Omit<ResponseSpec, 'parts'> & { readonly parts: () => Iterable<string> } {
  /** This can run after a pause, so it reads the position and the content together. */
  function parts(): Iterable<string> {
    const head = { format: rulesetFormat, root: catalog.root(), ...content.scope, ...updates.buildHead(content, ahead) }
    const latest = changes && content.changesSince(changes.since)
    const { removed, flags, segments } = latest
      ? content.changed(latest)
      : { removed: ahead.length > 0 ? nothing : undefined, ...content.whole() }
    return jsonParts({ ...head, removed }, { flags, segments })
  }
  return {
    name: `update ${content.view} ${content.portable} ${changes?.since} ${ahead}`,
    version: recent.current(),
    parts,
  }
}

/** Adds stream events to a view. All clients at the same position share them. */
export function streamDefinitions(
  request: FastifyRequest,
  content: DefinitionsView,
  deps: DefinitionsDeps,
): StreamedContent {
  function urgentFrame(update: Update): Buffer | undefined {
    const { changes } = update
    if (!changes || changes.flags.size + changes.segments.size > urgentMax) return undefined
    let text = ''
    for (const part of formatFlagsEvent(updateDocument(content, update, deps).parts())) {
      text += part
      if (text.length > streamBacklogBytesMax) return undefined
    }
    return Buffer.from(text)
  }

  async function largeFrame(update: Update): Promise<Frame> {
    const { name, version, parts } = updateDocument(content, update, deps)
    const share = (form: string, make: () => Promise<Buffer>) =>
      deps.documents.share(request, `${form} ${name}`, version, make)
    const bytes = await share('event', () => encodeParts(formatFlagsEvent(parts())))
    return { bytes, compress: () => share('blocks', () => compressSharedFrame(bytes)) }
  }

  return {
    ...content,
    buildFrame: (update) => urgentFrames.getOrInsertComputed(update, urgentFrame) ?? largeFrame(update),
  }
}
