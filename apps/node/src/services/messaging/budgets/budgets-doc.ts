/** Makes docs/reference/budgets.md: `npm run docs` writes it, and a test fails while it is not current. */
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { type Rate, rates, type Share, shares } from '@holdfast/api/contract/budgets'

export const budgetsDocPath = fileURLToPath(
  new URL('../../../../../../docs/reference/budgets.md', import.meta.url),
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
  everybody: 'all clients',
}

const rateRow = ([name, { of, burst, perSecond, unit, why }]: [string, Rate]) =>
  `| \`${name}\` | ${holders[of]} | ${number(burst)} | ${number(perSecond)} | ${unit} | ${why} |`
const shareRow = ([name, { of, atOnce, unit, why }]: [string, Share]) =>
  `| \`${name}\` | ${holders[of]} | ${number(atOnce)} | ${unit} | ${why} |`

export function renderBudgetsDoc(): string {
  return `# Rate limits and quotas

Generated from \`packages/api/src/contract/budgets.ts\` by \`npm run docs\`. Edit that file, not this page.

These limits (budgets) stop one person, address or device from delaying other users or exhausting a node's memory or disk.
Each node of a cluster counts separately.

- A call over a limit is rejected with \`rate-limited\` (HTTP 429) and \`retryAfterMs\`, and has no effect. The client protocol
  throttles instead: the node pauses reading from that person's connections and tells the client for how long
  ([client-protocol.md](client-protocol.md#flow-control)). The SDK and the browser wait and resume automatically.
- **Bridges, sensors, imports**: use a service account (\`holdfast person add NAME --service\`). Its limits are \`serviceBudget\`
  times those of a person (default 20): \`holdfast settings set serviceBudget 50\`. On an edge node's link it has the same quota as a person.
- An address is an IPv4 address or an IPv6 /64 network. Loopback is exempt from all per-address limits except \`edgeLines\`.
  \`maxConnectionsPerAddress: 0\` disables the per-address limits, for a node behind a proxy on another machine.
- An edge node counts the requests that it forwards, and the core counts them again. The same applies to the processes of one node.
  See [slow links](../operating/slow-links.md#quotas-per-user).
- \`/metrics\` exposes \`holdfast_budget_exceeded_total{budget}\`. The log names the client that exceeded a limit, once a minute.

## Rate limits

| Budget | Scope | Burst | Per second | Unit | Reason |
|---|---|---|---|---|---|
${Object.entries<Rate>(rates).map(rateRow).join('\n')}

## Concurrency limits

| Budget | Scope | Maximum | Unit | Reason |
|---|---|---|---|---|
${Object.entries<Share>(shares).map(shareRow).join('\n')}

For the size limits of a message, page or request, see [client-protocol.md](client-protocol.md) and [http.md](http.md#limits).
`
}

if (import.meta.main) {
  await writeFile(budgetsDocPath, renderBudgetsDoc())
  console.log(`Wrote ${budgetsDocPath}`)
}
