/** Since 0.3.0: the caches and queued operations that generate/site-operations.ts left at the edge node. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CertificateStatus } from '@holdfast/api/contract/certificate'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import type { UndeliveredView } from '@holdfast/api/contract/messages'
import { expect } from 'vitest'
import type { SiteManifest } from '../fixture.ts'
import { type FixtureNode, runJson } from '../fixture-node.ts'
import type { OpenedFixture } from '../opened-fixture.ts'
import { alarmsIn, initialState } from '../operations.ts'
import { storedFields } from '../stored-fields.ts'
import { expectRecorded } from './recorded.ts'

export async function checkSiteInOutage(
  core: OpenedFixture,
  edge: FixtureNode,
  site: SiteManifest,
): Promise<void> {
  const { token, offlineUser, cachedFile } = site
  expect
    .soft(storedFields(await initialState(edge, token)))
    .toMatchObject(storedFields(site.initialState) as object)
  for (const query of site.queries) await expectRecorded(core.manifest.version, edge, token, query)
  if (core.isAtLeast('0.4.0')) {
    const { certificate } = await core.query<CertificateStatus>('certificate.status', { edge: 'pier' })
    expect(await edge.fingerprintFor('pier.chat.example.org')).toBe(certificate?.fingerprint)
  }
  expect(await edge.get(`/files/${cachedFile}`, `Bearer ${token}`)).toBe('Cached at the site\n')

  const file = join(core.fixture.folder, 'password')
  writeFileSync(file, core.account(offlineUser).password, { mode: 0o600 })
  edge.adoptProfile(offlineUser)
  const login = await runJson(core.context, 'login', '--password-file', file, '--profile', offlineUser)
  expect(login).toMatchObject([{ binding: 'bound' }])
}

export async function checkSiteDelivered(
  core: OpenedFixture,
  edge: FixtureNode,
  site: SiteManifest,
): Promise<void> {
  const { token, person } = await core.session('ben')
  await expect.poll(async () => (await initialState(edge, site.token)).pending, { interval: 250 }).toEqual({})
  const messages = await core.messages('site-chat')
  const find = (text: string) => messages.find(({ body }) => body === text)
  const reactions = (emoji: string) => [expect.objectContaining({ emoji })]
  expect(messages).toMatchObject([
    { body: 'Edited at the site', reactions: reactions('👍') },
    { body: '', deleted: true },
    { body: 'Edited at the core' },
    { body: 'Cached file' },
    { body: '*By courier*, @anna', data: { format: 'markdown', mentions: expect.anything() } },
    { body: 'Queued and edited', reactions: reactions('⚓') },
    { body: 'Queued reply', target: find('Queued and edited')?.seq },
    { body: '', deleted: true },
    { body: 'Queued file', files: [{ name: 'queued.txt' }] },
    { body: 'From an offline session', from: core.account(site.offlineUser).id },
  ])
  await expect
    .poll(() => core.node.get(`/files/${find('Queued file')?.files?.[0]?.id}`, `Bearer ${token}`))
    .toBe('Queued at the site\n')

  const { channels } = await initialState(core.node, token)
  expect(channels.find(({ name }) => name === 'site-chat')).toMatchObject({
    pins: [1],
    preferences: { favourite: true, saved: [1] },
  })
  const direct = channels.find(({ peer }) => peer?.name === 'dora') ?? expect.unreachable()
  expect(await core.messages(direct.id, 'ben')).toMatchObject([{ body: 'In a new direct conversation' }])

  expect(await alarmsIn(core.node, token, 'site-alarms')).toMatchObject([
    { text: 'Acknowledged at the site', closed: { reason: 'acknowledged' } },
    { text: 'To acknowledge', closed: { reason: 'acknowledged', by: { person: person.id } } },
    { text: 'To cancel', closed: { reason: 'cancelled' } },
    { text: 'Raised by courier', closed: null, ack: { from: 'any' } },
    { text: 'Raised at the site', closed: null, ack: { from: 'all' }, priority: 'urgent', recipients: 2 },
  ])
  await expect
    .poll(async () =>
      (await core.query<UndeliveredView[]>('messages.setAside', undefined, 'ben')).map(({ body }) => body),
    )
    .toEqual(['**Undelivered**', 'Undelivered alarm', 'Undelivered edit', 'Rejected after the update'])
  if (core.isAtLeast('0.4.0')) await checkSiteDuty(core)
}

/** The operations of generate/site-duty.ts. */
async function checkSiteDuty(core: OpenedFixture): Promise<void> {
  const channel = 'site-duty'
  const { roles } = await core.query<{ roles: DutyRoleView[] }>('duty.list')
  expect(roles.find(({ name }) => name === 'Pier watch')).toMatchObject({ source: 'taken', people: ['ben'] })
  expect(await core.query('silences.list', { channel })).toMatchObject({
    silences: [{ alarmKey: 'winch', reason: 'New cable' }],
  })
  const alarms = await core.alarms(channel)
  expect(alarms).toMatchObject([
    { text: 'To clear', clearedAt: expect.any(Number) },
    { text: 'Leave the pier', helpRequests: 1, closed: null },
  ])
  expect((await core.messages(channel)).at(-1)).toMatchObject({
    body: 'Only in the thread',
    target: alarms[0]?.seq,
    data: { threadOnly: true },
  })
}
