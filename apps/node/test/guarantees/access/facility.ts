/** A real core node and edge node, with the accounts and channels that the model starts from. */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Api } from '@holdfast/api/client/api'
import type { TokenCreate } from '@holdfast/api/contract/tokens'
import type { SoftPasskey } from '../../../src/services/identity/factors/passkey-fixture.ts'
import { Random } from '../../drill/random.ts'
import { startEdge, type TestEdge } from '../../edge-harness.ts'
import { freePort } from '../../free-ports.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../../harness.ts'
import { startOidcProvider, type TestProvider } from '../../identity/oidc-provider.ts'
import { Clock } from '../../lab/clock.ts'
import type { Credential as PagerLogin } from '../../pager-client.ts'
import type { RawClient } from '../../raw-client.ts'
import {
  type Account,
  addByName,
  addChannel,
  type Credential,
  get,
  type Model,
  updateMembers,
} from './model.ts'

/** Their accounts change at random. The staff keep their roles and sessions. */
export const people = ['ada', 'bo', 'cy', 'di']
export const staff = { owner: ownerName, operator: 'otto', helpdesk: 'hedy' }
export const programs = { program: 'bridge', device: 'panel', webhook: 'tannoy' }
/** The device never leaves this channel, so that the test can wait for each of its alarms. */
export const deviceChannel = 'guards'

const groups = { day: ['ada', 'bo'], night: ['bo', 'cy'] }
const channels = [
  { name: deviceChannel, kind: 'group', members: ['ada'], groups: ['night'] },
  { name: 'cases', kind: 'group', members: ['di'], groups: ['day'] },
  { name: 'news', kind: 'announcement', members: [], groups: ['day', 'night'] },
  { name: 'lobby', kind: 'open', members: ['cy', 'di'], groups: [] },
] as const

export class Facility {
  readonly model: Model = {
    clock: 0,
    accounts: new Map(),
    credentials: new Map(),
    groups: new Map(),
    channels: new Map(),
    messages: [],
    dutyRoles: new Map(),
    silences: [],
    names: [],
    undelivered: [],
  }
  readonly random: Random
  /** The product's IDs of accounts, groups, channels and pagers, by their names in the model. */
  readonly ids = new Map<string, string>()
  /** By credential ID. */
  readonly tokens = new Map<string, string>()
  readonly pagers = new Map<string, PagerLogin>()
  /** By account name. */
  readonly passkeys = new Map<string, SoftPasskey>()
  /** Request bodies at the outgoing webhook's receiver. */
  readonly forwarded: string[] = []
  /** Markers that the audit log keeps and shows to its readers: the reasons of silences, and names. */
  readonly audited: string[] = []
  readonly violations: string[] = []
  /** The channel that the edge node does not replicate. */
  readonly unreplicated: string
  core!: TestNode
  /** Of the core node. */
  clock!: Clock
  edge!: TestEdge
  provider!: TestProvider
  syslogPort = 0
  /** The owner's connection at the edge node. */
  siteClient!: RawClient
  /** An operation calls this before it ends a text or an access of its own making, which streams may have used. */
  onWritten = (): void => {}
  #markers = 0
  #barriers = 0
  readonly #apis = new Map<string, Api>()

  constructor(seed: number) {
    this.random = new Random(seed)
    this.unreplicated = this.random.pick(channels).name
  }

  async start(cleanup: AsyncDisposableStack): Promise<void> {
    this.syslogPort = await freePort()
    const flags = ['--syslog-port', String(this.syslogPort)]
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-access-'))
    cleanup.defer(() => rmSync(folder, { recursive: true }))
    this.clock = new Clock(join(folder, 'clock'))
    this.core = cleanup.use(
      await startNode({ policy: { deviceApproval: 'auto' }, flags, env: this.clock.env }),
    )
    // An alert that lasts 30 s would ring the staff, so the alarm counts would depend on the machine's speed.
    await this.core.owner.api.alerts.setDefault.mutate({ isOn: false })
    this.provider = cleanup.use(await startOidcProvider({ redirectUris: [`${this.core.url}/sso`] }))
    await this.core.owner.api.oidc.set.mutate({ version: 0, ...this.provider.settings })
    await this.#addPeople()
    await this.#addChannels()
    await this.#addPrograms(await this.#startReceiver(cleanup))
    this.ids.set('barrier', await this.core.newChannel([]))
    const replicated = [...this.model.channels.keys(), 'barrier'].filter((name) => name !== this.unreplicated)
    this.edge = cleanup.use(await startEdge(this.core, { channels: replicated.map((name) => this.id(name)) }))
    this.siteClient = await eventually('a connection at the edge node', () =>
      this.edge.node.connect(this.core.owner).catch(() => null),
    )
  }

  id(name: string): string {
    return get(this.ids, name)
  }

  /** A word that occurs nowhere else. */
  newMarker(): string {
    return `zq${++this.#markers}qz`
  }

  newAuditedMarker(): string {
    const marker = this.newMarker()
    this.audited.push(marker)
    return marker
  }

  addCredential(account: string, kind: Credential['kind'], token?: string): Credential {
    const id = `${account}'s ${kind} ${this.model.credentials.size}`
    const isSinceLink = get(this.model.accounts, account).signIn === 'linked'
    const credential = { id, account, kind, isRevoked: false, isSinceLink }
    this.model.credentials.set(id, credential)
    if (token !== undefined) this.tokens.set(id, token)
    return credential
  }

  credentialOf(account: string, ...kinds: Credential['kind'][]): Credential | undefined {
    return [...this.model.credentials.values()].findLast(
      (each) => each.account === account && kinds.includes(each.kind) && !each.isRevoked,
    )
  }

  hasToken(account: string): boolean {
    return this.credentialOf(account, 'session', 'token') !== undefined
  }

  tokenOf(account: string): string {
    return get(this.tokens, this.credentialOf(account, 'session', 'token')?.id ?? `${account}'s session`)
  }

  /** The account's procedures at the core. */
  as(account: string): Api {
    const token = this.tokenOf(account)
    if (!this.#apis.has(token)) this.#apis.set(token, this.core.api(token))
    return get(this.#apis, token)
  }

  /** Resolves when the edge node has applied the core's earlier changes of access. */
  async replicate(): Promise<void> {
    const channel = this.id('barrier')
    const { seq } = await this.core.owner.api.messages.post.mutate({
      channel,
      text: `barrier ${++this.#barriers}`,
    })
    await eventually(
      'replication',
      async () => (await this.siteClient.history(channel, { limit: 1 })).head >= seq,
    )
  }

  addAccount(id: string, account: Pick<Account, 'name' | 'kind' | 'role'>): void {
    const signIn = account.kind === 'person' ? 'password' : 'none'
    this.model.accounts.set(account.name, { ...account, isSuspended: false, signIn, closedBefore: null })
    this.ids.set(account.name, id)
  }

  async #addPeople(): Promise<void> {
    const { owner } = this.core
    this.addAccount(owner.id, { name: staff.owner, kind: 'person', role: 'owner' })
    this.addCredential(staff.owner, 'session', owner.token)
    for (const name of [staff.operator, staff.helpdesk, ...people]) {
      const role = name === staff.operator ? 'operator' : name === staff.helpdesk ? 'helpdesk' : 'member'
      const { id } = await owner.api.people.add.mutate({ name, role, password: testPassword })
      this.addAccount(id, { name, kind: 'person', role })
    }
  }

  async #addChannels(): Promise<void> {
    const { api } = this.core.owner
    for (const [name, members] of Object.entries(groups)) {
      this.ids.set(name, (await api.groups.create.mutate({ name, members })).id)
      this.model.groups.set(name, new Set(members))
    }
    for (const { name, kind, members, groups } of channels) {
      const { id } = await api.channels.create.mutate({
        name,
        kind,
        members: [...members],
        groups: [...groups],
      })
      this.ids.set(name, id)
      const channel = addChannel(this.model, name, kind)
      channel.named = new Set([staff.owner, ...members])
      channel.groups = new Set(groups)
      channel.roles.set(staff.owner, 'manager')
      channel.readsFrom.set(staff.owner, 0)
    }
    updateMembers(this.model, staff.owner)
  }

  async #addPrograms(pushTo: string): Promise<void> {
    const create = async (
      kind: keyof typeof programs,
      channel: string,
      more: Pick<TokenCreate, 'can'> & Partial<TokenCreate>,
    ) => {
      const name = programs[kind]
      const { token, program } = await this.core.owner.api.tokens.create.mutate({
        name,
        channels: [channel],
        ...more,
      })
      this.addAccount(program.id, { name, kind, role: 'member' })
      addByName(this.model, get(this.model.channels, channel), name, staff.owner)
      this.addCredential(name, 'token', token)
    }
    await create('program', 'cases', { can: ['read', 'post'] })
    await create('device', deviceChannel, { can: ['post', 'device'], networks: ['127.0.0.0/8'] })
    // The rule never accounts for a marker, so each input has a wording to review.
    const rules = [{ when: { contains: ['secret'] }, do: 'ignore' as const }]
    await this.core.owner.api.equipment.setRules.mutate({ source: programs.device, rules })
    await create('webhook', 'news', { can: ['read'], pushTo })
    this.addCredential(programs.webhook, 'receiver')
  }

  async #startReceiver(cleanup: AsyncDisposableStack): Promise<string> {
    const server = createServer(async (request, response) => {
      this.forwarded.push(await text(request).catch(() => ''))
      response.end()
    }).listen(0, '127.0.0.1')
    cleanup.defer(() => server.close().closeAllConnections())
    await once(server, 'listening')
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  }
}
