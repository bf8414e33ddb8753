/**
 * `record-fixture.ts VERSION COMMIT PROGRAM` runs a release through 12 days of use and packs what it stored.
 * add-release.ts starts it in an isolated network namespace.
 */
import { readdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Manifest } from '../fixture.ts'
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
import { addDutyRoles, addSilences } from './duty.ts'
import { recordEdgeOutage } from './edge-outage.ts'
import { addHeartbeats, addSpooledAlarms } from './equipment.ts'
import {
  addConversations,
  addDevices,
  addFiles,
  addPeople,
  addToken,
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
    // Since 0.2.0, downtime ages sessions only once the clock is confirmed.
    if (recording.isAtLeast('0.2.0')) await recording.mutate('time.confirm', { at: clock.now() })
    for (const { profile, channel } of agedProfiles)
      await recording.run(profile, 'send', channel, `Status of day ${day}`)
    await sleep(flushWaitMs)
  }
}

async function useFeaturesOf040(recording: Recording): Promise<Partial<Manifest>> {
  await addThreadsAndLanguages(recording)
  await addAlarmLifecycle(recording)
  const photo = recording.scratchFile('gauge.txt', '118 C\n')
  await recording.run('anna', 'send', 'plant', 'With a file', '--require-ack', '7d', '--file', photo)
  await addDutyRoles(recording)
  await addSilences(recording)
  await addSpooledAlarms(recording)
  await addRingingRule(recording)
  await addSiteCertificate(recording, 'chat.example.org')
  return { heartbeatToken: await addHeartbeats(recording), deferredMail: await addDeferredMail(recording) }
}

/** The features since 0.3.0. They are used on the last day, because the identity providers run on the machine's clock. */
async function useLastDay(recording: Recording): Promise<Partial<Manifest>> {
  const { topic, user, password } = await addPagers(recording)
  await addChat(recording)
  await addMemberships(recording)
  await addAlarms(recording)
  await expireAlarm(recording)
  await addEscalations(recording)
  const later = recording.isAtLeast('0.4.0') ? await useFeaturesOf040(recording) : undefined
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
    ...later,
  }
}

async function record(recording: Recording): Promise<Omit<Manifest, 'version' | 'commit'>> {
  const { paths, context } = recording
  const hasFilesAndEdges = recording.isAtLeast('0.2.0')
  const { recoveryCode } = await initialise(recording)
  await addPeople(recording)
  await addDevices(recording)
  await addConversations(recording)
  const lockedOut = await lockOut(recording)
  if (hasFilesAndEdges) await addFiles(recording)
  const token = hasFilesAndEdges ? await addToken(recording) : undefined
  await useDaily(recording)
  recording.forgetSessions()
  const lastDay = recording.isAtLeast('0.3.0') ? await useLastDay(recording) : undefined
  const edge = hasFilesAndEdges ? await recordEdgeOutage(recording) : undefined

  // Creating the recovery key needs recent authentication.
  await recording.login(ownerName)
  await recording.run(ownerName, 'backup', 'key', 'create', '--out', paths.recoveryKey)
  await recording.mutate('audit.takeCheckpoint')
  const { newest } = await recording.query<{ newest: { note: string } }>('audit.checkpoint')
  const files = hasFilesAndEdges ? await recordFiles(recording) : []
  const commands = await recordCommands(recording)
  const clientState = lastDay && (await recordClientState(recording))
  const queries = await recordQueries(recording)
  if (lastDay) queries.push(...(await recordLocalQueries(recording)))
  await recording.run(ownerName, 'backup', 'create')
  const ca = await recording.core.ca()
  await recording.stopCore()
  renameSync(join(paths.core, 'backups'), paths.backups)
  const backupName = readdirSync(paths.backups)
    .toSorted()
    .findLast((name) => name.endsWith('.hfbackup'))

  return {
    stoppedAt: context.clock.now(),
    owner: recording.account(ownerName),
    accounts: recording.accounts.filter((account) => !lockedOut.includes(account)),
    backup: { file: `backups/${backupName}`, isSigned: recording.isAtLeast('0.2.0') },
    ...{ ca, lockedOut, recoveryCode, agedProfiles, checkpoint: newest.note, files, commands, queries },
    ...(token && { token }),
    ...(edge && { edge }),
    ...lastDay,
    ...clientState,
  }
}

await writeFixture({ suffix: '', startMs: Date.now() - days * dayMs + clockLeadMs }, record)
