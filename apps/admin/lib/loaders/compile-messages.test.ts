import { expect, test } from 'vitest'
import { compileMessages } from './compile-messages.ts'

test('the messages of macros are compiled, and other objects stay unchanged', () => {
  const source = `import { plural, t } from '@lingui/core/macro'
    import { Trans } from '@lingui/react/macro'
    const greeting = t\`Hello $\{name}\`
    const count = plural(total, { one: '# file', other: '# files' })
    const element = <Trans>Open <b>{name}</b></Trans>
    const other = { id: 'a', message: 'Hello {name}' }`
  const code = compileMessages(source, 'page.tsx')
  expect(code).toContain('message: ["Hello ", ["name"]]')
  expect(code).toContain('message: [["total", "plural", {')
  expect(code).toContain('message: ["Open <0>", ["name"], "</0>"]')
  expect(code).toContain("message: 'Hello {name}'")
})
