/** The log server that receives audit events, and the position up to which it has them. */

import type { ForwardingStart, LogServer } from '@holdfast/api/contract/audit-forwarding'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { type ForwardingProgress, forwardingConfigOf } from '../audit/forwarding.ts'
import { storeSetting } from '../store-setting.ts'
import { dropOwner, setOwner } from './ownership.ts'

const set: Handler<{
  version: number
  server: LogServer | null
  start: ForwardingStart | null
  caFingerprints: string[]
}> = (applying, { version, server, start, caFingerprints }, actor) => {
  const previous = forwardingConfigOf(applying.directory)
  if (previous.version !== version)
    refuse('conflict', 'Someone else changed audit forwarding; reload it and try again.')
  const { host, port } = server ?? previous.server ?? refuse('not-found', 'Audit forwarding is not set up.')
  const progress = { ...applying.directory.settings.get('audit.forwarding.progress'), failure: null }
  if (start !== null || previous.server === null) {
    progress.position = start === 'beginning' ? 0 : applying.auditSeq
    progress.deliveredAt = null
  }
  applying.audit(actor, {
    action: server === null ? 'audit.forwarding-removed' : 'audit.forwarding-set',
    target: 'facility',
    detail: { host, port, ...(server !== null && { caFingerprints, fromSeq: progress.position + 1 }) },
  })
  storeSetting(applying, 'audit.forwarding', { server, eventSeq: applying.auditSeq })
  storeSetting(applying, 'audit.forwarding.progress', progress)
  if (server === null) dropOwner(applying, 'audit-forwarding')
  else setOwner(applying, 'audit-forwarding', actor)
}

/** Writes no audit event, because that event would have to be forwarded in turn. */
const saveProgress: Handler<{ version: number; progress: ForwardingProgress }> = (
  applying,
  { version, progress },
) => {
  const config = forwardingConfigOf(applying.directory)
  // A report about a previous configuration, or a late one from a previous leader.
  if (config.server === null || config.version !== version) return
  if (progress.position < applying.directory.settings.get('audit.forwarding.progress').position) return
  const position = Math.min(progress.position, applying.auditSeq)
  storeSetting(applying, 'audit.forwarding.progress', { ...progress, position })
}

export const auditForwardingHandlers = {
  'audit.setForwarding': { apply: set, by: 'person' },
  'audit.saveForwardingProgress': { apply: saveProgress, by: 'node' },
} satisfies Handlers
