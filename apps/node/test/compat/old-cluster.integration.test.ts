/** A release's stopped cluster, of which 2 members have not applied the end of the log, is updated at once. See README.md. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import { afterEach, beforeAll, describe, expect, test } from 'vitest'
import { supports } from '../../src/state/feature-gates.ts'
import { expectResult } from './checks/recorded.ts'
import { hasClusterFixture, type RecordedQuery } from './fixture.ts'
import { isolated } from './isolation.ts'
import { type Release, releases } from './release-build.ts'
import type { ClusterReport, Scenario } from './update-cluster.ts'

const guardMs = 600_000

/** A recipient's site depends on presence, which a member stores only once a minute. Only an answer at an edge node stores its site. */
function withoutLastSites(query: RecordedQuery): RecordedQuery {
  if (query.procedure !== 'alarms.recipients') return query
  const result = query.result as { recipients: AlarmRecipient[] }
  const recipients = result.recipients.map(({ site, ...each }) => each)
  return { ...query, result: { ...result, recipients } }
}

/** Alarms with the same time and sequence number have no defined order. `old-data` checks the order of the list. */
function sortedById({ procedure }: RecordedQuery, result: unknown): unknown {
  if (procedure !== 'alarms.list') return result
  const list = result as { alarms: AlarmView[] }
  return { ...list, alarms: list.alarms.toSorted((a, b) => a.id.localeCompare(b.id)) }
}

const withCluster = releases.filter(({ version }) => hasClusterFixture(version))
const hasCurrentRules = ({ version }: Release) => supports(version, 'currentRules')
const cases: (Release & { scenario: Scenario })[] = [
  ...withCluster.map((release) => ({ ...release, scenario: 'as-recorded' as const })),
  { ...withCluster.findLast((release) => !hasCurrentRules(release))!, scenario: 'unapplied' },
]

describe.each(cases)('a cluster of $version, $scenario', ({ scenario, ...release }) => {
  let report: ClusterReport
  let logs: string
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-old-cluster-'))
    const file = join(folder, 'report.json')
    try {
      const command = isolated(
        join(import.meta.dirname, 'update-cluster.ts'),
        release.version,
        scenario,
        file,
      )
      logs = (await promisify(execFile)(...command)).stderr
      report = JSON.parse(readFileSync(file, 'utf8'))
    } finally {
      rmSync(folder, { recursive: true })
    }
    expect(report.manifest).toMatchObject(release)
  }, guardMs)
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') console.error(logs)
  })

  test('members that are behind apply entries of today’s rules, and otherwise copy the furthest member', () => {
    const [complete, frozen, absent] = report.manifest.members
    expect(frozen.appliedIndex).toBeLessThan(complete.appliedIndex)
    expect(absent.appliedIndex).toBeLessThan(frozen.appliedIndex)
    const keptDatabases = report.members.map(({ hasOwnDatabase }) => hasOwnDatabase)
    if (hasCurrentRules(release)) expect(keptDatabases).toEqual([true, true, true])
    else {
      expect(report.indexesWithoutThird).toEqual([frozen.appliedIndex, absent.appliedIndex])
      if (scenario === 'as-recorded') expect(keptDatabases).toEqual([true, false, false])
      // Of 2 members at the same position, the later one copies the other if that has already continued.
      else expect([keptDatabases[0] || keptDatabases[1], keptDatabases[2]]).toEqual([true, false])
    }
  })

  test('all members have the same state chain and rows', () => {
    const [complete, ...behind] = report.members
    for (const { name, replica } of behind) {
      expect(replica.chain).toBe(complete?.replica.chain)
      for (const [table, rows] of Object.entries(complete?.replica.tables ?? expect.unreachable()))
        expect.soft(replica.tables[table], `${table} at ${name}`).toEqual(rows)
    }
    expect(report.view).toMatchObject({ writable: true, voters: 3 })
    expect(report.view.members.filter(({ chainAgrees }) => chainAgrees === false)).toEqual([])
    expect(report.auditVerdict).toMatchObject({ ok: true, faults: [] })
  })

  if (scenario === 'unapplied')
    test('the messages that no member had applied are stored', () => {
      expect(report.members[0]?.replica.tables.message).toContainEqual(
        expect.stringContaining('Stored by 2 of 3 Raft logs'),
      )
    })
  else
    test('the member that lacked the log returns the recorded content', () => {
      for (const [index, query] of report.manifest.queries.entries()) {
        const recorded = withoutLastSites({
          ...query,
          result: sortedById(query, query.result),
        })
        expectResult(release.version, recorded, sortedById(query, report.results[index]))
      }
    })
})
