/** The records that an edge node needs to accept a program's posts during an outage, even the first. See DESIGN.md. */

import type { ReplicaPosition, WireRecord } from '../../../edge/link/protocol.ts'
import { columnsOf } from '../../../edge/link/replicated-tables.ts'
import { may } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord, SessionRecord } from '../../../state/directory.ts'
import { supports } from '../../../state/feature-gates.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import { hasRingingRule, siteAlertRules } from '../../../state/site-alert-rules.ts'
import { columnValue, type SourceRecord, type SourceRoute } from '../../../state/source-table.ts'
import { verifierOf } from '../../../trust/tokens.ts'
import { formerSettings } from '../../../upgrade/source-settings.ts'
import type { SnmpUsers } from './snmp-users.ts'

export const isPostingProgram = ({ can }: Pick<PersonRecord, 'can'>): boolean =>
  can?.some((ability) => ability === 'post' || ability === 'device') ?? false

export interface SiteProgramsOptions {
  edgeId: string
  directory: Directory
  snmpUsers?: Pick<SnmpUsers, 'forEdge'> | undefined
  /** Whether the edge node replicates a channel and queues its messages. */
  serves: (channel: ChannelRecord) => boolean
}

/** Selects these records for one link. */
export class SitePrograms {
  readonly #o: SiteProgramsOptions
  /** Ids of the programs whose records are current on this link. */
  readonly #sent = new Set<string>()
  /** The value of `alerts.site` that this link has carried, as JSON. */
  #sentAlertRules = ''
  /** By program ID: the record that this link has carried, and its routes as JSON. Null: it has removed the source. */
  readonly #sentSources = new Map<string, { record: SourceRecord; routes: string } | null>()
  /** The sources whose wordings the edge node has. It receives their changes, so that a new link need not copy them again. */
  #withWordings = new Set<string>()
  #edgeVersion = ''

  constructor(options: SiteProgramsOptions) {
    this.#o = options
  }

  /** @param isKnown the edge node keeps its records; otherwise it gets a full copy */
  begin({ edgeVersion = '', wordings }: ReplicaPosition, isKnown: boolean): void {
    this.#edgeVersion = edgeVersion
    this.#withWordings = new Set(isKnown ? wordings : [])
  }

  hasWordings(sourceId: string): boolean {
    return this.#withWordings.has(sourceId)
  }

  /** All wordings of a source that posts at the site, unless the edge node has them. */
  missingWordings(sourceId: string): { kind: 'wording'; id: string }[] {
    if (this.hasWordings(sourceId) || !supports(this.#edgeVersion, 'sourceWordings')) return []
    if (!this.#postsAtSite(sourceId)) return []
    this.#withWordings.add(sourceId)
    return [...this.#o.directory.wordings.of(sourceId).keys()].map((id) => ({
      kind: 'wording',
      id: `${sourceId} ${id}`,
    }))
  }

  /** The records to send with a channel, whose programs may be new to the site. */
  dueWith(channel: ChannelRecord): { kind: 'session' | 'setting' | 'wording'; id: string }[] {
    const { directory } = this.#o
    const added = new Set<string>()
    for (const program of directory.programs())
      if (channel.members.has(program.no) && isPostingProgram(program) && !this.#sent.has(program.id))
        added.add(program.id)
    for (const id of added) this.#sent.add(id)
    const tokens = [...added].flatMap((id) => directory.sessionsOf(id))
    return [
      ...(hasRingingRule(directory, channel.no) ? [{ kind: 'setting' as const, id: 'alerts.config' }] : []),
      ...[...added].flatMap((id) => this.missingWordings(id)),
      ...tokens.map(({ id }) => ({ kind: 'session' as const, id })),
    ]
  }

  /** The sources that a channel's change has outdated or brought to the site, whether or not the site replicates that channel. */
  sourcesWith(channel: ChannelRecord): WireRecord[] {
    return this.#o.directory
      .programs()
      .filter(({ no }) => channel.members.has(no))
      .flatMap(({ id }) => this.source(id))
  }

  /** A token that was never presented at the site, with a verifier in place of its hash. */
  token(session: SessionRecord): WireRecord[] {
    if (!this.#postsAtSite(session.personId)) return []
    // The edge node deletes sessions that do not name it when the link returns.
    const row = { ...session, tokenHash: verifierOf(session.tokenHash), shownOn: `${this.#o.edgeId} ` }
    return [['session', columnsOf('session').map((name) => row[name])]]
  }

  /** A source's record, unless this link has carried it. */
  source(id: string): WireRecord[] {
    const { directory, snmpUsers } = this.#o
    const sent = this.#sentSources.get(id)
    if (!this.#postsAtSite(id)) return sent === null ? [] : this.#carry(id, null)
    const record = directory.sources.get(id)
    const routes = this.#routes(id)
    if (sent?.record === record && sent.routes === JSON.stringify(routes)) return []
    return this.#carry(id, { ...record, routes, snmpUser: snmpUsers?.forEdge(id) ?? null })
  }

  /** @param source null: the edge node must remove it */
  #carry(id: string, source: SourceRecord | null): WireRecord[] {
    const record = this.#o.directory.sources.get(id)
    this.#sentSources.set(id, source && { record, routes: JSON.stringify(source.routes) })
    if (!supports(this.#edgeVersion, 'sourceWordings'))
      return formerSettings(id, source).map(([key, value]) => settingRecord(key, value))
    if (source === null) return [['gone', 'source', id]]
    return [['source', columnsOf('source').map((name) => (name === 'id' ? id : columnValue(source[name])))]]
  }

  /** Without the list of assigned channels, no change would report a device's removal from an unreplicated channel. */
  #routes(id: string): SourceRoute[] {
    const { directory } = this.#o
    const program = directory.people.get(id)
    if (!program?.can?.includes('device') || directory.sources.get(id).channels === null) return []
    return assignedChannels(directory, program).map((channel) => ({
      id: channel.id,
      name: channel.name,
      maySend: may('send', channel, program),
    }))
  }

  /** The delivery rules of alerts that ring at the site. */
  alertRules(): WireRecord[] {
    const { directory, edgeId, serves } = this.#o
    const value = siteAlertRules(directory, edgeId, serves)
    if (JSON.stringify(value) === this.#sentAlertRules) return []
    this.#sentAlertRules = JSON.stringify(value)
    return [settingRecord('alerts.site', value)]
  }

  #postsAtSite(personId: string): boolean {
    const { directory, serves } = this.#o
    const person = directory.people.get(personId)
    if (person && isPostingProgram(person) && [...directory.channelsOf(person.no)].some(serves)) return true
    this.#sent.delete(personId)
    return false
  }
}

function settingRecord(key: string, value: unknown): WireRecord {
  if (!value) return ['gone', 'setting', key]
  const row = { key, value: JSON.stringify(value), version: 1, updatedAt: 0 }
  return ['setting', columnsOf('setting').map((name) => row[name])]
}
