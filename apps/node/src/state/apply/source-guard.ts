/**
 * The guard on the routes of alarms. Every control command passes it, so no handler checks whether it disconnects a source:
 *
 * 1. Before a changed record is reloaded, the guard notes the routes of the programs that depend on the record.
 * 2. After the handler, it compares them with their routes now.
 * 3. It refuses the command if a source has lost a route and the actor lacks the right. Otherwise it tells the channels, also of a
 *    chat bot's routes.
 *
 * A command gains a route only through an assignment (`program-channels.ts`), or by lifting a block from an assigned one.
 */

import { demand } from '@holdfast/api/contract/permissions/refusal'
import { disconnectRefusal, type SourceKind } from '@holdfast/api/contract/permissions/sources'
import type { Applying } from '../applying.ts'
import { isBuiltIn } from '../built-in-programs.ts'
import type { Actor } from '../commands.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import type { RecordKind } from '../effects.ts'
import { isBroadcast } from '../program-channels.ts'
import { connectedChannels, isLive, sourceKindOf } from '../sources.ts'
import { announceRouteChanges, type RouteChange } from './source-notices.ts'

interface Route {
  isLive: boolean
  /** Each is compared by itself, or a suspension would leave the route unguarded until the program resumes. */
  blocks: { isRevoked: boolean; isSuspended: boolean; isArchived: boolean; isListener: boolean }
}

interface Routing {
  program: PersonRecord
  source: SourceKind | undefined
  hasHeartbeat: boolean
  /** By channel ID. */
  routes: Map<string, Route>
}

/** For 1 command. */
export class SourceGuard {
  readonly #applying: Applying
  /** By account ID; null: it was no program, or one that only reads. */
  readonly #before = new Map<string, Routing | null>()

  constructor(applying: Applying) {
    this.#applying = applying
  }

  /** Call it while the directory still has the previous record. */
  beforeChange(kind: RecordKind, id: string, members?: readonly string[]): void {
    for (const account of this.#dependents(kind, id, members))
      if (!this.#before.has(account)) this.#before.set(account, this.#routingOf(account))
  }

  /** @throws HoldfastError `forbidden` */
  settle(actor: Actor): void {
    const { directory } = this.#applying
    const previous = [...this.#before.values()].filter((each) => each !== null)
    if (previous.length === 0) return
    const by = directory.people.get(actor.id)
    const changes = previous
      .sort((a, b) => a.program.no - b.program.no)
      .flatMap((before) => this.#compare(before, by))
    announceRouteChanges(this.#applying, changes, by)
  }

  #dependents(kind: RecordKind, id: string, members?: readonly string[]): readonly string[] {
    const { directory } = this.#applying
    if (kind === 'person' || kind === 'source') return [id]
    if (kind === 'session') {
      const sql = 'SELECT personId FROM session WHERE id = ?'
      const session = directory.sessions.get(id) ?? this.#applying.get<{ personId: string }>(sql, id)
      return session ? [session.personId] : []
    }
    if (kind === 'setting') {
      const program = id === 'alerts.config' ? directory.settings.get(id).senderId : null
      return program === null ? [] : [program]
    }
    const channel = kind === 'channel' ? directory.channels.get(id) : undefined
    if (channel === undefined || channel.kind === 'direct') return []
    return members ?? directory.programs().flatMap((each) => (channel.members.has(each.no) ? each.id : []))
  }

  #routingOf(id: string): Routing | null {
    const { directory } = this.#applying
    const program = directory.people.get(id)
    if (!program?.can) return null
    const source = sourceKindOf(directory, program)
    if (source === undefined && !program.can.includes('post')) return null
    const isRevoked = directory.sessionsOf(id).length === 0 && !isBuiltIn(directory, id)
    return {
      program,
      source,
      hasHeartbeat: directory.sources.get(id).heartbeatEveryMs !== null,
      routes: new Map(
        connectedChannels(directory, program).map((each) => [each.id, routeOf(each, program, isRevoked)]),
      ),
    }
  }

  /** @param by undefined: the node itself has proposed the command */
  #compare(before: Routing, by: PersonRecord | undefined): RouteChange[] {
    const after = this.#routingOf(before.program.id) ?? { ...before, routes: new Map<string, Route>() }
    const { program } = after
    const source = after.source ?? before.source
    const changes: RouteChange[] = []
    const unchanged: ChannelRecord[] = []
    let hasNewChannel = false
    for (const id of new Set([...before.routes.keys(), ...after.routes.keys()])) {
      const [was, is] = [before.routes.get(id), after.routes.get(id)]
      const channel = this.#applying.directory.channels.get(id) as ChannelRecord
      const isLost = was !== undefined && (is === undefined || hasNewBlock(was, is))
      const isGained = is?.isLive === true && !was?.isLive
      if (!isLost && !isGained) {
        if (is?.isLive) unchanged.push(channel)
        continue
      }
      // A program may sign out, which revokes its token.
      if (isLost && by !== undefined && by.id !== program.id)
        demand(disconnectRefusal(by, { source, name: before.program.name }))
      // Only staff revoke or suspend a chat bot, and their scripts expect no entry in its channels.
      if (source === undefined && was && is && isAccountChange(was, is)) continue
      if (isGained || was?.isLive)
        changes.push({ channel, program, change: isGained ? 'connected' : 'disconnected' })
      hasNewChannel ||= was === undefined && isBroadcast(this.#applying.directory, program)
    }
    for (const channel of unchanged) {
      if (hasNewChannel) changes.push({ channel, program, change: 'shared' })
      if (before.hasHeartbeat && !after.hasHeartbeat)
        changes.push({ channel, program, change: 'unmonitored' })
    }
    return changes
  }
}

const routeOf = (channel: ChannelRecord, program: PersonRecord, isRevoked: boolean): Route => ({
  isLive: !isRevoked && isLive(channel, program),
  blocks: {
    isRevoked,
    isSuspended: program.status !== 'active',
    isArchived: channel.archivedAt !== null,
    isListener: channel.kind === 'announcement' && channel.members.get(program.no)?.role === 'member',
  },
})

const isAccountChange = ({ blocks: was }: Route, { blocks: is }: Route): boolean =>
  was.isRevoked !== is.isRevoked || was.isSuspended !== is.isSuspended

const hasNewBlock = ({ blocks: was }: Route, { blocks: is }: Route): boolean =>
  (Object.keys(is) as (keyof Route['blocks'])[]).some((block) => is[block] && !was[block])
