import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { missingContact } from '@holdfast/api/contract/contact'
import { formerKeysText } from '@holdfast/api/contract/former-keys'
import { inEnglish } from '@holdfast/api/contract/node-text'
import type { Pace } from '@holdfast/api/contract/overview'
import { spareVoters } from '@holdfast/api/contract/quorum'
import { replacementFollowUp, replacementPreparations } from '@holdfast/api/contract/replace-node'
import type { Command } from 'commander'
import { exitCodes } from '../errors.ts'
import { age, bytes, type Column, clearScreen, count, note, print, printJson, red, table } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { askAll, decisive, differences } from './answers.ts'
import { isGone } from './common.ts'

interface StatusFlags extends RemoteFlags {
  url?: string
  watch?: boolean
}

/** Nodes tell each other how they are once a second. */
const watchIntervalMs = 1000
/** Letters of a state chain that tell two of them apart at a glance. */
const chainShown = 8
/** A clock that is further off makes times in messages and in the audit log misleading. */
const tolerableSkewMs = 2000

export function clusterStatusCommand(): Command {
  return remoteCommand('status')
    .option('--url <url>', "show only this node's view; default: query all nodes and report differences")
    .description("Show the members, the leader and each member's replication lag.")
    .option('--watch', 'refresh every second until Ctrl-C')
    .addHelpText(
      'after',
      '\nLAG: log entries behind the most up-to-date member. CHAIN: whether the state hash matches that of the responding node.\nCLOCK: offset from the clock of the responding node. Exits with 1 if the cluster cannot accept writes.',
    )
    .action(status)
}

async function status(flags: StatusFlags): Promise<void> {
  const { nodeOrigin } = await import('@holdfast/api/client/urls')
  await using remote = await openRemote(flags, flags.url === undefined ? undefined : nodeOrigin(flags.url))
  if (flags.watch) return await watch(remote, flags)
  const { view, differing } = await look(remote, flags)
  show({ view, differing }, flags)
  if (!view.writable) process.exitCode = exitCodes.refused
}

interface Look {
  view: ClusterView
  /** What other nodes say otherwise, a line each. */
  differing: string[]
}

async function look(remote: Remote, { url }: StatusFlags): Promise<Look> {
  const answers = url === undefined ? await askAll(remote) : []
  // Nobody answered: the one way that looks for others is left, and says why when there are none.
  const view = decisive(answers) ?? (await remote.api.cluster.status.query())
  // The next command finds them when this node is away.
  if (url === undefined && !view.isLoadBalanced)
    remote.access.urls.learn(view.members.flatMap((member) => member.url ?? []))
  return { view, differing: differences(view, answers) }
}

function show({ view, differing }: Look, flags: StatusFlags): void {
  if (flags.json) printJson({ ...view, differing })
  else for (const line of [...statusLines(view), ...differing.map(red)]) print(line)
}

/** Continues while the node restarts, which is when people watch it. */
async function watch(remote: Remote, flags: StatusFlags): Promise<void> {
  const stop = new AbortController()
  process.once('SIGINT', () => stop.abort())
  const clear = process.stdout.isTTY && !flags.json
  for (let first = true; !stop.signal.aborted; first = false) {
    try {
      const seen = await look(remote, flags)
      if (clear) clearScreen()
      else if (!first && !flags.json) print('')
      show(seen, flags)
    } catch (error) {
      if (!isGone(error)) throw error
      note(`holdfast: ${(error as Error).message}`)
    }
    await sleep(watchIntervalMs, undefined, { signal: stop.signal }).catch(() => {})
  }
  process.exitCode = exitCodes.done
}

/** What a person reads: the verdict first, then the members, then what is wrong with whom. */
export function statusLines(view: ClusterView, nowMs = Date.now()): string[] {
  const own = view.members.find((member) => member.self)
  if (view.mode === 'single')
    return [
      `${own?.name ?? view.nodeId} is a single node. A cluster can keep running when a node fails.`,
      'To create a cluster: holdfast cluster create',
      ...table(view.members, columns(view)),
    ]
  const open = view.invitations.filter((each) => each.usedAt === null && each.expiresAt > nowMs).length
  const formerKeys = formerKeysText(view)
  return [
    verdict(view),
    ...table(view.members, columns(view)),
    ...view.members.flatMap((member) => troubles(view, member, nowMs)),
    ...replacementLines(view),
    ...(formerKeys === null ? [] : [red(inEnglish(formerKeys))]),
    ...paceLines(view.pace),
    ...(open > 0 ? [`${count(open, 'open invitation')}: holdfast cluster invitations`] : []),
  ]
}

/** For the first member that is unreachable. Without a quorum, the verdict points to the recovery instead. */
function replacementLines(view: ClusterView): string[] {
  const lost = view.members.find(({ state, refusal }) => state === 'unreachable' && refusal === undefined)
  if (lost === undefined || !view.writable) return []
  const steps = [
    ...replacementPreparations(view, lost).map(inEnglish),
    `Remove the failed node first: holdfast cluster remove ${lost.name}`,
    `Add the new node: holdfast cluster add ADDRESS --node ${lost.name} --setup-code-file -`,
    inEnglish(replacementFollowUp),
  ]
  return [`To replace ${lost.name}:`, ...steps.map((step, index) => `  ${index + 1}. ${step}`)]
}

function verdict(view: ClusterView): string {
  const leader = view.members.find((member) => member.nodeId === view.leader)
  const led = leader ? `led by ${leader.name} in term ${view.term}` : 'without a leader'
  const reached = `${view.reachableVoters} of ${count(view.voters, 'voter')} available, ${view.quorum} needed`
  const missing = view.reachableVoters < view.quorum
  const recover = missing
    ? ' Start the other nodes. If they are permanently lost: holdfast cluster recover --plan'
    : ''
  if (!view.writable)
    return red(`READ-ONLY: ${reached}; ${led}.${view.reason === null ? '' : ` ${view.reason}`}${recover}`)
  const spare = Math.max(0, view.reachableVoters - view.quorum)
  const failure = spare === 0 ? 'the next failure makes it read-only' : `${spare} more may fail`
  const hint =
    spareVoters(view.voters) === 0
      ? ` Add ${view.voters === 1 ? '2 nodes' : '1 node'} so that the cluster survives 1 failure: holdfast cluster invite`
      : ''
  return `Writable: ${reached}, ${failure}; ${led}.${hint}`
}

function columns(view: ClusterView): Column<ClusterMember>[] {
  return [
    { title: 'node', value: (row) => `${row.name}${row.self ? ' *' : ''}` },
    { title: 'role', value: role },
    { title: 'state', value: (row) => row.state },
    { title: 'address', value: (row) => row.address },
    { title: 'index', value: (row) => row.index, right: true },
    { title: 'on disk', value: (row) => row.durableIndex, right: true },
    { title: 'lag', value: (row) => row.lag, right: true },
    { title: 'chain', value: chain },
    { title: 'clock', value: (row) => (row.self ? null : skew(row.clockSkewMs)), right: true },
    { title: 'version', value: (row) => row.version },
    ...(view.mode === 'cluster' ? [{ title: 'etcd', value: etcd }] : []),
  ]
}

function role(row: ClusterMember): string {
  if (row.leader) return 'leader'
  return row.state === 'joining' ? 'learner' : 'follower'
}

function chain(row: ClusterMember): string | null {
  if (row.self) return row.chain.slice(0, chainShown)
  return row.chainAgrees === null ? null : row.chainAgrees ? 'matches' : 'DIFFERS'
}

function skew(ms: number | null): string | null {
  return ms === null ? null : `${ms < 0 ? '-' : '+'}${(Math.abs(ms) / 1000).toFixed(1)} s`
}

function etcd({ etcd }: ClusterMember): string | null {
  if (etcd === null) return null
  if (etcd.version === '') return 'UNHEALTHY'
  const commit = etcd.commitMs === null ? '' : `, ${etcd.commitMs.toFixed(0)} ms`
  return `${etcd.healthy ? 'ok' : 'UNHEALTHY'} ${etcd.version}${commit}, ${bytes(etcd.databaseBytes)}`
}

/** Why messages are slow, or how long they take; what each stage takes stands behind it. */
export function paceLines(pace: Pace | undefined): string[] {
  if (pace === undefined || pace.stages === null) return []
  const ms = (value: number) => `${value.toFixed(value < 10 ? 1 : 0)} ms`
  const { wait, log, apply } = pace.stages
  const parts = `queue ${ms(wait)}, log ${ms(log)}, apply ${ms(apply)}`
  const members = pace.members.map(
    ({ name, answerMs }) => `${name} ${answerMs === null ? '-' : ms(answerMs)}`,
  )
  const verdict =
    pace.slow ?? (pace.ackMs === null ? 'No recent messages.' : `Time to store a message: ${ms(pace.ackMs)}.`)
  return [
    `${pace.slow === null ? verdict : red(verdict)} Write latency: ${parts}; etcd latency: ${members.join(', ')}.`,
  ]
}

/** Problems of one member, a line each. */
function troubles(view: ClusterView, member: ClusterMember, nowMs: number): string[] {
  // Its other symptoms follow from the refusal, and their remedies would not help.
  if (member.refusal !== undefined) return [red(member.refusal)]
  const lines: string[] = []
  const seen = member.lastSeenAt === null ? 'never seen' : `last seen ${age(member.lastSeenAt, nowMs)} ago`
  if (member.state === 'unreachable') lines.push(seen)
  const missing = missingContact(member)
  if (missing !== null) lines.push(missing)
  if (member.state === 'diverged' || member.state === 'restoring')
    lines.push('copying its state from another node; not serving clients until that finishes')
  else if (member.chainAgrees === false)
    lines.push(
      'its state differs from this node’s, and both are serving clients. If no majority can decide, run holdfast audit verify on both, remove the faulty node with holdfast cluster remove, and join it again',
    )
  if (member.etcd?.healthy === false)
    lines.push(`etcd is unhealthy: ${member.etcd.problem ?? 'no reason reported'}`)
  if (Math.abs(member.clockSkewMs ?? 0) > tolerableSkewMs)
    lines.push(`its clock differs from this node's by ${skew(member.clockSkewMs)}; correct the wrong clock`)
  if (member.version !== '' && member.version !== view.commonVersion)
    lines.push(`runs ${member.version} while others run ${view.commonVersion}`)
  return lines.map((line) => red(`${member.name}: ${line}`))
}
