import { setTimeout as sleep } from 'node:timers/promises'
import type { Api } from '@holdfast/api/client/api'
import { parseSharedAddress, type SharedAddressView } from '@holdfast/api/contract/shared-address'
import { Command, InvalidArgumentError } from 'commander'
import { CommandError } from '../errors.ts'
import { note, print, printJson, table } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { isGone } from './common.ts'

const waitMs = 45_000
const pollMs = 250

export function sharedAddressCommand(): Command {
  return new Command('shared-address')
    .description('Manage the IPv4 address that moves to a node that can write.')
    .addCommand(
      remoteCommand('show').description('Show the shared address and the node that holds it.').action(show),
      { isDefault: true },
    )
    .addCommand(
      remoteCommand('set')
        .description('Set or change the shared address, and wait until a node holds it.')
        .argument('<address/prefix>', "unused address in the nodes' subnet, such as 10.0.0.50/24", address)
        .action(set),
    )
    .addCommand(
      remoteCommand('test')
        .description('Hand the address over to another node, and show the pause. Its clients reconnect.')
        .action(test),
    )
    .addCommand(
      remoteCommand('clear')
        .description('Remove the shared address. Clients and equipment that use it can no longer connect.')
        .action(clear),
    )
}

function address(text: string): string {
  if (parseSharedAddress(text) !== null) return text
  throw new InvalidArgumentError(
    'Enter an IPv4 address with a prefix length of 8 to 30, such as 10.0.0.50/24.',
  )
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printView(await remote.api.sharedAddress.get.query(), flags)
}

async function set(address: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  note('Checking that the address is unused…')
  await remote.api.sharedAddress.set.mutate({ address })
  const isStarting = ({ problem }: SharedAddressView['nodes'][number]) => problem?.startsWith('keepalived')
  const view = await poll(remote.api, (each) => each.holders.length === 1 && !each.nodes.some(isStarting))
  printView(view, flags)
  if (view.holders.length !== 1) throw new CommandError('The address is saved, but is not working yet.')
  if (!flags.json)
    print('Update your DNS records (holdfast discovery dns), and point equipment and pagers at it.')
}

async function test(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, from } = await remote.api.sharedAddress.test.mutate()
  const resultIn = ({ tests }: SharedAddressView) => tests.find((each) => each.id === id)
  const view = await poll(remote.api, (each) => resultIn(each) !== undefined && each.holders.length === 1)
  const pauseMs = resultIn(view)?.pauseMs ?? null
  if (pauseMs === null)
    throw new CommandError(
      `${from} could not reach the shared address at another node. Check that the network allows the address to move, and that firewalls allow HTTPS from the nodes to it.`,
    )
  const [to = null] = view.holders
  if (flags.json) printJson({ from, to, pauseMs })
  else print(`The address moved from ${from} to ${to}, and accepted connections again after ${pauseMs} ms.`)
}

async function clear(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.sharedAddress.clear.mutate()
  if (flags.json) printJson({ address: null })
  else print('The cluster has no shared address now. Update your DNS records: holdfast discovery dns')
}

/** @returns the view that meets the condition, or the last one */
async function poll(api: Api, isDone: (view: SharedAddressView) => boolean): Promise<SharedAddressView> {
  const deadline = AbortSignal.timeout(waitMs)
  for (;;) {
    await sleep(pollMs)
    try {
      const view = await api.sharedAddress.get.query()
      if (isDone(view) || deadline.aborted) return view
    } catch (error) {
      if (!isGone(error) || deadline.aborted) throw error
    }
  }
}

function printView(view: SharedAddressView, { json }: RemoteFlags): void {
  if (json) return void printJson(view)
  if (view.address === null)
    return void print(
      'The cluster has no shared address. Set one: holdfast cluster shared-address set ADDRESS/PREFIX',
    )
  print(
    `Shared address ${view.address}${view.url === null ? '' : ` (${view.url})`}, held by ${view.holders.join(' and ') || 'no node'}.`,
  )
  const rows = table(view.nodes, [
    { title: 'node', value: (node) => node.name },
    { title: 'state', value: (node) => node.state },
    { title: 'problem', value: (node) => node.problem ?? '' },
  ])
  for (const line of [...(view.nodes.length > 0 ? rows : []), ...view.problems]) print(line)
}
