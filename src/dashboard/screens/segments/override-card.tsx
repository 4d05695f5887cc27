import { useMemo, useState } from 'preact/hooks'
import { isProduction } from '../../../base/production.ts'
import type { Segment } from '../../../evaluation/model/model.ts'
import { buildApiPath, type Options } from '../../api/client.ts'
import { listDifferences } from '../../changes/lines.ts'
import { Button } from '../../components/button.tsx'
import { SelectField } from '../../components/fields.tsx'
import { Card } from '../../components/layout.tsx'
import { ReasonDialog } from '../../components/reason-dialog.tsx'
import { DifferenceList } from '../../flags/difference-list.tsx'
import { ImpactPreview } from '../../flags/impact.tsx'
import { protections } from '../../state/approvals.ts'
import { environment, environments, hasPermission, seesAllEnvironments } from '../../state/scope.ts'
import { applyOverrides, listOverriding, listReached } from '../../state/segments.ts'
import { showProblem } from '../../state/toast.ts'
import { showWritten } from '../../state/undo.ts'
import { write } from '../../state/writes.ts'
import { texts } from '../../texts.ts'

const t = texts.segments

interface OverrideProps {
  /** The selected environment's override, under its shared key. */
  readonly override: Segment
  readonly stored: readonly Segment[]
}

type DialogProps = OverrideProps & { readonly onClose: () => void }

/** Shows how an override differs from the shared segment, and promotes or discards it. */
export function OverrideCard({ override, stored, isEditing }: OverrideProps & { readonly isEditing: boolean }) {
  const [dialog, setDialog] = useState<'promote' | 'discard'>()
  const shared = stored.find(({ key }) => key === override.key)
  const changes = useMemo(() => (shared ? listDifferences(shared, override) : []), [shared?.version, override.version])
  const dialogProps = { override, stored, onClose: () => setDialog(undefined) }
  return (
    <Card heading={t.override(environment.value)}>
      <div class="body form">
        <p class="quiet">{shared ? (changes.length > 0 ? t.differs : t.same) : t.existsOnly(environment.value)}</p>
        {changes.length > 0 && <DifferenceList differences={changes} />}
        {isEditing && <p class="quiet">{t.saveFirst}</p>}
        {hasPermission('write') && (
          <footer>
            <Button disabled={isEditing} onClick={() => setDialog('discard')}>
              {t.discard}…
            </Button>
            {seesAllEnvironments() && (
              <Button look="primary" disabled={isEditing} onClick={() => setDialog('promote')}>
                {t.promote}…
              </Button>
            )}
          </footer>
        )}
      </div>
      {dialog === 'promote' && <PromoteDialog {...dialogProps} />}
      {dialog === 'discard' && <DiscardDialog {...dialogProps} />}
    </Card>
  )
}

function PromoteDialog({ override: latest, stored, onClose }: DialogProps) {
  // If the override changes while the dialog is open, the node refuses to promote what nobody has reviewed.
  const [override] = useState(latest)
  const { key } = override
  const from = environment.value
  const others = environments.value.filter((name) => name !== from && name !== 'default')
  // Production would not notice a new shared segment if it has an override.
  const [to, setTo] = useState(listOverriding(stored, key).find((name) => name !== from && isProduction(name)) ?? '')
  const [isOverwriting, setOverwriting] = useState(false)
  const target = applyOverrides(stored, to).find((one) => one.key === key)
  const hasDiverged = target !== undefined && target.updatedAt > override.createdAt
  const reached = to ? [to] : listReached(stored, key)
  const path = `${buildApiPath('segments', key)}/promote`
  const query = { environment: from, to: to || undefined, overwrite: isOverwriting ? 'true' : undefined }
  return (
    <ReasonDialog
      heading={t.promoteHeading(key, from)}
      action={t.promote}
      isInProduction={reached.some(isProduction)}
      isProposed={reached.some((name) => protections.value.has(name))}
      isInvalid={hasDiverged && !isOverwriting}
      onClose={onClose}
      onGo={(reason) => send(override, path, { method: 'POST', query: { ...query, reason } }, t.promoted(key))}
    >
      <SelectField
        label={t.promoteTo}
        value={to}
        options={{ '': t.sharedTarget, ...Object.fromEntries(others.map((name) => [name, t.only(name)])) }}
        onChoose={setTo}
      />
      <DifferenceList differences={listDifferences(target ?? null, override)} />
      <ImpactPreview method="POST" path={path} query={query} />
      {hasDiverged && (
        <label class="check">
          <input type="checkbox" checked={isOverwriting} onChange={() => setOverwriting(!isOverwriting)} />
          {t.overwrite}
        </label>
      )}
    </ReasonDialog>
  )
}

function DiscardDialog({ override, onClose }: DialogProps) {
  const { key } = override
  const path = buildApiPath('segments', key)
  const query = { environment: environment.value }
  return (
    <ReasonDialog
      heading={t.discardHeading(key, query.environment)}
      environment={query.environment}
      action={t.discard}
      isDestructive
      onClose={onClose}
      onGo={(reason) => send(override, path, { method: 'DELETE', query: { ...query, reason } }, t.discarded(key))}
    >
      <ImpactPreview method="DELETE" path={path} query={query} />
    </ReasonDialog>
  )
}

function send({ key, version }: Segment, path: string, options: Options, done: string): void {
  write(key, path, { ...options, headers: { 'if-match': `"${version}"` } }).then(() => showWritten(done), showProblem)
}
