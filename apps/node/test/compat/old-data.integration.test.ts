/** Data that each release wrote opens whole in this version. See README.md. */
import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import semver from 'semver'
import { afterEach, beforeAll, describe, expect, test } from 'vitest'
import { eventually } from '../harness.ts'
import { checkAlarmActions, checkSourceRules } from './checks/alarm-actions.ts'
import { checkAlarmStates, checkReopenings, checkRollCall } from './checks/alarm-lifecycle.ts'
import {
  checkAlarms,
  checkClientState,
  checkImport,
  checkLanguageAndCertificate,
  checkMemberships,
  checkNodeState,
  checkServers,
  checkUndelivered,
} from './checks/core.ts'
import { checkDutyCycle, checkDutyRoles, checkRepeatedEscalation, checkSilences } from './checks/duty.ts'
import { checkEdgeNode } from './checks/edge.ts'
import { checkBeatsAndSpool, checkHeartbeatAlarm } from './checks/equipment.ts'
import { checkNotifications } from './checks/notifications.ts'
import { expectRecorded } from './checks/recorded.ts'
import type { Manifest } from './fixture.ts'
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
          await expectRecorded(version, node, (await facility.session(query.as)).token, query)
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
      for (const { id, sha256 } of manifest.files) {
        await facility.run(name, 'files', 'get', id, '--out', join(folder, id))
        expect(
          createHash('sha256')
            .update(readFileSync(join(folder, id)))
            .digest('hex'),
        ).toBe(sha256)
      }
      if (source === 'backup') return
      expect(await facility.run(name, 'audit', 'verify')).toMatchObject([{ ok: true }])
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

    if (source === 'data folder' && semver.gte(version, '0.2.0'))
      test('courier files import, and the edge node delivers each message of its outbox once', () =>
        checkEdgeNode(facility))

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

    if (semver.gte(version, '0.4.0')) {
      test('revised, taken and flapping alarms follow the rules of their state', () =>
        checkAlarmStates(facility))
      test('a roll call waits for the person who needs help', () => checkRollCall(facility))
      test('taken alarms ring again until they are cleared', () => checkReopenings(facility))
      test('an alarm rings the holder of a duty role, and the plan follows an override', () =>
        checkDutyRoles(facility))
      test('a repeated escalation continues with its next step', () => checkRepeatedEscalation(facility))
      test('silences apply, and their alarms ring when they end', () => checkSilences(facility))
      test('a beat clears the alarm of a missing heartbeat', () => checkHeartbeatAlarm(facility))
      if (source === 'data folder')
        test('the last beats remain, and spooled alarms are posted with their attachments', () =>
          checkBeatsAndSpool(facility))
      test('a notification rule rings, and a deferred mail is sent', () => checkNotifications(facility))
      test('languages remain, and the site certificate is served', () =>
        checkLanguageAndCertificate(facility))
    }

    if (semver.gte(version, '0.5.0')) {
      test('shelved, handed-back and escalated alarms and a roll call continue', () =>
        checkAlarmActions(facility))
      test("a source's rules recognise its open faults", () => checkSourceRules(facility))
      test('a duty cycle keeps its cover and its recorded holders', () => checkDutyCycle(facility))
      if (source === 'data folder')
        test('the test of the backup is remembered', async () => {
          const status = await facility.query('backups.status')
          expect(status).toMatchObject({ proven: { file: basename(manifest.backup.file) } })
        })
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
