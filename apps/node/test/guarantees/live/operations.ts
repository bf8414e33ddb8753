/** Changes to the state that the access model leaves alone. */

import { newCodeSecret } from '@holdfast/api/contract/factors'
import { generateX25519Identity, identityToRecipient } from 'age-encryption'
import { codeOf } from '../../../src/services/identity/factors/factors-fixture.ts'
import { upload } from '../../file-client.ts'
import { freePort } from '../../free-ports.ts'
import { eventually, testPassword } from '../../harness.ts'
import { Phone } from '../../pager-client.ts'
import { deviceChannel, type Facility, programs, staff } from '../access/facility.ts'
import { get } from '../access/model.ts'
import type { Subjects } from './cases.ts'
import type { Page } from './page.ts'

export interface Scene extends Subjects {
  f: Facility
  /** By account name. */
  pages: ReadonlyMap<string, Page>
}

const owner = ({ f }: Scene) => f.as(staff.owner)
const guards = ({ f }: Scene) => f.id(deviceChannel)

export type Operations = Record<string, (scene: Scene) => Promise<unknown>>

export const operations: Operations = {
  renamePerson: (s) => owner(s).people.update.mutate({ id: s.f.id('ada'), displayName: s.f.newMarker() }),
  renameOwner: (s) =>
    owner(s).people.update.mutate({ id: s.f.id(staff.owner), displayName: s.f.newMarker() }),
  describeGroup: (s) => owner(s).groups.update.mutate({ id: s.f.id('night'), description: s.f.newMarker() }),
  renameDevice: (s) => owner(s).devices.update.mutate({ id: s.device, name: s.f.newMarker() }),
  setTopic: (s) => owner(s).channels.setTopic.mutate({ id: guards(s), topic: s.f.newMarker() }),
  setStatus: (s) =>
    owner(s).profiles.update.mutate({ status: { emoji: '📻', text: s.f.newMarker(), until: null } }),
  setOfflineAlert: (s) =>
    owner(s).devices.setOfflineAlert.mutate({ id: s.device, minutes: s.f.random.between(60, 600) }),
  confirmWording: (s) =>
    owner(s).equipment.setRules.mutate({
      source: programs.device,
      confirm: [{ position: 1, text: 'No secret' }],
    }),
  setRules: (s) => owner(s).equipment.setRules.mutate({ source: programs.device, keysSpanTopics: true }),
  setNetworks: (s) =>
    owner(s).tokens.setNetworks.mutate({
      program: programs.device,
      networks: [`127.0.0.0/${s.f.random.between(9, 24)}`],
    }),
  setTemplate: (s) =>
    owner(s).alarmPolicy.set.mutate({
      channel: guards(s),
      templates: [{ name: s.f.newMarker(), text: 'Fire', ack: { withinMs: 60_000, from: 'any' } }],
    }),
  takeOwnDuty: async (s) => {
    const until = new Date(Date.now() + 3_600_000).toISOString()
    await owner(s).duty.addOverride.mutate({ role: `duty-${deviceChannel}`, people: [staff.owner], until })
  },
  allowGaps: (s) => owner(s).duty.update.mutate({ role: `duty-${deviceChannel}`, allowsGaps: true }),
  createGrant: (s) => owner(s).grants.create.mutate({ call: { action: 'cluster.renewKeys', input: {} } }),
  takeCheckpoint: (s) => owner(s).audit.takeCheckpoint.mutate(),
  requestCertificate: (s) =>
    owner(s).certificate.request.mutate({ names: [`${s.f.newMarker()}.example.org`] }),
  replaceSshKey: (s) => owner(s).backupTarget.replaceSshKey.mutate(),
  renewRecoveryCodes: (s) => owner(s).auth.renewRecoveryCodes.mutate({ password: testPassword }),

  async signInAndOut({ f, pages }) {
    const { api } = await f.core.signIn(staff.operator)
    await eventually('the new session', async () => {
      const page = get(pages, staff.operator)
      const sessions = page.cases.filter(({ path }) => path === 'auth.sessions')
      return (await page.differences(sessions)).length === 0
    })
    await api.auth.logout.mutate()
  },

  async updateSettings(s) {
    const { version, memberChannels } = await owner(s).settings.get.query()
    await owner(s).settings.update.mutate({
      version,
      facility: s.f.newMarker(),
      memberChannels: !memberChannels,
    })
  },

  updateNodeSettings: async (s) => {
    const { discovery } = await owner(s).settings.node.query()
    await owner(s).settings.updateNode.mutate({ discovery: { ...discovery, enabled: false, interfaces: [] } })
  },

  async addFactor({ f }) {
    const secret = newCodeSecret()
    const code = codeOf(secret, Math.floor(Date.now() / 30_000))
    await f.as(staff.helpdesk).factors.addCode.mutate({ name: f.newMarker(), secret, code })
  },

  /** Nothing listens on the port. */
  async forwardAudit(s) {
    const { version } = await owner(s).auditForwarding.status.query()
    await owner(s).auditForwarding.set.mutate({
      version,
      server: { host: '127.0.0.1', port: await freePort() },
    })
  },

  async renameProvider(s) {
    const { version } = await owner(s).oidc.get.query()
    const { settings } = s.f.provider
    await owner(s).oidc.set.mutate({
      ...settings,
      version,
      config: { ...settings.config, label: s.f.newMarker() },
    })
  },

  async saveAlertRule(s) {
    const { version } = await owner(s).alerts.config.query()
    const target = { kind: 'channel', channel: s.f.id('barrier') } as const
    await owner(s).alerts.saveRule.mutate({
      version,
      rule: { name: s.f.newMarker(), minLevel: 'alert', delaySeconds: 600, target },
    })
  },

  async muteAlert(s) {
    for (const { node, code } of (await owner(s).alerts.list.query()).alerts.slice(0, 1))
      await owner(s).alerts.mute.mutate({ node, code, minutes: s.f.random.between(60, 600) })
  },

  /** The key also resolves an alert. */
  async backUp(s) {
    const { backups } = owner(s)
    const recipient = await identityToRecipient(await generateX25519Identity())
    await backups.setKey.mutate({ version: (await backups.status.query()).settings.version, recipient })
    await backups.create.mutate()
    await eventually('the backup', async () => (await backups.status.query()).running === null)
  },

  async sendFile(s) {
    const file = await upload(s.f.core, s.f.core.owner, Buffer.from(s.f.newMarker()), { name: 'plan.txt' })
    await owner(s).messages.post.mutate({ channel: guards(s), text: 'The plan', files: [file] })
  },

  forwardFile: (s) =>
    owner(s).messages.post.mutate({ channel: s.f.id('lobby'), text: 'See this', files: [s.file] }),

  async connectPager({ f }) {
    const pager = f.credentialOf(staff.operator, 'pager')?.id ?? ''
    await new Phone(f.core, get(f.pagers, pager)).stream()
  },

  async goAway({ f, pages }) {
    for (const { client } of pages.values()) client?.setPresence(f.random.pick(['online', 'away'] as const))
  },

  async readAll({ pages }) {
    for (const { client } of pages.values())
      for (const { id, head } of client?.channels.values() ?? []) client?.markRead(id, head)
  },

  async lockOut({ f }) {
    const { id } = await f.as(staff.owner).people.add.mutate({ name: f.newMarker(), password: testPassword })
    const { name } = await f.as(staff.owner).people.get.query({ id })
    await eventually('the lockout', async () => {
      await f.core.login(name, 'a wrong password').catch(() => {})
      return (await f.as(staff.owner).people.get.query({ id })).lockedUntil !== null
    })
  },
}

/** These run last, because other operations would fail after them. */
export const finalOperations: Operations = {
  removeEdge: (s) => owner(s).edges.remove.mutate({ id: s.f.edge.id }),
  replaceCa: (s) => owner(s).ca.replace.mutate({ domain: 'harbour.internal' }),

  /** Nothing listens on the port. */
  async connectDirectory(s) {
    const attributes = {
      idAttribute: 'entryUUID',
      nameAttribute: 'uid',
      displayNameAttribute: 'cn',
      memberAttribute: 'member',
    }
    const config = {
      ...attributes,
      kind: 'openldap' as const,
      urls: [`ldaps://127.0.0.1:${await freePort()}`],
      bindDn: 'cn=holdfast,dc=example',
      userBase: 'dc=example',
      userFilter: '(objectClass=person)',
      groupFilter: '(objectClass=groupOfNames)',
    }
    await owner(s).ldap.set.mutate({ version: 0, config, bindPassword: testPassword })
  },
}
