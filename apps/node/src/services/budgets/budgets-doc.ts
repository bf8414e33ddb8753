/** Makes docs/reference/budgets.md: `npm run docs` writes it, and a test fails while it is not current. */
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { type Rate, rates, type Share, shares } from '@holdfast/api/contract/budgets'

export const budgetsDocPath = fileURLToPath(
  new URL('../../../../../docs/reference/budgets.md', import.meta.url),
)

const number = (value: number): string => {
  if (value >= 1024 * 1024 && value % (1024 * 1024) === 0) return `${value / 1024 / 1024} M`
  if (value >= 1024 && value % 1024 === 0) return `${value / 1024} K`
  return value.toLocaleString('en-US')
}
const holders: Record<Rate['of'], string> = {
  person: 'person',
  address: 'address',
  device: 'device',
  everybody: 'all together',
}

const rateRow = ([name, { of, burst, perSecond, unit, why }]: [string, Rate]) =>
  `| \`${name}\` | ${holders[of]} | ${number(burst)} | ${number(perSecond)} | ${unit} | ${why} |`
const shareRow = ([name, { of, atOnce, unit, why }]: [string, Share]) =>
  `| \`${name}\` | ${holders[of]} | ${number(atOnce)} | ${unit} | ${why} |`

export function renderBudgetsDoc(): string {
  return `# Budgets

Made from \`packages/api/src/contract/budgets.ts\` by \`npm run docs\`; change it there.

What one person, address or device may use of a node, so that one at full speed neither delays others nor fills the memory or
the disk. Each node of a cluster counts by itself.

- Over a budget a call is refused with \`rate-limited\` (HTTP 429) and \`retryAfterMs\`; nothing was done. On the client protocol
  nothing is refused: the node stops to read that person's connections for a while and says for how long
  ([client-protocol.md](client-protocol.md#flow-control)). The SDK and the browser wait and go on by themselves.
- **Bridges, sensors, imports**: give them an account of the kind \`service\` (\`holdfast person add NAME --service\`). It has
  \`serviceBudget\` times the budget of a person, 20 at first: \`holdfast settings set serviceBudget 50\`. Of the line of an edge node it gets what a person gets.
- An address is an IPv4 address or an IPv6 network of /64. Loopback has none but \`edgeLines\`. \`maxConnectionsPerAddress: 0\` turns the budgets
  of addresses off, for a node behind a proxy on another machine.
- An edge node counts what it hands on to home, and home counts it again; so do the processes of one node.
  See [slow links](../operating/slow-links.md#quotas-per-user).
- \`/metrics\` has \`holdfast_budget_exceeded_total{budget}\`; the log names who it was, once a minute.

## Filled up again all the time

| budget | of each | at once | per second | of what | why |
|---|---|---|---|---|---|
${Object.entries<Rate>(rates).map(rateRow).join('\n')}

## At the same time

| budget | of each | at most | of what | why |
|---|---|---|---|---|
${Object.entries<Share>(shares).map(shareRow).join('\n')}

The bounds of one message, page or request are in [client-protocol.md](client-protocol.md) and [http.md](http.md#limits).
`
}

if (import.meta.main) {
  await writeFile(budgetsDocPath, renderBudgetsDoc())
  console.log(`Wrote ${budgetsDocPath}`)
}
