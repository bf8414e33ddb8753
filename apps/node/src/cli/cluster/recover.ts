import { resolve } from 'node:path'
import type { ClusterRecover, RecoveryPlan } from '@holdfast/api/contract/cluster'
import type { Command } from 'commander'
import { callAsRoot, portOption } from '../as-root.ts'
import { CommandError } from '../errors.ts'
import { age, count, note, print, printJson, red, table } from '../output.ts'
import { provenCommand } from '../remote.ts'
import { ask } from '../secrets.ts'
import { type NodeFlags, nodeCommand, openNode } from './common.ts'

interface RecoverFlags extends NodeFlags {
  plan?: boolean
  confirm?: string
  data?: string
  port: string
}

/** Who carries it out: a person who is signed in, or root on the node's machine. */
interface Way extends AsyncDisposable {
  plan(): Promise<RecoveryPlan>
  recover(decided: ClusterRecover): Promise<{ index: number }>
}

export function recoverCommand(): Command {
  return provenCommand(nodeCommand('recover'))
    .description('Recover from a permanent loss of quorum by making one node the only member.')
    .option('--plan', 'only show what would be lost')
    .option('--confirm <facility>', "the facility's name, to skip the confirmation prompt")
    .option('--data <dir>', "the node's data folder, to run as root on its machine without signing in")
    .addOption(portOption('with --data: HTTPS port of the node'))
    .addHelpText(
      'after',
      "\nUse this only if the other nodes are permanently lost. If you can restart one of them, do that instead: no data is lost.\nFirst run --plan on every remaining node, then recover the node with the highest index.\n\nSigning in is not possible without a quorum. If you have no session, run the command with --data on the node's machine.",
    )
    .action(recover)
}

async function recover(flags: RecoverFlags): Promise<void> {
  await using way = await (flags.data === undefined ? asPerson(flags) : asRoot(resolve(flags.data), flags))
  const plan = await way.plan()
  if (flags.plan) {
    if (flags.json) printJson(plan)
    else for (const line of planLines(plan)) print(line)
    return
  }
  if (!plan.possible) throw new CommandError(plan.reason)
  const { facility } = plan
  for (const line of planLines(plan)) note(line)
  const confirm = (flags.confirm ?? (await asked(facility))).trim()
  if (confirm !== facility)
    throw new CommandError(`"${confirm}" is not the name of the facility. Nothing was changed.`)
  const { index } = await way.recover({ confirm, index: plan.index })
  if (flags.json) printJson({ index })
  else
    print(
      `The node is restarting as the only member, at log index ${index}. Then add nodes: holdfast cluster invite`,
    )
}

async function asPerson(flags: RecoverFlags): Promise<Way> {
  const remote = await openNode(flags)
  const { cluster } = remote.api
  return {
    plan: () => cluster.recoveryPlan.query(),
    recover: (decided) => cluster.recover.mutate(decided),
    [Symbol.asyncDispose]: () => remote[Symbol.asyncDispose](),
  }
}

async function asRoot(dataDir: string, { port }: RecoverFlags): Promise<Way> {
  const ask = (decided?: ClusterRecover) =>
    callAsRoot<RecoveryPlan>({ dataDir, port }, 'cluster.recoverAsRoot', { decided })
  return {
    plan: () => ask(),
    recover: ask,
    [Symbol.asyncDispose]: async () => {},
  }
}

async function asked(facility: string): Promise<string> {
  if (!process.stdin.isTTY)
    throw new CommandError(
      'Data lost in a recovery cannot be restored. Use --confirm FACILITY to proceed without the prompt.',
    )
  return ask(`Continue without the other nodes? Type the facility name ${facility}: `)
}

/** The survivors side by side, then what is lost. */
export function planLines(plan: RecoveryPlan, nowMs = Date.now()): string[] {
  return [
    plan.possible ? plan.reason : red(`Cannot recover: ${plan.reason}`),
    ...table(plan.survivors, [
      { title: 'node', value: (row) => `${row.name}${row.self ? ' *' : ''}` },
      { title: 'reachable', value: (row) => (row.reachable ? 'yes' : 'no') },
      { title: 'last index', value: (row) => row.index, right: true },
      { title: 'last write', value: (row) => age(row.newestAt, nowMs), right: true },
      {
        title: 'last seen',
        value: (row) => (row.self ? null : age(row.lastSeenAt, nowMs)),
        right: true,
      },
    ]),
    ...plan.survivors.flatMap((row) =>
      row.loss === null ? [] : [red(`${row.name} does not vote, because ${row.loss}.`)],
    ),
    ...(plan.knownLoss === 0
      ? []
      : [red(`${count(plan.knownLoss, 'entry', 'entries')} stored on other nodes would be LOST.`)]),
    plan.warning,
  ]
}
