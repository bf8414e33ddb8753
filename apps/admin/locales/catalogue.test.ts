import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { runInNewContext } from 'node:vm'
import { createRenderer } from '@holdfast/api/client/translation/render'
import { plural, t } from '@lingui/core/macro'
import { createElement } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { describe, expect, test } from 'vitest'
import { Trans, TranslationProvider } from '../components/trans.tsx'
import { type Catalogue, languages, translations } from '../lib/text/languages.ts'
import { unknownLabels } from '../manual/labels.ts'
import { renderCatalogues } from './catalogue.ts'
import { catalogueScripts, nodeMessages } from './compile.ts'
import { extractMessages, nodeContext, readSource, uiFiles } from './extract.ts'
import { translationFaults } from './faults.ts'
import { hardCodedText } from './hard-coded.ts'
import { expandedTree } from './macros.ts'
import { nodeTextIds } from './node-texts.ts'
import { fileOf, patternflyLabels, translateLabels } from './patternfly.ts'
import { readPo } from './po.ts'
import { chatFiles, messagesFor } from './scope.ts'

const hardCoded = new Map<string, string[]>()
const source = extractMessages((path, tree) => hardCoded.set(path, hardCodedText(tree)))

test('the PO files and the manual match the code; `npm run docs` updates them', async () => {
  for (const [path, content] of await renderCatalogues(source))
    expect(readFileSync(path, 'utf8') === content, path).toBe(true)
})

test('the manual’s bold labels exist in the UI; manual/labels.ts lists the exceptions', () => {
  const messages = Object.values(source).map(({ message = '' }) => message)
  expect(unknownLabels(messages)).toEqual([])
  const stale = new Map([['page.md', 'Open **Settings > No such section**. **Never do this.**']])
  expect(unknownLabels(messages, stale)).toEqual(['page.md: No such section'])
})

describe.each(translations)('%s', async (language) => {
  const translated = await readPo(language)

  test(`has every message of the scope "${languages[language].scope}"`, () => {
    const missing = Object.entries(messagesFor(language, source)).filter(
      ([id]) => !translated[id]?.translation,
    )
    expect(missing.map(([, { message }]) => message)).toEqual([])
  })

  test('keeps the placeholders and tags, and has the plural forms of the language', () => {
    const faults = Object.values(translated).flatMap((entry) =>
      translationFaults(language, entry).map((fault) => `${entry.translation}: ${fault}`),
    )
    expect(faults).toEqual([])
  })

  test('compiles into a script that sets the language, direction and page titles', () => {
    const page = { self: {} as { holdfastCatalogue: Catalogue }, document: { documentElement: {} } }
    runInNewContext(catalogueScripts(language, translated, source).chat, page)
    expect(page.document.documentElement).toEqual({ lang: language, dir: languages[language].dir })
    expect(page.self.holdfastCatalogue.texts['Sign in']).toMatch(/^(?!Sign in)\p{L}/u)
  })
})

test.each([
  ['de', 'Remove {name}?', '{person} entfernen?', 'placeholders'],
  ['de', '<0>Remove</0>', '<0>Entfernen', 'placeholders'],
  ['de', 'Remove {name}?', '{name entfernen?', 'compile'],
  ['fr', 'Message from {name}', "Message de '{name}'", 'placeholders'],
  ['ar', '{n, plural, one {# day} other {# days}}', '{n, plural, one {يوم} other {# يوم}}', 'plural form'],
  ['de', '{n, plural, one {# day} other {# days}}', '{n, plural, one {Tag} other {Tage}}', 'placeholders'],
] as const)('a faulty translation into %s of "%s" is found: %s', (language, message, translation, fault) =>
  expect(translationFaults(language, { message, translation }).join()).toContain(fault),
)

test('the node’s texts are the `msg` templates with letters', () => {
  const code =
    // biome-ignore lint/suspicious/noTemplateCurlyInString: source code
    'const a = msg`Taken by ${ok ? msg`you` : name}.\\n`, b = msg`${a}: ${b}`, c = `No tag`, d = sql`SELECT 1`'
  expect(nodeTextIds(code, 'sample.ts')).toEqual(['Taken by {0}.\n', 'you'])
})

test('the translation of a node text may add a plural, but must keep the values', () => {
  const entry = { message: "{0} alarms in '{1}'", context: nodeContext }
  const translation = '{0, plural, one {# Alarm} other {# Alarme}} in {1}'
  expect(translationFaults('de', { ...entry, translation })).toEqual([])
  expect(translationFaults('de', { ...entry, translation: '{0} Alarme' }).join()).toContain('placeholders')
  const messages = nodeMessages({ id: { ...entry, translation } })
  const render = createRenderer({ locale: 'de', messages, nameOf: () => undefined, isLocalTime: true })
  expect(render({ id: entry.message, values: [1, 'ops'] })).toBe('1 Alarm in ops')
})

test('the scope "chat" has the chat, sign-in, the account and their imports, but no console page', () => {
  const files = chatFiles()
  const chatOnly = /^(components\/chat|features\/messaging\/(composer|conversation|menus|threads|timeline))\//
  expect(uiFiles().filter((path) => chatOnly.test(path) && !files.has(path))).toEqual([])
  expect(files).toContain('features/alarms/duty-page/duty-page.tsx')
  expect(files).toContain('features/identity/sign-in/login-page.tsx')
  expect(files).toContain('features/identity/account/change-password-form.tsx')
  expect(files).toContain('components/failures/failure-alert.tsx')
  expect(files).not.toContain('features/audit/log/audit-page.tsx')
})

/** Commands, example values and product names, which are the same in every language. */
const literalText = new Set([
  'holdfast edge join --data DIR --node …',
  "curl… -d 'Pump 3 is hot' …",
  'curl -fsS… …',
  '--cacert ca.pem',
  'https://wall.kaldvik.internal',
  'https://pager.internal/alarms',
  'chat.example.org, 192.0.2.7',
  'server-room-1',
  'exe bat js',
  'holdfast-VERSION.raucb',
  'FACILITY-NODE-TIME.hfbackup',
  'mDNS (Bonjour, Avahi)',
  'Fedora, Red Hat',
  'Active Directory',
  'ldaps://dc1.example.org ldaps://dc2.example.org',
  'ou=people,dc=example,dc=org',
  'ou=groups,dc=example,dc=org',
  'https://id.example.org/realms/staff',
])

test('no UI text bypasses the catalogue', () => {
  const found = [...hardCoded].flatMap(([path, texts]) => {
    const code = readSource(path)
    const usesEnglishRoles = /import \{[^}]*\broleTitles\b[^}]*\} from '@holdfast/.test(code)
    return [...texts, ...(usesEnglishRoles ? ['roleTitles of packages/api'] : [])]
      .filter((text) => !literalText.has(text))
      .map((text) => `${path}: ${text}`)
  })
  expect([...hardCoded.keys()]).toEqual(uiFiles())
  expect(found).toEqual([])
})

test('the search for hard-coded text finds JSX text, attributes and labels in tables', () => {
  const code = `import { Trans } from '@lingui/react/macro'
    const column = { key: 'name', title: 'Full name' }
    const a = <p className="hf-gap" title={ok ? 'Yes' : name}>Hello <Trans>Translated <b>text</b></Trans><code>ls</code></p>
    const b = <input aria-label="Search" placeholder={name ?? 'Name'} />`
  expect(hardCodedText(expandedTree(code, 'sample.tsx'))).toEqual([
    'Full name',
    'Hello',
    'Yes',
    'Search',
    'Name',
  ])
})

test.each(Object.keys(patternflyLabels))('the labels of %s are still in PatternFly', (component) => {
  const path = createRequire(import.meta.url).resolve(fileOf(component))
  expect(translateLabels(readFileSync(path, 'utf8'), path)).toContain('holdfastCatalogue')
})

test('plurals follow the number, with digit grouping', () => {
  const devices = (count: number) => plural(count, { one: '# device', other: '# devices' })
  expect([devices(1), devices(12_000)]).toEqual(['1 device', '12,000 devices'])
})

test('a value that looks like message syntax stays text', () => {
  const name = "<0>{x}</0> \\u0041 # '"
  expect(t`Remove ${name}?`).toBe(`Remove ${name}?`)
  const sentence = createElement(Trans, {
    id: 'sentence',
    message: '<0>Remove</0> {name}?',
    values: { name: '<0>x</0>' },
    components: { 0: createElement('b') },
  })
  expect(renderToStaticMarkup(createElement(TranslationProvider, null, sentence))).toBe(
    '<b>Remove</b> &lt;0&gt;x&lt;/0&gt;?',
  )
})
