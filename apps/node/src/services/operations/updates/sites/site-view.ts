/** The rules for sending and installing, and a site as staff see it. */
import type { EdgeView } from '@holdfast/api/contract/edges'
import type { SiteUpdateView, SiteView } from '@holdfast/api/contract/site-updates'
import { isTooOld, oldestCompatible } from '../../../../platform/version-window.ts'
import { compareVersions, isVersion } from '../../../../platform/versions.ts'
import {
  expiredReason,
  hasExpired,
  isActive,
  type SiteBundle,
  type SiteMachine,
  type SiteRecord,
  type SiteUpdate,
} from '../../../../state/site-update.ts'
import { quotaFraction } from './bundle-sender.ts'

export interface SiteFacts {
  edge: Pick<EdgeView, 'id' | 'name' | 'state' | 'version' | 'isRelay' | 'isGateway' | 'line'>
  record: SiteRecord
  bundle: SiteBundle | null
  /** The version of the oldest core node. */
  coreVersion: string
  nowMs: number
}

export function siteView({ edge, record, bundle, coreVersion, nowMs }: SiteFacts): SiteView {
  const machine = record.machine?.linkVersion === edge.version ? record.machine : null
  const update = record.update && updateView(record.update, edge, nowMs)
  const isConnected = edge.state === 'connected'
  const unsupported = whyUnsupported(edge, machine, coreVersion)
  return {
    id: edge.id,
    name: edge.name,
    role: edge.isGateway ? 'gateway' : edge.isRelay ? 'relay' : 'edge',
    isConnected,
    version: machine?.version ?? edge.version,
    kind: machine?.kind ?? null,
    unsupported,
    whyNotSend: unsupported ?? whyNotSend(machine, record.update, bundle),
    whyNotInstall: unsupported ?? whyNotInstall(update, isConnected, coreVersion),
    update,
  }
}

/** Whether a site may still need a bundle of this version from the core. */
export const mayNeed = ({ unsupported, version, update }: SiteView, wanted: string): boolean =>
  ['sending', 'requested', 'installing'].includes(update?.state ?? '') ||
  (unsupported === null && (!isVersion(version) || compareVersions(version, wanted) < 0))

function updateView(update: SiteUpdate, { line }: SiteFacts['edge'], nowMs: number): SiteUpdateView {
  const { state, version, bytes, receivedBytes, reason, wasRolledBack, by, at } = update
  const quotaKb = state === 'sending' ? line.hourlyKb.files : null
  const minHoursLeft = quotaKb ? Math.floor((bytes - receivedBytes) / (quotaKb * 1024 * quotaFraction)) : null
  const view = { state, version, bytes, receivedBytes, minHoursLeft, reason, wasRolledBack, by, at }
  return hasExpired(update, nowMs) ? { ...view, state: 'ready', reason: expiredReason } : view
}

function whyUnsupported(
  { isGateway, version }: SiteFacts['edge'],
  machine: SiteMachine | null,
  coreVersion: string,
): string | null {
  if (isGateway) return 'A gateway cannot install bundles. Replace its container with the new image.'
  // The core refuses its link, which would carry the bundle.
  if (isTooOld(version, coreVersion))
    return `Version ${version} cannot receive updates from the core. Update it once on its own machine, to ${oldestCompatible(coreVersion)} or later.`
  if (machine?.installs !== null) return null
  return machine.kind === 'container'
    ? 'A container cannot install bundles. Replace it with the new image.'
    : 'Only the appliance and the Debian package can install bundles. Update it with the method used to install it.'
}

function whyNotSend(
  machine: SiteMachine | null,
  update: SiteUpdate | null,
  bundle: SiteBundle | null,
): string | null {
  if (bundle === null) return 'The core stores no bundle. Upload one.'
  if (machine === null) return 'It has not reported its installation type yet. Wait until its link is up.'
  if (update?.state === 'installing' || update?.state === 'requested') return 'It is installing an update.'
  if (compareVersions(machine.version, bundle.version) >= 0) return `It already runs ${machine.version}.`
  if (isActive(update) && update?.bundle === bundle.id) return 'It has the bundle, or is receiving it.'
  if (compareVersions(machine.version, bundle.minVersion) < 0)
    return `Version ${bundle.version} needs ${bundle.minVersion} or later. Send ${bundle.minVersion} first.`
  if (machine.installs === 'image' && machine.target !== bundle.compatible)
    return `The bundle is for ${bundle.compatible}, but this appliance is ${machine.target}.`
  if (machine.installs === 'deb' && !bundle.architectures.includes(machine.target))
    return `The bundle contains no Debian package for ${machine.target}.`
  return null
}

function whyNotInstall(
  update: SiteUpdateView | null,
  isConnected: boolean,
  coreVersion: string,
): string | null {
  if (update?.state !== 'ready') return 'It has no bundle that is ready to install. Send one first.'
  const { version } = update
  if (isTooOld(coreVersion, version))
    return `Version ${version} is too far ahead of the core, which runs ${coreVersion}. Update the core first.`
  return isConnected ? null : 'Its link is down.'
}
