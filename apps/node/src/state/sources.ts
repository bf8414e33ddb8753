/** The sources of alarms: their records, and the channels that they reach. `contract/permissions/sources.ts` says who may change that. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import {
  type SourceFacts,
  type SourceKind,
  strictestSource,
} from '@holdfast/api/contract/permissions/sources'
import type { SourceRule, SourceSettings } from '@holdfast/api/contract/source-rules'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { alertChannelIds, isBuiltIn } from './built-in-programs.ts'
import { may } from './conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'
import { coreSupports } from './feature-gates.ts'
import { assignedChannels, isSource } from './program-channels.ts'
import type { SourceRecord, StoredSnmpUser } from './source-table.ts'

export type { SourceRecord }

/** The whole record of a source, by its account's ID. Callers must not modify it. */
export const sourceOf = ({ sources }: Pick<Directory, 'sources'>, id: string): SourceRecord => sources.get(id)

/** A device's SNMPv3 user, in the form that the core stores. */
export function snmpUserOf(directory: Pick<Directory, 'sources'>, id: string): StoredSnmpUser | null {
  const { snmpUser } = sourceOf(directory, id)
  return snmpUser && 'sealed' in snmpUser ? snmpUser : null
}

/** Whether a rule has a condition or an option that the previous release lacks. */
export const isGatedRule = ({ when, channel, delayMs, ack }: SourceRule): boolean =>
  (when.maxSeverity ?? channel ?? delayMs ?? ack?.eachRole ?? ack?.onShift) !== undefined

type GatedChange = { [Name in keyof SourceSettings]?: SourceSettings[Name] | undefined } & {
  wordings?: readonly unknown[] | undefined
}

/**
 * Call it before proposing a change of a source's settings or wordings. The state machine cannot refuse the change, because a member of
 * the previous release would accept it.
 * @throws HoldfastError `conflict`
 */
export function demandSourceSupport(directory: Directory, change: GatedChange): void {
  const { rules = [], wordings = [], examples = [], isLog, encoding } = change
  const isGated =
    rules.some(isGatedRule) || wordings.length + examples.length > 0 || (isLog ?? encoding) !== undefined
  if (isGated && !coreSupports(directory, 'sourceWordings'))
    throw new HoldfastError(
      'conflict',
      msg`This setting of a source is available when every node of the cluster has been updated.`,
    )
}

/** The channels to which someone with the right has connected a program. */
export function connectedChannels(directory: Directory, program: PersonRecord): ChannelRecord[] {
  if (program.can === null) return []
  if (program.id === directory.settings.get('alerts.config').senderId)
    return alertChannelIds(directory).flatMap((id) => {
      const channel = directory.channels.get(id)
      return channel?.members.has(program.no) ? channel : []
    })
  return isBuiltIn(directory, program.id) ? [] : assignedChannels(directory, program)
}

/** Whether a connection carries messages now, provided that the program has a token. An outgoing webhook only reads. */
export const isLive = (channel: ChannelRecord, program: PersonRecord): boolean =>
  program.pushTo === null
    ? may('send', channel, program)
    : program.status === 'active' && channel.archivedAt === null

/** The kind of source that a program is in its connected channels. Undefined: a chat bot, or a program that only reads. */
export function sourceKindOf(directory: Directory, program: PersonRecord): SourceKind | undefined {
  if (program.id === directory.settings.get('alerts.config').senderId) return 'alerts'
  return isSource(directory, program) ? 'equipment' : undefined
}

/** Marks the records of a view with the source that their removal would disconnect. */
export class SourceMarks {
  readonly #directory: Directory
  readonly #db: Database.Database

  constructor(directory: Directory, db: Database.Database) {
    this.#directory = directory
    this.#db = db
  }

  ofMember(channel: ChannelRecord, member: PersonRecord): SourceFacts {
    return this.#mark(channel, [member])
  }

  /** For archiving. */
  ofChannel(channel: ChannelRecord): SourceFacts {
    const programs = this.#directory.programs().filter(({ no }) => channel.members.has(no))
    return this.#mark(channel, programs)
  }

  /** For removing the group from the channel. */
  ofGroup(channel: ChannelRecord, groupId: string): SourceFacts {
    const directory = this.#directory
    const members = directory.groups.get(groupId)?.members
    const programs = directory.programs().filter(({ id }) => members?.has(id))
    const sql = `SELECT groupId FROM channel_group JOIN group_member USING (groupId) WHERE channelId = ? AND personId = ?`
    const isOnlyThroughGroup = ({ id, no }: PersonRecord) =>
      channel.members.get(no)?.via &&
      (prepared(this.#db, sql).all(channel.id, id) as { groupId: string }[]).every(
        (row) => row.groupId === groupId,
      )
    return this.#mark(channel, programs.filter(isOnlyThroughGroup))
  }

  #mark(channel: ChannelRecord, programs: readonly PersonRecord[]): SourceFacts {
    const directory = this.#directory
    const source = strictestSource(
      programs
        .filter((program) => connectedChannels(directory, program).some(({ id }) => id === channel.id))
        .map((program) => sourceKindOf(directory, program)),
    )
    return source ? { source } : {}
  }
}
