import { type Handler, type Handlers, refuse } from '../applying.ts'
import { coreSupports } from '../feature-gates.ts'
import type { Setting } from '../settings/table.ts'
import { storeSetting } from '../store-setting.ts'
import { demandSettingsScope } from './grant-scope.ts'

/** Facility-wide policy is one versioned document, so that two administrators cannot overwrite each other unseen. */
const update: Handler<{ version: number; policy: Setting<'policy'>; facility: string | null }> = (
  applying,
  p,
  actor,
) => {
  demandSettingsScope(applying, actor, [
    ...Object.keys(p.policy),
    ...(p.facility === null ? [] : ['facility']),
  ])
  const { settings } = applying.directory
  if (settings.has('policy') && settings.version('policy') !== p.version)
    refuse('conflict', 'Someone else changed the settings; reload them and try again.')
  const before: Record<string, unknown> = settings.get('policy')
  const after = { ...before, ...p.policy }
  if (p.policy.staffFactor && !before.staffFactor && coreSupports(applying.directory, 'staffFactor'))
    storeSetting(applying, 'factors.staffSince', applying.at)
  storeSetting(applying, 'policy', after)
  if (p.facility !== null && settings.has('facility')) storeSetting(applying, 'facility', p.facility)
  const changed = Object.fromEntries(
    Object.entries(p.policy).map(([key, value]) => [key, { before: before[key] ?? null, after: value }]),
  )
  applying.audit(actor, {
    action: 'settings.changed',
    target: 'facility',
    detail: p.facility === null ? changed : { ...changed, facility: p.facility },
  })
}

/** A node's own settings live on the node; that they changed is told everywhere. */
const nodeChanged: Handler<{ node: string; settings: Record<string, unknown> }> = (applying, p, actor) => {
  applying.audit(actor, { action: 'settings.node-changed', target: p.node, detail: p.settings })
}

export const settingsHandlers = {
  'settings.update': { apply: update, by: 'person' },
  'settings.node': { apply: nodeChanged, by: 'person' },
} satisfies Handlers
