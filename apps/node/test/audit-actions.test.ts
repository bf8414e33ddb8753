import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { repoRoot, sourceFiles } from './source-files.ts'

/** Where events are written: the handlers, and what notes refusals and failed logins. */
const writers = /^apps\/node\/src\/(state\/apply\/[a-z]+|services\/audit\/security-events)\.ts$/
/**
 * An event's name, wherever it stands: after `action:`, in a condition, in a table. Names of commands stand before a colon
 * or, like permissions, as an argument.
 */
const eventName =
  /(?<!\(|Setting\(\s*applying,\s*|Setting<|changed\('setting', |Handlers\[)'([a-z]+\.[a-z-]+)'(?!:)/g

it('every event of the audit log has its words on the Audit page and its row in the documentation', () => {
  const written = new Set(
    sourceFiles()
      .filter(({ path }) => writers.test(path))
      .flatMap(({ text }) => [...text.matchAll(eventName)].map(([, action]) => action)),
  )
  expect(written.size).toBeGreaterThan(30)
  const folder = join(repoRoot, 'apps/admin/components/audit')
  const page = readdirSync(folder)
    .filter((name) => name === 'action-text.ts' || name.endsWith('-actions.ts'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('')
  const manual = readFileSync(join(repoRoot, 'docs/concepts/audit.md'), 'utf8')
  const lacking = [...written].flatMap((action = '') => {
    const [area = '', verb = ''] = action.split('.')
    const rows = manual
      .split('\n')
      .filter((line) => line.startsWith('|') && line.includes(`\`${area}.`))
      .join('\n')
    return [
      ...(page.includes(`'${action}': {`) ? [] : [`${action} has no words`]),
      ...(page.includes(`prefix: '${area}.'`) ? [] : [`${area} has no filter`]),
      ...(rows.includes(`.${verb}\``) || rows.includes(`-${verb.replace(/^rollout-/, '')}\``)
        ? []
        : [`${action} is not documented`]),
    ]
  })
  expect(lacking).toEqual([])
})
