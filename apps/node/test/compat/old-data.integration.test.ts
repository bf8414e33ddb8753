/** Data that each release wrote opens whole in this version. See README.md. */
import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import semver from 'semver'
import { afterEach, beforeAll, describe, expect, onTestFailed, test } from 'vitest'
import { CutLine } from '../cut-line.ts'
import { eventually } from '../harness.ts'
import {
  checkAlarms,
  checkClientState,
  checkImport,
  checkMemberships,
  checkNodeState,
  checkServers,
  checkUndelivered,
} from './checks/core.ts'
import { expectRecorded } from './checks/recorded.ts'
import { checkSiteDelivered, checkSiteInOutage } from './checks/site.ts'
import type { Manifest } from './fixture.ts'
import { FixtureNode, runJson } from './fixture-node.ts'
import { OpenedFixture } from './opened-fixture.ts'
import { releases } from './release-build.ts'
import { storedFields } from './stored-fields.ts'

describe.each(releases)('release $version', ({ version, commit }) => {
  describe.each(['data folder', 'backup'] as const)('%s', (source) => {
    let facility: OpenedFixture
    let manifest: Manifest
    beforeAll(async () => {
      facility = await OpenedFixture.open(version, source)
      manifest = facility.manifest
      expect(manifest).toMatchObject({ version, commit })
      return () => facility[Symbol.asyncDispose]()
    })
    afterEach(({ task }) => {
      if (task.result?.state === 'fail') console.error(`log of the node:\n${facility.node.log.slice(-4000)}`)
    })

    // The tests that only read come first.
    test('queries and searches return the recorded content', async () => {
      const { node } = facility
      expect(await node.ca()).toBe(manifest.ca)
      const owner = await facility.session()
      await eventually('the search index', async () => {
        const { lag } = await node.query<{ lag: number }>(owner.token, 'messages.search', { text: 'pilot' })
        return lag === 0
      })
      for (const query of manifest.queries)
        if (source === 'data folder' || !query.isLocal)
          await expectRecorded(node, (await facility.session(query.as)).token, query)
    })

    if (semver.gte(version, '0.3.0')) {
      test('clients get their preferences, mentions, pictures and pager notifications', () =>
        checkClientState(facility))
      if (source === 'data folder')
        test('alarm ages, charts, node settings, the metrics token and muted alerts remain', () =>
          checkNodeState(facility))
    }

    test('the audit log verifies, also against a checkpoint that the release signed', async () => {
      const { token } = await facility.session()
      const { checkpoint } = manifest
      const verdict = await facility.node.mutate(token, 'audit.verifyAgainst', { checkpoint })
      expect(verdict).toMatchObject({ ok: true, faults: [], against: { signedBy: [expect.any(String)] } })
    })

    test('everyone signs in to their own account, except suspended and erased people', async () => {
      for (const { id, name } of manifest.accounts)
        expect.soft((await facility.session(name)).person.id, name).toBe(id)
      for (const account of manifest.lockedOut)
        await expect(facility.node.signIn(account)).rejects.toThrow(/answered 40[13]/)
    })

    test('the stored profile and device key work: audit verify, names and file bytes', async () => {
      const { name, password } = manifest.owner
      const { folder } = facility.fixture
      if (source === 'backup') {
        // A restore ends every session.
        writeFileSync(join(folder, 'password'), password, { mode: 0o600 })
        const login = await facility.run(name, 'login', '--password-file', join(folder, 'password'))
        expect(login).toMatchObject([{ binding: 'bound' }])
      }
      expect(await facility.run(name, 'audit', 'verify')).toMatchObject([{ ok: true }])
      for (const { id, sha256 } of manifest.files) {
        await facility.run(name, 'files', 'get', id, '--out', join(folder, id))
        expect(
          createHash('sha256')
            .update(readFileSync(join(folder, id)))
            .digest('hex'),
        ).toBe(sha256)
      }
      if (source === 'backup') return
      for (const { args, output } of manifest.commands)
        expect
          .soft(storedFields(await facility.run(name, ...args)), args.join(' '))
          .toMatchObject(storedFields(output) as object)
    })

    if (source === 'data folder')
      test('sessions and tokens that were in daily use continue', async () => {
        for (const { profile, channel } of manifest.agedProfiles) {
          const sent = await facility.run(profile, 'send', channel, 'After the update')
          expect(sent).toMatchObject([{ seq: expect.any(Number) }])
        }
        if (manifest.token === undefined) return
        const { secret, channel } = manifest.token
        const page = await facility.node.query(secret, 'messages.page', { channel, limit: 1 })
        expect(page).toMatchObject({ entries: [{ body: 'After the update' }] })
      })

    if (semver.gte(version, '0.3.0')) {
      test('open alarms can be acknowledged, cleared and escalated', () => checkAlarms(facility))
      test('memberships keep their source, and new people join the default channel', () =>
        checkMemberships(facility))
      test('undelivered messages can be sent again, with their format and priority', () =>
        checkUndelivered(facility))
      test('a repeated import adds nothing', () => checkImport(facility))
      test('the node decrypts the secrets of its external servers and connects to each', () =>
        checkServers(facility))
    }

    test("the owner's recovery code works", async () => {
      const { owner, recoveryCode: code } = manifest
      const input = { name: owner.name, code, newPassword: 'a-new-password-for-the-owner' }
      expect(await facility.node.mutate(null, 'auth.recover', input)).toMatchObject({
        person: { id: owner.id },
      })
    })
  })
})

/** The edge node stored the address that its core had during the recording. */
function redirect(edgeDir: string, from: string, to: string): void {
  const db = openDatabase(join(edgeDir, 'node.db'), { role: 'writer' })
  const { changes } = db
    .prepare('UPDATE node_setting SET value = replace(value, @from, @to) WHERE instr(value, @from)')
    .run({ from, to })
  db.close()
  expect(changes).toBeGreaterThan(0)
}

test.each(releases.filter(({ version }) => semver.gte(version, '0.2.0')))(
  'release $version: courier files import, and the edge node delivers each message of its outbox once',
  async ({ version }) => {
    await using core = await OpenedFixture.open(version, 'data folder')
    const { context, fixture } = core
    if (core.manifest.edge === undefined) throw new Error('The fixture has no edge node.')
    const { coreUrl, profile, channel, texts, site } = core.manifest.edge
    await using link = await CutLine.open(() => core.node.port)
    link.cut()
    redirect(fixture.paths.edge, coreUrl, `https://127.0.0.1:${link.port}`)
    await using edge = await FixtureNode.start(context, fixture.paths.edge)
    onTestFailed(() =>
      console.error(`log of the core:\n${core.node.log}\nlog of the edge node:\n${edge.log}`),
    )
    const importAt = ({ dataDir, port }: FixtureNode, file: string) =>
      runJson(context, 'courier', 'import', file, '--data', dataDir, '--port', String(port))
    const { token } = await core.session(profile)
    const atCore = async () => {
      const page = await core.node.query<{ entries: { body: string }[] }>(token, 'messages.page', { channel })
      return page.entries.map(({ body }) => body)
    }
    const atEdge = async () => {
      edge.adoptProfile(profile)
      const args = ['tail', channel, '--since', '0', '--no-follow', '--profile', profile]
      return runJson<{ seq: number; body: string }>(context, ...args)
    }
    const carried = [...texts.replicated, ...texts.inResponse, ...texts.inRequest]
    const all = [...carried, ...texts.onlyInOutbox]

    if (site) await checkSiteInOutage(core, edge, site)
    expect((await atEdge()).map(({ body }) => body)).toEqual(all)
    expect(await importAt(edge, fixture.paths.courierResponse)).toMatchObject([
      { isHome: false, entries: texts.inResponse.length, refused: 0 },
    ])
    expect(await importAt(core.node, fixture.paths.courierRequest)).toMatchObject([
      { isHome: true, refused: 0 },
    ])
    expect(await atCore()).toEqual(carried)

    link.repair()
    await eventually('the delivery of the outbox', async () => (await atCore()).length >= all.length)
    const stored = await eventually('replication to the edge node', async () => {
      const entries = await atEdge()
      return entries.every(({ seq }) => seq > 0) && entries
    })
    expect(stored).toMatchObject(all.map((body, index) => ({ seq: index + 1, body })))
    expect(await atCore()).toEqual(all)
    if (site) await checkSiteDelivered(core, edge, site)
  },
)
