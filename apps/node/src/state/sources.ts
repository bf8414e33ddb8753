/** The sources of alarms, and the channels that they reach. `contract/permissions/sources.ts` says who may change that. */

import {
  type SourceFacts,
  type SourceKind,
  strictestSource,
} from '@holdfast/api/contract/permissions/sources'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { AlarmRows } from './alarms/alarm-rows.ts'
import { alertChannelIds, isBuiltIn } from './built-in-programs.ts'
import { may } from './conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'
import { coreSupports } from './feature-gates.ts'
import { assignedChannels, isConfiguredSource } from './program-channels.ts'

export interface SourceState {
  directory: Directory
  all<T>(sql: string, ...args: unknown[]): T[]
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

/** Undefined: an ordinary bot. An incoming webhook has its deadline in its URL, so only a previous alarm shows that it rings. */
export function sourceKindIn(
  state: SourceState,
  program: PersonRecord,
  channel: ChannelRecord,
): SourceKind | undefined {
  if (program.id === state.directory.settings.get('alerts.config').senderId) return 'alerts'
  const isSource =
    isConfiguredSource(state.directory, program) ||
    new AlarmRows(state).hasAny({ channelNo: channel.no, senderNo: program.no })
  return isSource ? 'equipment' : undefined
}

/** Marks the records of a view with the source that their removal would disconnect. */
export class SourceMarks {
  readonly #state: SourceState

  constructor(directory: Directory, db: Database.Database) {
    this.#state = {
      directory,
      all: <T>(sql: string, ...args: unknown[]) => prepared(db, sql).all(...args) as T[],
    }
  }

  ofMember(channel: ChannelRecord, member: PersonRecord): SourceFacts {
    return this.#mark(channel, [member])
  }

  /** For archiving. */
  ofChannel(channel: ChannelRecord): SourceFacts {
    const programs = this.#state.directory.programs().filter(({ no }) => channel.members.has(no))
    return this.#mark(channel, programs)
  }

  /** For removing the group from the channel. */
  ofGroup(channel: ChannelRecord, groupId: string): SourceFacts {
    const { directory } = this.#state
    const members = directory.groups.get(groupId)?.members
    const programs = directory.programs().filter(({ id }) => members?.has(id))
    const sql = `SELECT groupId FROM channel_group JOIN group_member USING (groupId) WHERE channelId = ? AND personId = ?`
    const isOnlyThroughGroup = ({ id, no }: PersonRecord) =>
      channel.members.get(no)?.via &&
      this.#state.all<{ groupId: string }>(sql, channel.id, id).every((row) => row.groupId === groupId)
    return this.#mark(channel, programs.filter(isOnlyThroughGroup))
  }

  #mark(channel: ChannelRecord, programs: readonly PersonRecord[]): SourceFacts {
    const { directory } = this.#state
    const source = strictestSource(
      programs
        .filter((program) => connectedChannels(directory, program).some(({ id }) => id === channel.id))
        .map((program) => sourceKindIn(this.#state, program, channel)),
    )
    return source && coreSupports(directory, 'sourceGuard') ? { source } : {}
  }
}
