/** Updates of edge nodes and relays; site-update.ts has the states. */
import { cancellableStates, type SiteUpdateState } from '@holdfast/api/contract/site-updates'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import {
  afterReport,
  hasExpired,
  type SiteBundle,
  type SiteProgress,
  type SiteRecord,
  type SiteUpdate,
  siteKey,
} from '../site-update.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'

interface Site extends SiteRecord {
  id: string
  name: string
}

const actions: Record<SiteUpdateState, string> = {
  sending: 'update.site-sending',
  ready: 'update.site-ready',
  requested: 'update.site-requested',
  installing: 'update.site-installing',
  updated: 'update.site-updated',
  'rolled-back': 'update.site-rolled-back',
  failed: 'update.site-failed',
  cancelled: 'update.site-cancelled',
}

const storeBundle: Handler<Omit<SiteBundle, 'by' | 'at'>> = (applying, p, actor) => {
  for (const id of applying.directory.edges.keys()) {
    const { name, update } = siteOf(applying, id)
    if (update?.state === 'sending' && update.bundle !== p.id)
      refuse(
        'conflict',
        `Version ${update.version} is still being sent to ${name}. Wait for that transfer, or cancel it.`,
      )
  }
  storeSetting(applying, 'site-bundle', { ...p, by: actor.name, at: applying.at })
  applying.audit(actor, {
    action: 'update.site-bundle',
    target: p.version,
    detail: { bundle: p.id.slice(0, 16) },
  })
}

const deleteBundle: Handler<{ file: string }> = (applying, p) => {
  if (applying.directory.settings.get('site-bundle')?.file === p.file) deleteSetting(applying, 'site-bundle')
}

const send: Handler<{ id: string; bundle: string; sites: string[] }> = (applying, p, actor) => {
  const bundle = applying.directory.settings.get('site-bundle')
  if (bundle?.id !== p.bundle)
    return refuse('conflict', 'The core no longer stores this bundle. Upload it again.')
  const sites = sitesOf(applying, p.sites)
  for (const { name, update } of sites)
    if (update?.state === 'requested' || update?.state === 'installing')
      refuse('conflict', `${name} is installing an update.`)
  for (const site of sites)
    change(applying, actor, site, {
      ...{ id: p.id, bundle: bundle.id, bytes: bundle.bytes, version: bundle.version, state: 'sending' },
      ...{
        receivedBytes: 0,
        reason: null,
        wasRolledBack: false,
        again: false,
        by: actor.name,
        at: applying.at,
      },
    })
}

const install: Handler<{ sites: string[]; again: boolean }> = (applying, p, actor) => {
  const updates = sitesOf(applying, p.sites).map((site) => {
    const { name, update } = site
    if (update === null || (update.state !== 'ready' && !hasExpired(update, applying.at)))
      return refuse('conflict', `${name} has no bundle that is ready to install.`)
    if (update.wasRolledBack && !p.again)
      refuse(
        'conflict',
        `${name} has rolled version ${update.version} back before. To retry it, add --again.`,
      )
    return { site, update }
  })
  const request = {
    state: 'requested',
    reason: null,
    again: p.again,
    by: actor.name,
    at: applying.at,
  } as const
  for (const { site, update } of updates) change(applying, actor, site, { ...update, ...request })
}

/** A dismissed failure keeps its reason, which tells it from a cancelled request that the site may still carry out. */
const cancel: Handler<{ sites: string[] }> = (applying, p, actor) => {
  const updates = sitesOf(applying, p.sites).map((site) => {
    const { name, update } = site
    if (update?.state === 'installing') refuse('conflict', `${name} is already installing the update.`)
    if (update === null || !cancellableStates.includes(update.state))
      return refuse('conflict', `${name} has no update to cancel.`)
    return { site, update }
  })
  for (const { site, update } of updates)
    change(applying, actor, site, { ...update, state: 'cancelled', by: actor.name, at: applying.at })
}

interface Report {
  site: string
  machine: NonNullable<SiteRecord['machine']>
  progress: SiteProgress | null
}

const report: Handler<Report> = (applying, { site: id, machine, progress }, actor) => {
  const site = { ...siteOf(applying, id), machine }
  const update = site.update && progress ? afterReport(site.update, progress, applying.at) : site.update
  if (update !== null && update.state !== site.update?.state) change(applying, actor, site, update)
  else storeSetting(applying, siteKey(id), { machine, update })
}

function siteOf({ directory }: Applying, id: string): Site {
  const { name } = directory.edges.get(id) ?? refuse('not-found', 'This edge node or relay does not exist.')
  return { id, name, ...directory.settings.get(siteKey(id)) }
}

const sitesOf = (applying: Applying, ids: string[]) => [...new Set(ids)].map((id) => siteOf(applying, id))

function change(applying: Applying, actor: Actor, { id, name, machine }: Site, update: SiteUpdate): void {
  const { state, version, bundle, reason } = update
  storeSetting(applying, siteKey(id), { machine, update })
  applying.audit(actor, {
    action: actions[state],
    target: id,
    detail: { name, version, bundle: bundle.slice(0, 16), ...(reason === null ? {} : { reason }) },
    ...(state === 'failed' || state === 'rolled-back' ? { outcome: 'refused' as const } : {}),
  })
}

export const siteUpdateHandlers = {
  'siteUpdate.storeBundle': { apply: storeBundle, by: 'person' },
  'siteUpdate.deleteBundle': { apply: deleteBundle, by: 'node' },
  'siteUpdate.send': { apply: send, by: 'person' },
  'siteUpdate.install': { apply: install, by: 'person' },
  'siteUpdate.cancel': { apply: cancel, by: 'person' },
  'siteUpdate.report': { apply: report, by: 'node' },
} satisfies Handlers
