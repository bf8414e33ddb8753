import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Action, allowed, policy, type Role, roleTitles } from './policy.ts'
import { graveResult } from './results.ts'

const page = readFileSync(join(import.meta.dirname, '../../../../docs/concepts/roles.md'), 'utf8')

test('the page about roles says which grave results each role can reach, as the policy has it', () => {
  const columns: Role[] = ['owner', 'security', 'operator', 'helpdesk', 'installer', 'auditor', 'member']
  const rows = [...page.matchAll(/^\| `([a-z]+)`: .*?\| (.*)\|$/gm)].map(([, result = '', cells = '']) => {
    const documented = cells.split('|').map((cell) => cell.trim() === 'yes')
    return [result, columns.filter((_, i) => documented[i])]
  })
  const actions = (Object.keys(policy) as Action[]).filter((action) => graveResult(action) !== null)
  const real = Object.groupBy(actions, (action) => graveResult(action) ?? '')
  const expected = Object.entries(real).map(([result, all = []]) => [
    result,
    columns.filter((role) => all.some((action) => allowed(action, role))),
  ])
  expect(Object.fromEntries(rows)).toEqual(Object.fromEntries(expected))
  expect(page).toContain(`| | ${columns.map((role) => roleTitles[role].toLowerCase()).join(' | ')} |`)
})
