import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@holdfast/db/folder-fixture'
import { API } from 'typescript/sync'
import { expect, onTestFinished, test } from 'vitest'
import { repoRoot } from '../../../test/source-files.ts'
import { columnsOf, replicatedKinds } from './replicated-tables.ts'

/** The tables and columns that the previous release sends and expects, in its order. */
const released = [
  'setting: key value version updatedAt',
  'node: id name site fingerprint certificate addedAt address httpsPort peerPort version',
  'former_edge: id no name removedAt trustedAt lostAt',
  'person: id no name displayName role kind status mustChange createdAt updatedAt factorAskedAt factorOverdue can networks pastClosedAt',
  'profile: id picture status',
  'picture: id digest data',
  'group: id name createdAt',
  'device: id personId name platform site thumbprint publicKey status expiresAt enrolledAt',
  'session: id personId tokenHash deviceId createdAt expiresAt provenAt shownOn usedAt',
  'channel: id no kind name topic directKey floor retentionDays fileRetentionDays archivedAt createdBy createdAt',
  'set_aside: personId clientId channelId body priority at node reason format operation',
  'preference: personId channelId value',
  'alarm_recipients: id people',
  'alarm: id channelNo seq senderNo alarmKey priority at withinMs ackFrom escalates step grouped isMixed reminders reminderId takenBy takenAt closeReason closedBy closedAt isRollCall revision revisionSeq textSeq digest reportedAt clearedAt timer help isEscalationTaken copiedRevision escalatedHelp firstTakenAt wasSilenced state fault earlier handedBack escalatedEarly seenSafe',
  'acknowledgement: personNo alarmId at site',
]

test('the wire format begins with that of the previous release', () => {
  const tables = replicatedKinds.map((kind) => `${kind}: ${columnsOf(kind).join(' ')}`)
  expect(released.map((table, i) => tables[i]?.slice(0, table.length))).toEqual(released)
})

test('a column or table that is neither replicated nor excluded does not compile', () => {
  using folder = temporaryFolder()
  cpSync(join(repoRoot, 'packages/db'), folder.path, { recursive: true })
  const rows = join(folder.path, 'cluster/rows.generated.ts')
  const extended = readFileSync(rows, 'utf8')
    .replaceAll(/ (set_aside|message|factor): \{/g, '$& extra: string;')
    .replace('Tables {', '$& poll: { id: string };')
  writeFileSync(rows, extended)
  const project = {
    extends: join(repoRoot, 'tsconfig.base.json'),
    compilerOptions: {
      paths: { '@holdfast/db': ['./src/rows.ts'] },
      typeRoots: [join(repoRoot, 'node_modules/@types')],
    },
    files: [join(import.meta.dirname, 'replicated-tables.ts')],
  }
  const config = join(folder.path, 'tsconfig.json')
  writeFileSync(config, JSON.stringify(project))
  const compiler = new API({ cwd: folder.path })
  onTestFinished(() => compiler.close())
  // The tsc command would also check every imported file.
  const { program } = compiler.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!
  const error = program.getSemanticDiagnostics(project.files[0])[0]?.text ?? ''
  expect(error.match(/"[\w.]+"/g)?.toSorted(), error).toEqual([
    '"message.extra"',
    '"poll"',
    '"set_aside.extra"',
  ])
}, 60_000)
