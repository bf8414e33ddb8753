/** Since 0.3.0: stored data that no query shows, checked by its effect. The names and texts are those of generate/. */
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { AlertConfig, AlertList } from '@holdfast/api/contract/alerts'
import type { BackupTargetStatus } from '@holdfast/api/contract/backup-target'
import type { CertificateStatus } from '@holdfast/api/contract/certificate'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import type { UndeliveredView } from '@holdfast/api/contract/messages'
import type { NodeConfigView } from '@holdfast/api/contract/node-config'
import type { ChartsView } from '@holdfast/api/contract/node-status'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import { expect } from 'vitest'
import { basic, parseEvents } from '../../pager-client.ts'
import type { OpenedFixture } from '../opened-fixture.ts'
import { importExport, initialState } from '../operations.ts'
import { storedFields } from '../stored-fields.ts'
import { correctedInitialState } from './corrections.ts'

export async function checkClientState(facility: OpenedFixture): Promise<void> {
  const { node, manifest } = facility
  for (const [name, recorded] of Object.entries(manifest.initialStates ?? expect.unreachable())) {
    const state = await initialState(node, (await facility.session(name)).token)
    expect
      .soft(storedFields(state), name)
      .toMatchObject(storedFields(correctedInitialState(name, recorded)) as object)
  }
  const { token } = await facility.session()
  for (const [path, content] of Object.entries(manifest.downloads ?? expect.unreachable()))
    expect.soft(await node.get(path, `Bearer ${token}`), path).toBe(content)
  // The fixture hides the text. 0.3.0 had no setting for the button, so its facility gets today's default.
  if (manifest.version === '0.3.0') {
    const settings = await node.query<FacilitySettings>(token, 'settings.get')
    expect(settings).toMatchObject({ pagerText: false, pagerAckWithoutText: false })
    await node.mutate(token, 'settings.update', { version: settings.version, pagerAckWithoutText: true })
  }
  const { topic, user, password } = manifest.pager ?? expect.unreachable()
  const events = parseEvents(
    await node.get(`/${topic}/json?poll=1&since=all`, basic(user, password).authorization),
  )
  expect(events).toContainEqual(expect.objectContaining({ event: 'message', actions: expect.any(Array) }))
}

/** Since 0.4.0. */
export async function checkLanguageAndCertificate(facility: OpenedFixture): Promise<void> {
  expect(await facility.query('auth.me', undefined, 'anna')).toMatchObject({
    language: 'de',
    browserLanguage: 'fr',
  })
  const { certificate } = await facility.query<CertificateStatus>('certificate.status')
  expect(await facility.node.fingerprintFor('chat.example.org')).toBe(certificate?.fingerprint)
}

export async function checkNodeState(facility: OpenedFixture): Promise<void> {
  const { node, manifest } = facility
  const [open] = await facility.alarms('alarms')
  const { ack, remainingMs } = open ?? expect.unreachable()
  // The stored age is 25 hours.
  expect(Math.round((ack.withinMs - remainingMs) / 3_600_000)).toBe(25)
  const { from, stepMs, series } = await facility.query<ChartsView>('nodeStatus.charts', { range: 'day' })
  const beforeUpdate = series.connections.filter((_, index) => from + index * stepMs <= manifest.stoppedAt)
  expect(beforeUpdate).toContainEqual(expect.any(Number))
  const { settings } = await facility.query<NodeConfigView>('nodeConfig.get', {})
  expect(settings).toContainEqual(expect.objectContaining({ key: 'hstsSeconds', value: 600 }))
  expect(await node.get('/metrics', `Bearer ${manifest.metricsToken}`)).toContain('holdfast_')
  await expect(node.get('/metrics', 'Bearer wrong')).rejects.toThrow('answered 40')
  await expect
    .poll(async () => (await facility.query<AlertList>('alerts.list')).alerts)
    .toContainEqual(expect.objectContaining({ code: 'metrics-refused', mutedUntil: expect.any(Number) }))
}

export async function checkAlarms(facility: OpenedFixture): Promise<void> {
  const alarms = (channel: string) => facility.alarms(channel)
  const states = async (channel: string) =>
    (await alarms(channel)).map(({ closed }) => closed?.reason ?? 'open')
  const acknowledge = (name: string, alarm: AlarmView | undefined) =>
    facility.perform(name, { t: 'acknowledge', channel: alarm?.channel, seq: alarm?.seq })
  const clear = (channel: string, alarmKey: string) =>
    facility.mutate('messages.post', { channel, text: 'Normal', alarmKey, allClear: true })

  // anna has answered, cleo has left and dora joined later, so only ben is missing.
  await acknowledge('ben', (await alarms('alarms'))[1])
  await clear('alarms', 'tank-2')
  await expect
    .poll(() => states('alarms'))
    .toEqual(['open', 'acknowledged', 'acknowledged', 'cancelled', 'all-clear', 'all-clear', 'expired'])

  // In 0.3.0, the alarm of sensor 20 also stands for sensor 21.
  for (const key of ['sensor-20', 'sensor-19']) await clear('flood', key)
  await expect
    .poll(async () => (await states('flood')).slice(18))
    .toEqual(facility.isAtLeast('0.4.0') ? ['all-clear', 'all-clear', 'open'] : ['all-clear', 'open'])

  // Step 2 becomes due, and step 1 is not posted again.
  const steps = [
    { channels: ['duty'], people: ['anna'] },
    { afterMs: 1000, channels: ['chiefs'] },
  ]
  await facility.mutate('alarmPolicy.set', { channel: 'gas', steps })
  await expect.poll(() => states('chiefs')).toEqual(['open'])
  await acknowledge('anna', (await alarms('duty'))[1])
  for (const channel of ['gas', 'duty'])
    await expect.poll(() => states(channel)).toEqual(['acknowledged', 'acknowledged'])
  expect(await states('chiefs')).toEqual(['acknowledged'])
}

export async function checkMemberships(facility: OpenedFixture): Promise<void> {
  const channel = async (name: string) =>
    facility.query<ChannelDetail>('channels.get', { id: await facility.channelId(name) })
  const members = async (name: string) =>
    (await channel(name)).members.map((member) => member.name).toSorted()
  const dayShift = (await channel('shifts')).groups.find(({ name }) => name === 'day-shift')
  await facility.mutate('groups.removeMembers', { id: dayShift?.id, members: ['anna', 'ben', 'cleo'] })
  expect(await members('shifts')).toEqual(['anna', 'cleo', 'olga'])

  const before = await members('lobby')
  await facility.mutate('people.add', { name: 'newcomer' })
  expect(await members('lobby')).toEqual([...before, 'newcomer'].toSorted())
  expect(await facility.mutate('channels.directGroup', { people: ['cleo', 'anna'] }, 'ben')).toMatchObject({
    head: 1,
  })
}

export async function checkUndelivered(facility: OpenedFixture): Promise<void> {
  const undelivered = () => facility.query<UndeliveredView[]>('messages.setAside', undefined, 'ben')
  await facility.mutate('channels.addMembers', {
    id: await facility.channelId('site-closing'),
    members: ['ben'],
  })
  // The release stored the first 3. The edge node's outbox may have added more since the update.
  const before = await undelivered()
  const ids = before.slice(0, 3).map(({ id }) => id)
  expect(await facility.mutate('messages.settle', { ids, post: true }, 'ben')).toMatchObject({ refused: [] })
  expect(await facility.messages('site-closing')).toMatchObject([
    { id: ids[0], body: '**Undelivered**', priority: 'high', data: { format: 'markdown' } },
    { id: ids[1], body: 'Undelivered alarm' },
  ])
  // Since 0.4.0 the whole operation is stored, so an alarm stays an alarm and an edit changes its message.
  const isWhole = facility.isAtLeast('0.4.0')
  if (isWhole)
    expect(await facility.alarms('site-closing')).toMatchObject([{ text: 'Undelivered alarm', closed: null }])
  expect((await facility.messages('site-chat')).at(isWhole ? 2 : -1)).toMatchObject({
    body: 'Undelivered edit',
  })
  expect(await undelivered()).toEqual(before.slice(3))
}

export async function checkImport(facility: OpenedFixture): Promise<void> {
  const view = await importExport(
    facility.node,
    (await facility.session()).token,
    facility.fixture.paths.chatExport,
  )
  expect(view).toMatchObject({ state: 'done', counts: { messages: { existing: 3 } } })
  expect(Object.entries(view.counts ?? {}).filter(([, { added }]) => added > 0)).toEqual([])
}

/** A node decrypts a server's secret before it connects. Queued audit events and webhook messages need no call. */
export async function checkServers(facility: OpenedFixture): Promise<void> {
  const { target } = await facility.query<BackupTargetStatus>('backupTarget.status')
  for (const auth of ['password', 'key'])
    expect(await facility.mutate('backupTarget.test', { target: { ...target, auth } })).toMatchObject({
      problem: expect.stringContaining('127.0.0.1'),
    })
  await facility.mutate('ldap.test')
  await facility.mutate('oidc.test')
  const { rules } = await facility.query<AlertConfig>('alerts.config')
  const ruleId = (name: string) => rules.find((each) => each.name === name)?.id
  await expect(facility.mutate('alerts.test', { id: ruleId('By mail') })).rejects.toThrow()
  await expect
    .poll(() => facility.servers.contacted)
    .toEqual(new Set(Object.keys(facility.manifest.serverPorts ?? {})))
  await facility.mutate('alerts.test', { id: ruleId('By channel') })
  expect(await facility.messages('equipment')).toHaveLength(2)
}
