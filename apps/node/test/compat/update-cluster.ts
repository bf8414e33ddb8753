/**
 * `update-cluster.ts VERSION SCENARIO REPORT_FILE` starts a release's stopped cluster with this version, and reports the state of each
 * member. old-cluster.integration.test.ts runs it in a network namespace, because the members' ports are part of their data.
 */

import { copyFileSync, existsSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { supports } from '../../src/state/feature-gates.ts'
import { eventually } from '../harness.ts'
import { type ClusterManifest, type ClusterMember, unpackFixture } from './fixture.ts'
import { FixtureClock } from './fixture-clock.ts'
import { FixtureNode } from './fixture-node.ts'
import { updateTakesMs } from './opened-fixture.ts'
import { appliedIndex, hasDueRepair, type Replica, readReplica } from './replica.ts'
import { switchOffDefaultDelivery } from './without-default-delivery.ts'

/** `unapplied`: no member has applied the second half of the log, as after a power cut. */
export type Scenario = 'as-recorded' | 'unapplied'

export interface MemberReport {
  name: string
  /** False if a snapshot has replaced its cluster.db. */
  hasOwnDatabase: boolean
  /** At the same index as the other members. */
  replica: Replica
}

export interface ClusterReport {
  manifest: ClusterManifest
  members: MemberReport[]
  /** How far the 2 members that were behind had come when the third started. */
  indexesWithoutThird: number[]
  /** The results of the manifest's queries at the member that lacked the whole log. */
  results: unknown[]
  /** The chain and the state of each member, as that member sees them after a new message. */
  view: ClusterView
  auditVerdict: unknown
}

async function update(version: string, scenario: Scenario): Promise<ClusterReport> {
  using fixture = await unpackFixture<ClusterManifest>(`${version}-cluster`)
  await using running = new AsyncDisposableStack()
  const { manifest, folder, paths } = fixture
  const [complete, frozen, absent] = manifest.members
  const clock = new FixtureClock(manifest.stoppedAt + updateTakesMs)
  const folderOf = ({ name }: ClusterMember) => join(folder, name)
  if (scenario === 'unapplied')
    for (const name of ['cluster.db', 'cluster.db-wal', 'cluster.db-shm', 'search.db', 'audit']) {
      rmSync(join(folderOf(complete), name), { recursive: true, force: true })
      if (name.startsWith('cluster.db') && existsSync(join(folderOf(frozen), name)))
        copyFileSync(join(folderOf(frozen), name), join(folderOf(complete), name))
    }
  for (const member of manifest.members) switchOffDefaultDelivery(folderOf(member))
  const inodeOf = (member: ClusterMember) => statSync(join(folderOf(member), 'cluster.db')).ino
  const inodes = manifest.members.map(inodeOf)
  const start = async (member: ClusterMember) => {
    const context = { clock, config: paths.config, env: member.env }
    const node = running.use(await FixtureNode.start(context, folderOf(member), member.httpsPort))
    running.defer(() => console.error(`log of ${member.name}:\n${node.log.slice(-4000)}`))
    return node
  }

  // The members that are behind form a quorum, and the Raft log of `frozen` has all entries.
  const behind = await Promise.all([start(frozen), start(absent)])
  const [, node] = behind
  const indexes = () => [frozen, absent].map((member) => appliedIndex(folderOf(member)))
  if (supports(version, 'currentRules'))
    await eventually('the replay of the log', async () => Math.min(...indexes()) >= complete.appliedIndex)
  else
    await eventually('the wait for the third member', async () =>
      behind.every(({ log }) => log.includes('has started with the new version')),
    )
  const indexesWithoutThird = indexes()
  await start(complete)

  const tokens = new Map<string, string>()
  const tokenOf = async (name: string) => {
    const account = manifest.accounts.find((each) => each.name === name)
    if (account === undefined) throw new Error(`The fixture has no account ${name}.`)
    const token = tokens.get(name) ?? (await node.signIn(account)).token
    tokens.set(name, token)
    return token
  }
  const owner = await eventually('a sign-in', () => tokenOf('olga').catch(() => null))
  const settled = () =>
    eventually('3 updated members at the same index', async () => {
      // A member restarts to install a copy.
      const view = await node.query<ClusterView>(owner, 'cluster.status').catch(() => null)
      if (view === null) return false
      const isUpdated = view.commonVersion !== version
      return isUpdated && view.members.every(({ state, lag }) => state === 'online' && lag === 0) && view
    })
  await eventually('the repairs', async () => !hasDueRepair(folderOf(absent)))
  await settled()
  await eventually(
    'the search index',
    async () => (await node.query<{ lag: number }>(owner, 'messages.search', { text: 'pilot' })).lag === 0,
  )
  const results: unknown[] = []
  for (const { as, procedure, input } of scenario === 'unapplied' ? [] : manifest.queries)
    results.push(await node.query(await tokenOf(as), procedure, input))

  await node.mutate(owner, 'messages.post', { channel: 'harbour', text: 'After the update' })
  const auditVerdict = await node.mutate(owner, 'audit.verify')
  const view = await settled()
  const members = await eventually('3 replicas at the same index', async () => {
    const reports = manifest.members.map((member, index) => ({
      name: member.name,
      hasOwnDatabase: inodeOf(member) === inodes[index],
      replica: readReplica(folderOf(member)),
    }))
    return new Set(reports.map(({ replica }) => replica.index)).size === 1 && reports
  })
  return { manifest, members, indexesWithoutThird, results, view, auditVerdict }
}

const [version = '', scenario, reportFile = ''] = process.argv.slice(2)
writeFileSync(reportFile, JSON.stringify(await update(version, scenario as Scenario)))
