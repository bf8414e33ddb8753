/** The records that an edge node needs to accept a program's posts during an outage, even the first. See DESIGN.md. */

import type { ReplicaPosition, WireRecord } from '../../../edge/link/protocol.ts'
import { columnsOf } from '../../../edge/link/replicated-tables.ts'
import { may } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord, SessionRecord } from '../../../state/directory.ts'
import { supports } from '../../../state/feature-gates.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import { type SettingKey, scopeOf } from '../../../state/settings/table.ts'
import { hasRingingRule, siteAlertRules } from '../../../state/site-alert-rules.ts'
import { snmpUserOf } from '../../../state/snmp-user.ts'
import { verifierOf } from '../../../trust/tokens.ts'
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
  /** By program ID: the value of `program.routes.` that this link has carried, as JSON. */
  readonly #sentRoutes = new Map<string, string>()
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
    const withUser = [...added].filter((id) => snmpUserOf(directory, id) !== null)
    const settings = [...added]
      .flatMap(
        (id) =>
          [`alarms.rule.${id}`, `alarms.source.${id}`, `heartbeat.${id}`, `program.channels.${id}`] as const,
      )
      .filter((key) => directory.settings.has(key))
    return [
      ...(hasRingingRule(directory, channel.no) ? [{ kind: 'setting' as const, id: 'alerts.config' }] : []),
      ...settings.map((id) => ({ kind: 'setting' as const, id })),
      ...[...added].flatMap((id) => this.missingWordings(id)),
      ...tokens.map(({ id }) => ({ kind: 'session' as const, id })),
      ...withUser.map((id) => ({ kind: 'setting' as const, id: `snmp.user.${id}` })),
    ]
  }

  /** The routes that a channel's change has outdated, whether or not the site replicates that channel. */
  routesWith(channel: ChannelRecord): WireRecord[] {
    return this.#o.directory
      .programs()
      .filter(({ no }) => channel.members.has(no))
      .flatMap(({ id }) => this.#routes(id))
  }

  /** A token that was never presented at the site, with a verifier in place of its hash. */
  token(session: SessionRecord): WireRecord[] {
    if (!this.#postsAtSite(session.personId)) return []
    // The edge node deletes sessions that do not name it when the link returns.
    const row = { ...session, tokenHash: verifierOf(session.tokenHash), shownOn: `${this.#o.edgeId} ` }
    return [['session', columnsOf('session').map((name) => row[name])]]
  }

  /** A program's alarm rule, heartbeat, assigned channels, SNMPv3 keys or delivery rules; null: this is another setting. */
  setting(key: string): WireRecord[] | null {
    const { directory, snmpUsers } = this.#o
    if (key === 'alerts.config' || key === 'alerts.mutes') return this.#alertRules()
    const program = scopeOf(key, 'program')
    if (program === null) return null
    const value =
      this.#postsAtSite(program) &&
      (key === `snmp.user.${program}`
        ? snmpUsers?.forEdge(program)
        : directory.settings.get(key as SettingKey))
    return [
      settingRecord(key, value),
      ...(key === `program.channels.${program}` ? this.#routes(program) : []),
    ]
  }

  /** Without the list of assigned channels, no change would report a device's removal from an unreplicated channel. */
  #routes(id: string): WireRecord[] {
    const { directory } = this.#o
    const program = directory.people.get(id)
    if (!program?.can?.includes('device')) return []
    const value =
      directory.settings.has(`program.channels.${id}`) &&
      this.#postsAtSite(id) &&
      assignedChannels(directory, program).map((channel) => ({
        id: channel.id,
        name: channel.name,
        maySend: may('send', channel, program),
      }))
    if (JSON.stringify(value) === this.#sentRoutes.get(id)) return []
    this.#sentRoutes.set(id, JSON.stringify(value))
    return [settingRecord(`program.routes.${id}`, value)]
  }

  #alertRules(): WireRecord[] {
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
