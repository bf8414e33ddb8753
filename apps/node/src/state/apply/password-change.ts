/**
 * A person changes their own password. Anyone who knew the previous one could have added another way in, and only the person can tell
 * such a credential from their own. They therefore name the ones to keep. Recovery codes all look alike, so they always end.
 */
import type { Credential } from '@holdfast/api/contract/auth'
import type { Applying, Handler, Handlers } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { credentialsOf } from '../credentials.ts'
import { tell } from '../notices.ts'
import { forgetEdge } from './edges.ts'
import { removeFactor } from './factor-removal.ts'
import { grantHandlers } from './grants.ts'
import { setDisowned } from './ownership.ts'
import { personHandlers, personOf } from './people.ts'
import { revokeDevice } from './session-locations.ts'
import { tokenHandlers } from './tokens.ts'

type Revoke = (applying: Applying, credential: Credential, actor: Actor) => void

const revokeOwnDevice: Revoke = (applying, { id }, actor) => {
  const device = applying.directory.devices.get(id)
  if (device) revokeDevice(applying, device, { actor, reason: 'not kept in a password change' })
}

const pause: Revoke = (applying, { id }) => setDisowned(applying, id, true)

const revokers: Record<Credential['kind'], Revoke> = {
  passkey: removeFactor,
  code: removeFactor,
  pager: revokeOwnDevice,
  device: revokeOwnDevice,
  token: (applying, { id: token }, actor) => {
    const program = applying.directory.sessions.get(token)?.personId ?? ''
    tokenHandlers['token.revoke'].apply(applying, { program, token }, actor)
  },
  grant: (applying, { id }, actor) => grantHandlers['grant.revoke'].apply(applying, { id }, actor),
  invitation: (applying, { id }) => {
    if (applying.directory.edges.has(id)) forgetEdge(applying, id)
    else applying.run('DELETE FROM invitation WHERE id = ?', id)
  },
  'delivery-rule': pause,
  'mail-relay': pause,
  'audit-forwarding': pause,
  'backup-target': pause,
  staff: (applying, { id }, actor) => personHandlers['person.suspend'].apply(applying, { id }, actor),
}

/** `keep` lists what stays, not what ends, so that a credential which is added while the person chooses ends too. */
const change: Handler<{ passwordHash: string; session: string; keep: string[] | null }> = (
  applying,
  { passwordHash, session, keep },
  actor,
) => {
  const person = personOf(applying, actor.id)
  const { id, name } = person
  const hadPassword = applying.get('SELECT 1 FROM person WHERE id = ? AND passwordHash NOT NULL', id)
  const state = { rows: applying, directory: applying.directory, at: applying.at }
  const ended =
    keep === null || hadPassword === undefined
      ? []
      : credentialsOf(state, person, session).filter((c) => !keep.includes(c.id))
  for (const credential of ended) revokers[credential.kind](applying, credential, actor)
  const password = { id, passwordHash, mustChange: false, keepSession: session }
  personHandlers['person.setPassword'].apply(applying, password, actor)
  if (hadPassword === undefined) return

  const sql = 'DELETE FROM recovery_code WHERE personId = ? AND usedAt IS NULL'
  const recoveryCodes = applying.run(sql, id).changes
  if (recoveryCodes > 0) {
    applying.changed('credential', id)
    tell(applying, id, 'recovery-codes-voided', { remote: actor.remote })
  }
  if (recoveryCodes + ended.length === 0) return
  const detail = { name, recoveryCodes, revoked: ended.map((each) => `${each.kind} ${each.name || each.id}`) }
  applying.audit(actor, { action: 'person.credentials-revoked', target: id, detail })
}

export const passwordChangeHandlers = {
  'person.changePassword': { apply: change, by: 'person' },
} satisfies Handlers
