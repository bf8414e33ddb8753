/** Derives the lost changes, and the withdrawals of access among them, from the audit events that the facility has lost. */
import { roles } from '@holdfast/api/contract/policy-rule'
import * as z from 'zod'
import type { AuditRow } from '../../../data/audit-files/segment-format.ts'
import type { Passwords } from '../../../data/displaced-audit.ts'
import { type LostChange, lostAction, reappliedAction } from '../../../state/apply/lost-changes.ts'
import { concerns, decisionsAbout, isByRecovery, type Withdrawal } from '../../../state/apply/withdrawals.ts'
import type { AuditEventFields } from '../../../state/audit/chain.ts'

/** A larger detail is not copied into the new audit event. It stays in the displaced files. */
const maxDetailChars = 4000
const idChars = 24

/** Events that record use or housekeeping, and that nobody has to repeat. */
const routine = new RegExp(
  `^(${[
    'access\\.|alarm\\.(?!silence)|audit\\.(?!forwarding)|cluster\\.|copy\\.|import\\.|log\\.|state\\.|time\\.|update\\.',
    'auth\\.(login|proven|locked-out|session-ended)',
    'backup\\.(created|failed|test-|proven|copied|deleted|restored)',
    'directory\\.sync|device\\.tested|factor\\.(used|asked)|grant\\.used|sso\\.refused',
    'channel\\.expired|file\\.(expired|repaired|rewrapped)',
    'message\\.(set-aside|resent|discarded|undelivered-expired|exported)',
    'settings\\.(node-|disk-key|support-bundle)',
  ].join('|')})`,
)

const ids = z.array(z.string()).catch([])
const text = z.string().optional().catch(undefined)
const time = z.number().nullable().catch(null)
const detailSchema = z.object({
  members: ids,
  groups: ids,
  tokens: ids,
  provider: text,
  session: text,
  factor: text,
  person: text,
  role: text,
  after: z.enum(roles).optional().catch(undefined),
  since: time,
  othersUntil: time,
})

/** @param hash of the person's password, if it may be carried over */
function withdrawalsOf(event: AuditEventFields, hash: string | null): Withdrawal[] {
  const { members, groups, tokens, provider, session, factor, person, role, after, since, othersUntil } =
    detailSchema.parse(event.detail)
  switch (event.action) {
    case 'person.suspended':
      return [{ kind: 'suspension', provider }, { kind: 'sessions' }]
    case 'person.erased':
      return [{ kind: 'erasure' }]
    case 'person.role':
      return after ? [{ kind: 'role', role: after }] : []
    case 'person.password':
      return [
        { kind: 'password', hash },
        ...(event.actor === event.target ? [] : [{ kind: 'recoveryCodes' } as const]),
      ]
    case 'auth.recovered':
      return [{ kind: 'password', hash }]
    case 'factor.password-dropped':
      return [{ kind: 'password', hash: null }]
    case 'auth.recovery-codes-renewed':
      return [{ kind: 'recoveryCodes' }]
    case 'person.credentials-revoked':
      return event.detail.recoveryCodes ? [{ kind: 'recoveryCodes' }] : []
    case 'factor.removed':
      return factor ? [{ kind: 'factors', name: factor }] : []
    case 'factor.reset':
      return [{ kind: 'factors' }, { kind: 'sessions' }]
    case 'identity.unlinked':
      return provider ? [{ kind: 'identity', provider }] : []
    case 'person.sessions-ended':
      return [{ kind: 'sessions' }]
    case 'auth.session-ended':
      return session ? [{ kind: 'sessions', ids: [session] }] : []
    case 'token.revoked':
      return [{ kind: 'sessions', ids: tokens }]
    case 'token.rotated':
      return othersUntil === null ? [] : [{ kind: 'rotation', until: othersUntil }]
    case 'device.revoked':
      return [{ kind: 'device' }]
    case 'group.removed':
      return [{ kind: 'group' }]
    case 'group.members-removed':
      return members.map((id) => ({ kind: 'groupMember', person: id }))
    case 'channel.members-removed':
      return [
        ...members.map((id) => ({ kind: 'channelMember', person: id }) as const),
        ...groups.map((group) => ({ kind: 'channelGroup', group }) as const),
      ]
    case 'channel.member-role':
      return person && (role === 'member' || role === 'poster') ? [{ kind: 'channelRole', person, role }] : []
    case 'grant.revoked':
      return [{ kind: 'grant' }]
    case 'cluster.invitation-revoked':
      return [{ kind: 'invitation' }]
    case 'edge.removed':
    case 'edge.lost':
      return [{ kind: 'edge', isLost: event.action === 'edge.lost', since }]
    default:
      return []
  }
}

/** What a second loss removes includes the records of the first. Each stands for its original event. */
function originalOf(event: AuditEventFields): AuditEventFields & { id?: string } {
  if (event.action !== reappliedAction && event.action !== lostAction) return event
  const { detail } = event
  if (detail.overruled) return event
  return {
    ...event,
    id: String(detail.event),
    action: String(detail.action),
    at: Number(detail.at),
    actorName: String(detail.by),
    detail: z.record(z.string(), z.unknown()).catch({}).parse(detail.detail),
  }
}

/** @param passwords the hashes in the database that had these events */
export async function changesOf(rows: AsyncIterable<AuditRow>, passwords: Passwords): Promise<LostChange[]> {
  const changes: LostChange[] = []
  /** By target, the changes that a later event may reverse. */
  const open = new Map<string, LostChange[]>()
  /** After a reset, the next password may be that of the person who reset it, so staff must set another. */
  const wasReset = new Set<string>()
  for await (const row of rows) {
    const event = originalOf(JSON.parse(row.event) as AuditEventFields)
    const { action, target, at, actor } = event
    if (event.outcome !== 'done' || isByRecovery(event)) continue
    if (action === 'person.password' && actor !== target) wasReset.add(target)
    const withdrawals = withdrawalsOf(event, wasReset.has(target) ? null : (passwords[target] ?? null))
    const isRoutine = routine.test(action)
    if (isRoutine && withdrawals.length === 0) continue
    for (const earlier of isRoutine ? [] : (open.get(target) ?? []))
      earlier.withdrawals = earlier.withdrawals.filter((withdrawal) => {
        const { actions, about } = decisionsAbout(withdrawal)
        return !(actions.includes(action) && concerns(event, about))
      })
    const isCopied = !action.startsWith('message.') && JSON.stringify(event.detail).length <= maxDetailChars
    const change: LostChange = {
      id: event.id ?? Buffer.from(row.hash).toString('hex').slice(0, idChars),
      ...{ action, target, at, by: event.actorName, detail: isCopied ? event.detail : {}, withdrawals },
      ...(isRoutine && { isRoutine }),
    }
    changes.push(change)
    if (withdrawals.length > 0 && !isRoutine) open.getOrInsert(target, []).push(change)
  }
  return changes
}
