import {
  faultsOf,
  type PathView,
  ports,
  type TopologyNode,
  type TopologyView,
} from '@holdfast/api/contract/topology'
import type { Command } from 'commander'
import { bold, print, printJson, table } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

export const pathsCommand = (): Command =>
  remoteCommand('paths')
    .description('Test the network paths between nodes, and show the firewall rules that they need.')
    .addHelpText(
      'after',
      '\nTests connectivity from every node. The printed rules assume a default-deny firewall.',
    )
    .action(paths)

async function paths(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const view = await remote.api.topology.test.mutate()
  if (flags.json) return printJson(view)
  const names = new Map(view.nodes.map(({ id, name }) => [id, name]))
  if (view.paths.length === 0) {
    print(
      'The facility has only 1 node, so there are no network paths to test. To add an edge node: holdfast edge invite NAME',
    )
    return
  }
  for (const line of matrix(view)) print(line)
  for (const { from, to, ports: closed, problem } of faultsOf(view.paths))
    print(
      `\n${from.map((id) => names.get(id)).join(', ')} to ${names.get(to)}, port ${closed.join(', ')}:\n  ${problem}`,
    )
  if (view.passages.length === 0) return
  if (view.paths.some(({ port }) => port === 'raft'))
    print(
      '\nA shared address also needs VRRP (IP protocol 112) between the core nodes, and HTTPS from them to that address.',
    )
  print('\nRequired firewall rules (TCP):\n')
  for (const line of table(view.passages, [
    { title: 'from', value: ({ from }) => destinationsText(from) },
    { title: 'to', value: ({ to }) => destinationsText(to) },
    { title: 'ports', value: (row) => row.ports.join(', ') },
  ]))
    print(line)
  if (view.nftables.length === 0) return
  print(`\nThe same rules for the nftables ${bold('forward')} chain:\n`)
  for (const rule of view.nftables) print(rule)
}

const destinationsText = (destinations: TopologyView['passages'][number]['to']): string =>
  destinations.map(({ name, address }) => `${name} (${address})`).join(', ')

/** From whom in lines, to whom in columns. */
function matrix({ nodes, paths: all }: TopologyView): string[] {
  const rows = nodes.filter(({ id }) => all.some(({ from }) => from === id))
  const targets = nodes.filter(({ id }) => all.some(({ to }) => to === id))
  return table(rows, [
    { title: 'from', value: ({ name }: TopologyNode) => name },
    ...targets.map((to) => ({
      title: `to ${to.name}`,
      value: (from: TopologyNode) => cell(all.filter((path) => path.from === from.id && path.to === to.id)),
    })),
  ])
}

/** `ok`, or the ports that are closed or not known. */
function cell(ways: readonly PathView[]): string {
  if (ways.length === 0) return ''
  const list = (state: PathView['state'], word: string) => {
    const found = ways
      .filter((way) => way.state === state)
      .map(({ port, number }) => number || ports[port].number)
    return found.length === 0 ? [] : [`${found.join(' ')} ${word}`]
  }
  return [...list('closed', 'closed'), ...list('unknown', 'unknown')].join(', ') || 'ok'
}
