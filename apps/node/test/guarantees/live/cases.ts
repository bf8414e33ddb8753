/** The inputs with which each live query is subscribed. */
import type { AppRouter } from '@holdfast/api/router'
import type { inferRouterInputs } from '@trpc/server'
import { deviceChannel, type Facility, people, programs } from '../access/facility.ts'

type Inputs = inferRouterInputs<AppRouter>
type Cases = { [Area in keyof Inputs]?: { [Name in keyof Inputs[Area]]?: Inputs[Area][Name][] } }

/** The records that exist before the first change. */
export interface Subjects {
  /** In `deviceChannel`. */
  alarmSeq: number
  file: string
  device: string
}

export interface Case {
  path: string
  input: unknown
}

const none = [undefined]

export function casesOf(f: Pick<Facility, 'id'>, { alarmSeq: seq, file, device }: Subjects): Case[] {
  const channel = f.id(deviceChannel)
  const ids = people.map((name) => f.id(name))
  const cases: Cases = {
    alarmPolicy: { get: [{ channel }], templates: none },
    alarms: {
      list: [{}],
      faults: [{}, { limit: 0 }, { state: 'ended' }],
      recipients: [{ channel, seq }],
      timeline: [{ channel, seq }],
      unreachable: [{ channel }],
    },
    alerts: { list: none, resolved: none, config: none },
    audit: { search: [{ limit: 5 }], checkpoint: [{}] },
    auditForwarding: { status: none },
    auth: { me: none, sessions: none },
    backups: { status: none, list: none },
    backupTarget: { status: none },
    ca: { status: none, check: none },
    certificate: { status: [{}] },
    channels: {
      list: [{}],
      listAll: [{}],
      get: [{ id: f.id('cases') }, { id: channel, maxMembers: 2 }],
      membership: [{ id: f.id('cases') }, { id: channel, maxMembers: 2 }],
      members: [{ id: channel }],
      mayCreate: none,
    },
    cluster: { current: none },
    copies: { get: none },
    devices: { mine: none, list: [{}], get: [{ id: device }], connections: [{ id: device }] },
    duty: {
      list: none,
      mine: none,
      shifts: [{}],
      plan: [{ role: `duty-${deviceChannel}` }],
      calendar: [{ role: `duty-${deviceChannel}`, days: 2 }],
    },
    edges: { former: none },
    equipment: { rules: [{ source: programs.device }], wordings: [{ source: programs.device }] },
    factors: { mine: none },
    files: { list: [{ channel }] },
    grants: { list: none },
    groups: { list: [{}] },
    identities: { list: [{}] },
    ldap: { get: none },
    ldapSync: { status: none },
    messages: {
      mentions: [{ limit: 5 }],
      receipts: [{ channel, seq }],
      marks: [{ channel }, { channel, maxMembers: 2 }],
      receiptCounts: [{ channel, seqs: [seq] }],
      setAside: none,
      undeliveredOfPrograms: [{}],
    },
    notices: { list: none },
    offlineSignIn: { sites: [{}] },
    oidc: { get: none, offer: none },
    overview: { current: none },
    ownership: { list: [{}] },
    pagers: { mine: none },
    people: { list: [{}], names: none, get: [{ id: f.id('ada') }] },
    presence: { list: none, states: [{ people: ids }] },
    profiles: { get: [{ ids }, { authorsOf: channel }] },
    settings: { get: none, node: none, previewDirectRetention: [{ days: 1 }] },
    setup: { state: none },
    silences: { list: [{}] },
    storedFiles: { list: [{}], get: [{ id: file }], usage: none, held: none },
    tokens: { list: none },
  }
  return Object.entries(cases).flatMap(([area, queries]) =>
    Object.entries<unknown[]>(queries).flatMap(([name, inputs]) =>
      inputs.map((input) => ({ path: `${area}.${name}`, input })),
    ),
  )
}

/** These are computed from the time of the query, such as the last-seen time of an online user or the start of a current period. */
export const clockFields: ReadonlySet<string> = new Set([
  'now',
  'lastSeenAt',
  'lockedUntil',
  'remainingMs',
  'since',
  'from',
])

/** No operation changes these, so only their first results and reconnections are compared. */
export const unchanged = [
  'copies.get',
  'messages.setAside',
  'messages.undeliveredOfPrograms',
  'settings.previewDirectRetention',
  'storedFiles.held',
]
