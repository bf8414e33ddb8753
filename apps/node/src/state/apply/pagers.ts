/** Pagers as the state machine changes them. Approval and revocation are those of any device. */

import { msg } from '@holdfast/api/contract/node-text'
import { pagerPlatform } from '@holdfast/api/contract/pager-link'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { pagerSessionId } from '../pager-session.ts'
import { endless } from '../session-life.ts'
import { insertDevice } from './devices.ts'
import { noteShownAtEdge } from './edges.ts'
import { demandSession } from './session-locations.ts'

interface AddPayload {
  id: string
  name: string
  thumbprint: string
  credentialHash: string
  isApproved: boolean
  /** The session that adds it. The pager outlives it. */
  session: string
}

const add: Handler<AddPayload> = (applying, p, actor) => {
  const { directory } = applying
  const { id, name, thumbprint, isApproved } = p
  const sessionId = pagerSessionId(id)
  demandSession(applying, p.session)
  if (directory.devices.has(id) || directory.sessionsByHash.has(p.credentialHash))
    refuse('conflict', msg`This pager is already registered.`)
  const device = { id, personId: actor.id, name, platform: pagerPlatform, thumbprint, publicKey: '' }
  insertDevice(applying, { ...device, certificate: null }, { actor, isApproved })
  applying.run(
    "INSERT INTO session (id, personId, tokenHash, deviceId, userAgent, createdAt, expiresAt) VALUES (?, ?, ?, ?, 'ntfy pager', ?, ?)",
    sessionId,
    actor.id,
    p.credentialHash,
    id,
    applying.at,
    endless,
  )
  applying.changed('session', sessionId)
  // The pager's first connection at the site may come during an outage.
  const edge = directory.edgeOf(actor.remote)
  if (edge !== undefined) noteShownAtEdge(applying, sessionId, edge.id)
}

/** Changes `provenAt` of the pager's session, which makes the node that has its connection ring it. */
const test: Handler<{ id: string }> = (applying, { id }, actor) => {
  const session = applying.directory.sessions.get(pagerSessionId(id))
  if (session?.personId !== actor.id) return refuse('not-found', msg`You have no such pager.`)
  const at = Math.max(applying.at, (session.provenAt ?? 0) + 1)
  applying.run('UPDATE session SET provenAt = ? WHERE id = ?', at, session.id)
  applying.changed('session', session.id)
  const name = applying.directory.devices.get(id)?.name
  applying.audit(actor, { action: 'device.tested', target: id, detail: { name } })
}

export const pagerHandlers = {
  'pager.add': { apply: add, by: 'person' },
  'pager.test': { apply: test, by: 'person' },
} satisfies Handlers
