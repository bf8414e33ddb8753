import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { missingContact } from '@holdfast/api/contract/contact'
import { formerKeysText } from '@holdfast/api/contract/former-keys'
import type { Pace } from '@holdfast/api/contract/overview'
import { spareVoters } from '@holdfast/api/contract/quorum'
import type { Command } from 'commander'
import { age, bytes, type Column, clearScreen, count, note, print, printJson, red, table } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { exitCodes } from '../run.ts'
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
    .option('--url <url>', 'show what this node says; default: ask all, and name differences')
    .description('Show the members, the leader, and how up to date each one is.')
    .option('--watch', 'show it again every second until Ctrl-C')
    .addHelpText(
      'after',
      '\nLAG: entries behind the most advanced member. CHAIN: whether its state equals that of the node that answered.\nCLOCK: its clock minus that of the node that answered. Exit code 1 when the cluster cannot write.',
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
  if (url === undefined) remote.access.urls.learn(view.members.flatMap((member) => member.url ?? []))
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
      `${own?.name ?? view.nodeId} is a single node; a cluster continues when one of its nodes fails.`,
      'Make it the first of a cluster: holdfast cluster create',
      ...table(view.members, columns(view)),
    ]
  const open = view.invitations.filter((each) => each.usedAt === null && each.expiresAt > nowMs).length
  const formerKeys = formerKeysText(view)
  return [
    verdict(view),
    ...table(view.members, columns(view)),
    ...view.members.flatMap((member) => troubles(view, member, nowMs)),
    ...(formerKeys === null ? [] : [red(formerKeys)]),
    ...paceLines(view.pace),
    ...(open > 0 ? [`${count(open, 'invitation')} open: holdfast cluster invitations`] : []),
  ]
}

function verdict(view: ClusterView): string {
  const leader = view.members.find((member) => member.nodeId === view.leader)
  const led = leader ? `led by ${leader.name} in term ${view.term}` : 'without a leader'
  const reached = `${view.reachableVoters} of ${count(view.voters, 'voter')} there, ${view.quorum} needed`
  const missing = view.reachableVoters < view.quorum
  const recover = missing
    ? ' Start the others; if they are lost for good: holdfast cluster recover --plan'
    : ''
  if (!view.writable)
    return red(`READ-ONLY: ${reached}; ${led}.${view.reason === null ? '' : ` ${view.reason}`}${recover}`)
  const spare = Math.max(0, view.reachableVoters - view.quorum)
  const failure = spare === 0 ? 'the next failure makes it read-only' : `${spare} more may fail`
  const hint =
    spareVoters(view.voters) === 0
      ? ` Add ${view.voters === 1 ? 'two nodes' : 'a node'} so that one may fail: holdfast cluster invite`
      : ''
  return `Writing: ${reached}, ${failure}; ${led}.${hint}`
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
  return row.chainAgrees === null ? null : row.chainAgrees ? 'agrees' : 'DIFFERS'
}

function skew(ms: number | null): string | null {
  return ms === null ? null : `${ms < 0 ? '-' : '+'}${(Math.abs(ms) / 1000).toFixed(1)} s`
}

function etcd({ etcd }: ClusterMember): string | null {
  if (etcd === null) return null
  if (etcd.version === '') return 'ILL'
  const commit = etcd.commitMs === null ? '' : `, ${etcd.commitMs.toFixed(0)} ms`
  return `${etcd.healthy ? 'ok' : 'ILL'} ${etcd.version}${commit}, ${bytes(etcd.databaseBytes)}`
}

/** Why messages are slow, or how long they take; what each stage takes stands behind it. */
export function paceLines(pace: Pace | undefined): string[] {
  if (pace === undefined || pace.stages === null) return []
  const ms = (value: number) => `${value.toFixed(value < 10 ? 1 : 0)} ms`
  const { wait, log, apply } = pace.stages
  const parts = `waiting ${ms(wait)}, log ${ms(log)}, applying ${ms(apply)}`
  const members = pace.members.map(
    ({ name, answerMs }) => `${name} ${answerMs === null ? '-' : ms(answerMs)}`,
  )
  const verdict =
    pace.slow ?? (pace.ackMs === null ? 'Nothing was sent lately.' : `Messages take ${ms(pace.ackMs)}.`)
  return [
    `${pace.slow === null ? verdict : red(verdict)} Changes: ${parts}; etcd answers: ${members.join(', ')}.`,
  ]
}

/** Problems of one member, a line each. */
function troubles(view: ClusterView, member: ClusterMember, nowMs: number): string[] {
  const lines: string[] = []
  const seen =
    member.lastSeenAt === null ? 'never heard of' : `last heard ${age(member.lastSeenAt, nowMs)} ago`
  if (member.state === 'unreachable') lines.push(seen)
  const missing = missingContact(member)
  if (missing !== null) lines.push(missing)
  if (member.state === 'diverged' || member.state === 'restoring')
    lines.push('it copies its state from another node, and serves nobody until then')
  else if (member.chainAgrees === false)
    lines.push(
      'its state differs from this node’s, and both serve: where no majority decides, run holdfast audit verify on both, then holdfast cluster remove the wrong one and let it join again',
    )
  if (member.etcd?.healthy === false)
    lines.push(`its etcd is not healthy: ${member.etcd.problem ?? 'it does not say why'}`)
  if (Math.abs(member.clockSkewMs ?? 0) > tolerableSkewMs)
    lines.push(`its clock is ${skew(member.clockSkewMs)} off this node's; set the wrong one`)
  if (member.version !== '' && member.version !== view.commonVersion)
    lines.push(`runs ${member.version} while others run ${view.commonVersion}`)
  return lines.map((line) => red(`${member.name}: ${line}`))
}
