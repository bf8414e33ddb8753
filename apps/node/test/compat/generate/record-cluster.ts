/**
 * `record-cluster.ts VERSION COMMIT PROGRAM` packs the data folders of a release's cluster of 3, of which 2 members are behind.
 * add-release.ts starts it in an isolated network namespace.
 *
 * 1. The member `absent` stops right after it has joined, so its Raft log lacks the whole scenario.
 * 2. The first half of the scenario includes everything with files, which a second node must store.
 * 3. The daemon of the member `frozen` is paused. Its etcd continues, and stores the second half as part of the quorum.
 * 4. The first member, `core`, stops in order, and `frozen` is killed.
 */
import { dirname, join } from 'node:path'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { eventually } from '../../harness.ts'
import type { ClusterManifest, ClusterMember } from '../fixture.ts'
import { FixtureNode, runJson } from '../fixture-node.ts'
import { appliedIndex } from '../replica.ts'
import { addAlarmActions, addSourceRules } from './alarm-actions.ts'
import { addAlarmLifecycle } from './alarm-lifecycle.ts'
import { addAlarms, addEscalations, addPagers } from './alarms.ts'
import { addChat, addMemberships, addThreadsAndLanguages } from './chat.ts'
import { recordQueries } from './content.ts'
import { addDutyCycle, addDutyRoles, addSilences } from './duty.ts'
import { addHeartbeats } from './equipment.ts'
import {
  addConversations,
  addDevices,
  addFiles,
  addPeople,
  addToken,
  initialise,
  lockOut,
} from './facility.ts'
import { addImport } from './identities.ts'
import { ports, type Recording } from './recording.ts'
import { writeFixture } from './write-fixture.ts'

/**
 * etcd ignores the fixture's clock and checks the members' certificates by the machine's date. They are valid from the year 2000
 * until 460 days after their issue, so a recording in the far future does not expire.
 */
const startMs = Date.UTC(2090, 0, 10, 12)
const address = '127.0.0.1'

type Member = Omit<ClusterMember, 'appliedIndex'>

const memberAt = (name: string, httpsPort: number): Member => ({
  name,
  httpsPort,
  env: {
    HOLDFAST_PORT: String(httpsPort),
    HOLDFAST_PEER_PORT: String(httpsPort + 1),
    HOLDFAST_ETCD_PORT: String(httpsPort + 2),
    HOLDFAST_RAFT_PORT: String(httpsPort + 3),
  },
})
const core: Member = { name: 'core', httpsPort: ports.core, env: {} }
const frozen = memberAt('frozen', 18443)
const absent = memberAt('absent', 19443)

const folderOf = ({ paths }: Recording, { name }: Member) => join(dirname(paths.core), name)

const awaitVoters = (recording: Recording, count: number) =>
  eventually(`${count} voters`, async () => {
    const view = await recording.query<ClusterView>('cluster.status').catch(() => null)
    const isCurrent = view?.members.every(({ state, lag }) => state === 'online' && lag === 0)
    return (
      isCurrent && view?.mode === 'cluster' && view.writable && view.leader !== null && view.voters === count
    )
  })

async function addMember(recording: Recording, member: Member, voters: number): Promise<FixtureNode> {
  const context = { ...recording.context, env: { ...recording.context.env, ...member.env } }
  const folder = folderOf(recording, member)
  const { code } = await recording.mutate<{ code: string }>('cluster.invite')
  const flags = ['--data', folder, '--node', member.name, '--address', address]
  await runJson(context, 'cluster', 'join', '--code-file', recording.scratchFile('code', code), ...flags)
  const node = await FixtureNode.start(context, folder, member.httpsPort)
  await awaitVoters(recording, voters)
  return node
}

/** An edge node joins, forwards a sign-in and a message, and disconnects. Its own folder is discarded. */
async function useEdgeNode(recording: Recording): Promise<void> {
  const { context } = recording
  const folder = join(dirname(recording.scratchFile('code', '')), 'edge')
  const { code } = await recording.mutate<{ code: string }>('edges.invite', { name: 'pier' })
  await runJson(context, 'edge', 'join', code, '--data', folder, '--node', 'pier')
  await using edge = await FixtureNode.start(context, folder, ports.edge)
  await recording.login('ben', { node: edge, device: false })
  await recording.run('ben', 'send', 'harbour', 'Sent at an edge node')
  await edge.stop()
}

async function useFirstHalf(recording: Recording): Promise<void> {
  await addPeople(recording)
  await addDevices(recording)
  await addConversations(recording)
  await addFiles(recording)
  await useEdgeNode(recording)
  await addImport(recording)
}

async function useSecondHalf(recording: Recording): Promise<Pick<ClusterManifest, 'accounts'>> {
  await recording.run('anna', 'send', 'harbour', 'Stored by 2 of 3 Raft logs')
  const lockedOut = await lockOut(recording)
  await addToken(recording)
  const steps = [
    addPagers,
    addChat,
    addMemberships,
    addAlarms,
    addEscalations,
    addThreadsAndLanguages,
    addAlarmLifecycle,
    addDutyRoles,
    addSilences,
    addHeartbeats,
    addAlarmActions,
    addDutyCycle,
    addSourceRules,
  ]
  for (const step of steps) await step(recording)
  return { accounts: recording.accounts.filter((account) => !lockedOut.includes(account)) }
}

async function record(recording: Recording): Promise<Omit<ClusterManifest, 'version' | 'commit'>> {
  await initialise(recording)
  await recording.mutate('cluster.create', { address })
  await awaitVoters(recording, 1)
  await using second = await addMember(recording, frozen, 2)
  await using third = await addMember(recording, absent, 3)
  await third.stop()
  await useFirstHalf(recording)
  process.kill(second.pid, 'SIGSTOP')
  const { accounts } = await useSecondHalf(recording)
  // A password reset has ended a session.
  recording.forgetSessions()
  const queries = await recordQueries(recording)
  await recording.stopCore()
  await second[Symbol.asyncDispose]()

  const stopped = (member: Member) => ({ ...member, appliedIndex: appliedIndex(folderOf(recording, member)) })
  return {
    stoppedAt: recording.context.clock.now(),
    members: [stopped(core), stopped(frozen), stopped(absent)],
    accounts,
    queries,
  }
}

await writeFixture({ suffix: '-cluster', startMs }, record)
