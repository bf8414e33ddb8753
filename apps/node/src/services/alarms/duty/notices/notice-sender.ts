/** Sends duty notices as direct messages from the program "Holdfast alarms", and finds each person's last one. */
import type { Priority } from '@holdfast/api/contract/names'
import { bodyFields, type NodeText } from '@holdfast/api/contract/node-text'
import { allowed } from '@holdfast/api/contract/policy'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { RemoteCore } from '../../../../data/standing.ts'
import type { Proposer } from '../../../../log/proposer.ts'
import { findDirect } from '../../../../state/direct-pairs.ts'
import type { Directory, PersonRecord } from '../../../../state/directory.ts'
import { deviceSession } from '../../../../state/newest-token.ts'
import { openDirect } from '../../../messaging/channels/direct-channels.ts'
import type { Conversations } from '../../../messaging/messages/conversations.ts'

export interface NoticeSenderOptions {
  directory: Directory
  db: Database.Database
  proposer: Pick<Proposer, 'propose'>
  conversations: Pick<Conversations, 'send'>
  remoteCore: Pick<RemoteCore, 'pending' | 'state'> | null
}

export interface Notice {
  text: NodeText
  priority?: Priority
}

export interface HandoverNotice {
  /** Counts the person's notices about the role. */
  number: number
  isOnDuty: boolean
}

const previousIdSql =
  'SELECT clientId FROM message WHERE sender = ? AND clientId > ? AND clientId < ? ORDER BY clientId DESC LIMIT 1'

/** Equal on every node, so that the unique index on sender and client ID stores each notice once. The padding sorts them. */
export const handoverId = (roleId: string, personNo: number, { number, isOnDuty }: HandoverNotice): string =>
  `handover-${roleId}-${personNo}-${String(number).padStart(7, '0')}-${isOnDuty ? 'on' : 'off'}`

export class NoticeSender {
  readonly #o: NoticeSenderOptions

  constructor(options: NoticeSenderOptions) {
    this.#o = options
  }

  /** Undefined until the first role is recorded. */
  get program(): PersonRecord | undefined {
    const { people, settings } = this.#o.directory
    return people.get(settings.get('alarms.sender') ?? '')
  }

  /** The last stored or queued handover notice of a role, by person number. */
  async lastNotices(roleId: string): Promise<Map<number, HandoverNotice>> {
    const { db, remoteCore } = this.#o
    const [prefix, senderNo] = [`handover-${roleId}-`, this.program?.no ?? 0]
    const last = new Map<number, HandoverNotice>()
    const add = (clientId: string): number => {
      const [person, number, kind] = clientId.slice(prefix.length).split('-')
      if (Number(number) > (last.get(Number(person))?.number ?? 0))
        last.set(Number(person), { number: Number(number), isOnDuty: kind === 'on' })
      return Number(person)
    }
    for (const { personNo, clientId } of remoteCore?.state.waiting ? await remoteCore.pending() : [])
      if (personNo === senderNo && clientId.startsWith(prefix)) add(clientId)
    // 1 index lookup per person, however many notices they have.
    for (let before = `${prefix}~`; ;) {
      const row = prepared(db, previousIdSql).get(senderNo, prefix, before) as
        | { clientId: string }
        | undefined
      if (row === undefined) return last
      before = `${prefix}${add(row.clientId)}-`
    }
  }

  /** Resolves when the notice is stored, or queued at this site. A suspended person reads it after their return. */
  async send(person: PersonRecord, id: string, { text, priority }: Notice): Promise<void> {
    const { directory, conversations } = this.#o
    const { program } = this
    if (program === undefined || person.status === 'erased' || !allowed('frame.sync', person.role)) return
    const channel =
      findDirect(directory, person.id, program.id)?.id ??
      (await openDirect(this.#o, { id: program.id, name: program.name, remote: '' }, person.id))
    const by = { personNo: program.no, personId: program.id, sessionId: deviceSession, edge: undefined }
    await new Promise<void>((resolve, reject) =>
      conversations.send(
        { ...by, ownRead: new Map(), closed: false },
        { channel, id, ...bodyFields(text), ...(priority && { priority }) },
        (error) => (error === null ? resolve() : reject(error)),
      ),
    )
  }
}
