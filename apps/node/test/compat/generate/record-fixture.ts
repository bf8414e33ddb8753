/**
 * `record-fixture.ts VERSION COMMIT PROGRAM` runs a release through 12 days of use and packs what it stored.
 * add-release.ts starts it in an isolated network namespace.
 */
import { readdirSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { BackupStatus } from '@holdfast/api/contract/backups'
import { eventually } from '../../harness.ts'
import type { Manifest } from '../fixture.ts'
import { addAlarmActions, addSourceRules } from './alarm-actions.ts'
import { addAlarmLifecycle } from './alarm-lifecycle.ts'
import { addAlarms, addEscalations, addPagers, expireAlarm } from './alarms.ts'
import { addChat, addMemberships, addThreadsAndLanguages } from './chat.ts'
import {
  recordClientState,
  recordCommands,
  recordFiles,
  recordLocalQueries,
  recordQueries,
} from './content.ts'
import { addDutyCycle, addDutyRoles, addSilences } from './duty.ts'
import { recordEdgeOutage } from './edge-outage.ts'
import { addHeartbeats, addSpooledAlarms } from './equipment.ts'
import {
  addConversations,
  addDevices,
  addFiles,
  addPeople,
  addToken,
  changeSettings,
  initialise,
  lockOut,
} from './facility.ts'
import { addDirectory, addImport, addSingleSignOn } from './identities.ts'
import { addIntegrations, serverPorts } from './integrations.ts'
import { addDeferredMail, addRingingRule } from './notifications.ts'
import { ownerName, type Recording } from './recording.ts'
import { addSiteCertificate } from './site-certificates.ts'
import { writeFixture } from './write-fixture.ts'

const dayMs = 86_400_000
/** Longer than the default idle timeout of sessions, 7 days. */
const days = 12
/** On the last day, a certificate that an identity provider has just created must be valid for the node. */
const clockLeadMs = 5000
const flushWaitMs = 1000
const agedProfiles = ['pump-3', 'anna'].map((profile) => ({ profile, channel: 'harbour' }))

async function useDaily(recording: Recording): Promise<void> {
  const { clock } = recording.context
  for (let day = 1; day <= days; day += 1) {
    await recording.stopCore()
    clock.advance(dayMs)
    await recording.startCore()
    // Downtime ages sessions only once the clock is confirmed.
    await recording.mutate('time.confirm', { at: clock.now() })
    for (const { profile, channel } of agedProfiles)
      await recording.run(profile, 'send', channel, `Status of day ${day}`)
    await sleep(flushWaitMs)
  }
}

async function useDutyAndEquipment(recording: Recording): Promise<Partial<Manifest>> {
  await addThreadsAndLanguages(recording)
  await addAlarmLifecycle(recording)
  const photo = recording.scratchFile('gauge.txt', '118 C\n')
  await recording.run('anna', 'send', 'plant', 'With a file', '--require-ack', '7d', '--file', photo)
  await addDutyRoles(recording)
  await addSilences(recording)
  await addSpooledAlarms(recording)
  await addRingingRule(recording)
  await addSiteCertificate(recording, 'chat.example.org')
  const heartbeatToken = await addHeartbeats(recording)
  const deferredMail = await addDeferredMail(recording)
  await addAlarmActions(recording)
  await addDutyCycle(recording)
  await changeSettings(recording, { directRetention: true })
  return { heartbeatToken, deferredMail, sourceToken: await addSourceRules(recording) }
}

async function testBackup(recording: Recording, file: string): Promise<void> {
  const key = readFileSync(recording.paths.recoveryKey, 'utf8')
  await recording.mutate('backups.test', { file, key })
  await eventually(
    'the backup test',
    async () => (await recording.query<BackupStatus>('backups.status')).proven,
  )
}

/** These features are used on the last day, because the identity providers run on the machine's clock. */
async function useLastDay(recording: Recording): Promise<Partial<Manifest>> {
  const { topic, user, password } = await addPagers(recording)
  await addChat(recording)
  await addMemberships(recording)
  await addAlarms(recording)
  await expireAlarm(recording)
  await addEscalations(recording)
  const equipment = await useDutyAndEquipment(recording)
  await addImport(recording)
  const [ldap, oidc] = [await addDirectory(recording), await addSingleSignOn(recording)]
  await addIntegrations(recording)
  // Stores a spent one-time code.
  await recording.token('security-1')
  const { token: metricsToken } = await recording.mutate<{ token: string }>('nodeConfig.createMetricsToken')
  return {
    pager: { topic, user, password },
    metricsToken,
    serverPorts: { ...serverPorts, ldap, oidc },
    ...equipment,
  }
}

async function record(recording: Recording): Promise<Omit<Manifest, 'version' | 'commit'>> {
  const { paths, context } = recording
  const { recoveryCode } = await initialise(recording)
  await addPeople(recording)
  await addDevices(recording)
  await addConversations(recording)
  const lockedOut = await lockOut(recording)
  await addFiles(recording)
  const token = await addToken(recording)
  await useDaily(recording)
  recording.forgetSessions()
  const lastDay = await useLastDay(recording)
  const edge = await recordEdgeOutage(recording)

  // Creating the recovery key needs recent authentication.
  await recording.login(ownerName)
  await recording.run(ownerName, 'backup', 'key', 'create', '--out', paths.recoveryKey)
  await recording.mutate('audit.takeCheckpoint')
  const { newest } = await recording.query<{ newest: { note: string } }>('audit.checkpoint')
  const files = await recordFiles(recording)
  const commands = await recordCommands(recording)
  const clientState = await recordClientState(recording)
  const queries = await recordQueries(recording)
  queries.push(...(await recordLocalQueries(recording)))
  await recording.run(ownerName, 'backup', 'create')
  const backupName = readdirSync(join(paths.core, 'backups'))
    .toSorted()
    .findLast((name) => name.endsWith('.hfbackup'))
  await testBackup(recording, backupName ?? '')
  const ca = await recording.core.ca()
  await recording.stopCore()
  renameSync(join(paths.core, 'backups'), paths.backups)

  return {
    stoppedAt: context.clock.now(),
    owner: recording.account(ownerName),
    accounts: recording.accounts.filter((account) => !lockedOut.includes(account)),
    backup: { file: `backups/${backupName}`, isSigned: true },
    ...{ ca, lockedOut, recoveryCode, agedProfiles, checkpoint: newest.note, files, commands, queries },
    token,
    edge,
    ...lastDay,
    ...clientState,
  }
}

await writeFixture({ suffix: '', startMs: Date.now() - days * dayMs + clockLeadMs }, record)
