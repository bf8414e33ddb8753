/** Makes docs/reference/ports.md: `npm run docs` writes it, and a test fails while it is not current. */
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { type NodeKind, needs, ports } from '@holdfast/api/contract/topology'

export const portsDocPath = fileURLToPath(new URL('../../../../../docs/reference/ports.md', import.meta.url))

const kinds: Record<NodeKind | 'client', string> = {
  client: 'clients',
  member: 'core node',
  edge: '[edge node](../operating/edge.md)',
  relay: '[relay](../operating/edge.md#relay)',
}

const row = ({ from, to, port, why }: (typeof needs)[number]) => {
  const { number, setting, what } = ports[port]
  return `| ${kinds[from]} | ${kinds[to]} | ${number}/tcp | ${what}: ${why} | [\`${setting}\`](settings.md#${setting.toLowerCase()}) |`
}

export function renderPortsDoc(): string {
  return `# Ports between nodes

Generated from \`packages/api/src/contract/topology.ts\` by \`npm run docs\`. Edit that file, not this page.

| From | To | Port | Purpose | Setting |
|---|---|---|---|---|
${needs.map(row).join('\n')}

Allow only nodes to reach the peer link and Raft ports. \`holdfast edge paths\` tests every network path and prints
firewall rules with this facility's addresses.

[Discovery](discovery.md) uses 5353/udp and 7447/udp within each network and needs no firewall rules between networks. Each node's etcd
listens on 7445/tcp on loopback only.
`
}

if (import.meta.main) {
  await writeFile(portsDocPath, renderPortsDoc())
  console.log(`Wrote ${portsDocPath}`)
}
