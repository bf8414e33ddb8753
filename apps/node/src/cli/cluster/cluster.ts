import {
  addressSchema,
  type CarriedOut,
  type ClusterMember,
  type ClusterView,
  clusterAdd,
} from '@holdfast/api/contract/cluster'
import { removalOf } from '@holdfast/api/contract/quorum'
import { Command, InvalidArgumentError } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask, readPassword } from '../secrets.ts'
import { carriedOut, findMember, type NodeFlags, nodeCommand, openNode, waitFor } from './common.ts'
import { invitationsCommand, inviteCommand, revokeInvitationCommand } from './invitations.ts'
import { joinCommand } from './join.ts'
import { recoverCommand } from './recover.ts'
import { sharedAddressCommand } from './shared-address.ts'
import { clusterStatusCommand } from './status.ts'

/** A node restarts within seconds; a slow disk with a large database takes longer. */
const restartTimeoutMs = 120_000
/** A new member restores the whole database: about 2 s for 100 MB. */
const joinTimeoutMs = 15 * 60_000

export function clusterCommand(): Command {
  return new Command('cluster')
    .addCommand(clusterStatusCommand())
    .addCommand(
      provenCommand(nodeCommand('create'))
        .description(
          'Create a cluster with this single node as its first member. The node restarts within seconds.',
        )
        .option(
          '--address <address>',
          'address at which other nodes reach this node; default: its host or its first LAN address',
          address,
        )
        .action(create),
    )
    .addCommand(inviteCommand())
    .addCommand(invitationsCommand())
    .addCommand(revokeInvitationCommand())
    .addCommand(joinCommand())
    .addCommand(
      provenCommand(remoteCommand('add'))
        .description('Add a node that is not set up yet, using the set-up code on its screen.')
        .argument('<address[:port]>', 'address of the new node, as shown by holdfast discover')
        .requiredOption('--node <name>', 'name of the new node')
        .requiredOption(
          '--setup-code-file <file>',
          "file with the new node's set-up code; - reads standard input",
        )
        .option('--no-wait', 'do not wait for the node to become a voter')
        .action(add),
    )
    .addCommand(
      provenCommand(remoteCommand('remove'))
        .description('Permanently remove a member. Its data can no longer be used.')
        .argument('<node>', 'member name or id')
        .option('--url <url>', 'node to send the request to; default: any known node')
        .option('--stolen', 'the node may be stolen: rotate the keys without waiting for unreachable nodes')
        .option('--yes', 'do not ask for confirmation')
        .action(remove),
    )
    .addCommand(
      provenCommand(remoteCommand('renew-keys'))
        .description(
          'Rotate the keys between nodes now, without waiting for unreachable nodes. With 1 or 2 voters, writes pause for a few seconds.',
        )
        .option('--url <url>', 'node to send the request to; default: any known node')
        .action(renewKeys),
    )
    .addCommand(
      provenCommand(nodeCommand('leave'))
        .description('Permanently remove the node specified by --url from its cluster.')
        .option('--yes', 'do not ask for confirmation')
        .action(leave),
    )
    .addCommand(
      nodeCommand('address')
        .description('Change the address at which other nodes reach the node specified by --url.')
        .argument('<address>', 'host name or IP address', address)
        .action(setAddress),
    )
    .addCommand(sharedAddressCommand())
    .addCommand(recoverCommand())
}

function address(text: string): string {
  if (addressSchema.safeParse(text).success) return text
  throw new InvalidArgumentError('Enter a host name or an IP address, without a port.')
}

/** `host`, `host:port`, `[v6]:port` or a bare IPv6 address. @throws UsageError */
export function addressAndPort(text: string): { address: string; port: number } {
  const bracketed = /^\[([^\]]+)\](?::(\d{1,5}))?$/.exec(text)
  const plain = /^([^:]+)(?::(\d{1,5}))?$/.exec(text)
  const [, host = text, port] = bracketed ?? plain ?? []
  const parsed = clusterAdd
    .pick({ address: true, port: true })
    .safeParse({ address: host, ...(port === undefined ? {} : { port: Number(port) }) })
  if (parsed.success) return parsed.data
  throw new UsageError(
    `"${text}" is not a valid address. Use HOST, HOST:PORT or [IPv6]:PORT, such as 10.0.0.2:7443.`,
  )
}

async function create(flags: NodeFlags & { address?: string }): Promise<void> {
  await using remote = await openNode(flags)
  const { api } = remote
  const made = await api.cluster.create.mutate(flags.address === undefined ? {} : { address: flags.address })
  const view = await waitFor(api, {
    until: (each) => each.mode === 'cluster' && each.writable && each.voters > 0,
    progress: () => 'The node is restarting…',
    timeoutMs: restartTimeoutMs,
    late: `The cluster was created, but the node has not answered as a member within ${restartTimeoutMs / 1000} s. Its restart ends any port forwarding: connect again, and run holdfast cluster status.`,
  })
  if (flags.json) return printJson(view)
  print(`${nameOf(view, view.nodeId)} is the first member of a cluster, at ${made.address}.`)
  print('Add 2 more nodes so that the cluster survives 1 failure: holdfast cluster invite')
}

async function add(
  target: string,
  flags: RemoteFlags & { node: string; setupCodeFile: string; wait: boolean },
): Promise<void> {
  const place = addressAndPort(target)
  const setupCode = await readPassword({
    file: flags.setupCodeFile,
    flag: '--setup-code-file',
    prompt: "Set-up code on the new node's screen: ",
    what: 'code',
  })
  await using remote = await openRemote(flags)
  const { api } = remote
  const before = await api.cluster.status.query()
  const done = await api.cluster.add.mutate({ ...place, setupCode: setupCode.trim(), nodeName: flags.node })
  const by = carriedOut(done.by, before)
  if (!flags.wait) {
    if (flags.json) printJson(done)
    else print(`${done.nodeName} was added and is joining now (${by}).`)
    return
  }
  const find = (view: ClusterView) => view.members.find((member) => member.name === done.nodeName)
  const view = await waitFor(api, {
    until: (each) => find(each)?.state === 'online',
    progress: (each) => (each === null ? null : stepOf(find(each), done.nodeName)),
    timeoutMs: joinTimeoutMs,
    late: `${done.nodeName} was added but is not a voter after ${joinTimeoutMs / 60_000} minutes. See its log, and run: holdfast cluster status`,
  })
  if (flags.json) printJson(find(view))
  else print(`${done.nodeName} is now a member (${by}).`)
}

function stepOf(member: ClusterMember | undefined, name: string): string {
  const steps = {
    joining: 'has joined but is not a voter yet…',
    restoring: 'is copying the facility’s data from another node…',
    diverged: 'has diverged from the other nodes and is being restored…',
    'read-only': 'is responding but not participating in Raft yet…',
    unreachable: 'is not responding yet…',
    online: 'is online.',
  } as const
  return `${name} ${member === undefined ? 'is getting its certificate…' : steps[member.state]}`
}

interface RemoveFlags extends NodeFlags {
  yes?: boolean
  stolen?: boolean
}

async function openAny(flags: NodeFlags): Promise<Remote> {
  const { nodeOrigin } = await import('@holdfast/api/client/urls')
  return openRemote(flags, flags.url === undefined ? undefined : nodeOrigin(flags.url))
}

async function renewKeys(flags: NodeFlags): Promise<void> {
  await using remote = await openAny(flags)
  const view = await remote.api.cluster.status.query()
  const by = await remote.api.cluster.renewKeys.mutate()
  if (flags.json) printJson(by)
  else
    print(`The keys between nodes are being rotated (${carriedOut(by, view)}). See: holdfast cluster status`)
}

async function remove(reference: string, flags: RemoveFlags): Promise<void> {
  await using remote = await openAny(flags)
  const view = await remote.api.cluster.status.query()
  await takeOut(remote, view, findMember(view, reference), flags)
}

async function leave(flags: NodeFlags & { yes?: boolean }): Promise<void> {
  await using remote = await openNode(flags)
  const view = await remote.api.cluster.status.query()
  await takeOut(remote, view, findMember(view, view.nodeId), flags)
}

async function takeOut(
  remote: Remote,
  view: ClusterView,
  member: ClusterMember,
  flags: RemoveFlags,
): Promise<void> {
  if (!flags.yes) {
    if (!process.stdin.isTTY)
      throw new CommandError(
        `Once removed, ${member.name} would have to join again. Use --yes to remove it without confirmation.`,
      )
    note(consequences(view, member))
    if ((await ask(`Remove it? Type the name ${member.name}: `)).trim() !== member.name)
      throw new CommandError('The name does not match. Nothing was changed.')
  }
  const by = await remote.api.cluster.remove.mutate({
    nodeId: member.nodeId,
    stolen: flags.stolen === true,
  })
  if (flags.json) printJson({ nodeId: member.nodeId, by })
  else {
    print(`${member.name} is no longer a member (${carriedOut(by, view)}).`)
    if (member.state === 'unreachable')
      print(`To add its replacement: holdfast cluster add ADDRESS --node ${member.name} --setup-code-file -`)
  }
}

function consequences(view: ClusterView, member: ClusterMember): string {
  const { before, after, risk } = removalOf(view, member)
  const warning = {
    stops: ' Too few nodes would remain: the cluster would become read-only.',
    fragile: ' After that, one more failure would make the cluster read-only.',
    fine: '',
  }[risk]
  return `${member.name} will be removed permanently, and its data can no longer be used. Voters: ${before.voters} now, ${after.voters} afterwards (${after.quorum} needed for a quorum, ${after.reachable} available).${warning}`
}

async function setAddress(value: string, flags: NodeFlags): Promise<void> {
  await using remote = await openNode(flags)
  const view = await remote.api.cluster.status.query()
  const by: CarriedOut = await remote.api.cluster.setAddress.mutate({ address: value })
  if (flags.json) printJson(by)
  else print(`${nameOf(view, view.nodeId)} now has the address ${value} (${carriedOut(by, view)}).`)
}

function nameOf(view: ClusterView, nodeId: string): string {
  return view.members.find((member) => member.nodeId === nodeId)?.name ?? nodeId
}
