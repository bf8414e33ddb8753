import { expect, test } from 'vitest'
import type { ProbeResult } from './probe.ts'
import { Vacancy } from './vacancy.ts'

test.each<[string, ProbeResult[]]>([
  ['at once if nothing answers', ['none']],
  ['when a holder behind a firewall stops answering ARP', ['arp', 'arp', 'none']],
  ['when a holder stops answering TCP, although its ARP entry remains', ['tcp', 'tcp', 'arp']],
])('the address is vacant %s', async (_, results) => {
  const vacancy = new Vacancy(async () => results.shift() ?? 'tcp')
  vacancy.search('10.0.0.50')
  await expect.poll(() => vacancy.isFound, { timeout: 30_000 }).toBe(true)
  expect(results).toEqual([])
})
