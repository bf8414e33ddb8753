/** `nft --check` asks the kernel, which needs root. */
import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { nftablesOf, passagesOf, type Reached } from './passages.ts'

const node = (kind: Reached['kind'], name: string, address: string): Reached => ({
  ...{ id: name, name, kind, address, ports: { https: 7443, peer: 7444, raft: 7446 } },
  ...{ addresses: [], hosts: new Map() },
})

test('nftables takes the rules, whatever the names', () => {
  const rules = nftablesOf(
    passagesOf([
      node('member', '𞤢'.repeat(64), '10.0.0.1'),
      node('member', 'n2', 'fd00::2'),
      node('edge', 'pier', '10.2.0.5'),
    ]),
  )
  const input = `table inet t {\nchain forward {\ntype filter hook forward priority 0; policy drop;\n${rules.join('\n')}\n}\n}\n`
  const { status, stderr } = spawnSync('nft', ['-c', '-f', '-'], { input, encoding: 'utf8' })
  expect(status, stderr).toBe(0)
})
