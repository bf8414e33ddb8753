import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { supportedBrowsers } from '../../browsers/supported.ts'
import { expect, test } from '../fixtures.ts'
import { hasNewerSyntax, missingApis, missingCss } from './compat-check.ts'
import { removeNewerApis } from './reduced-chromium.ts'

const root = join(import.meta.dirname, '../../../..')
const read = (path: string) => readFileSync(join(root, path), 'utf8')
const built = (pattern: string) => globSync(`apps/admin/out/${pattern}`, { cwd: root })

const polyfilled = [
  'AbortSignal.any',
  'Map.groupBy',
  'Promise.withResolvers',
  'URL.canParse',
  'URL.parse',
  '.isWellFormed',
  '.toWellFormed',
]
/** The libraries that call these test for them in a way that the check does not recognise. */
const guarded =
  /^(Error.captureStackTrace|Uint8Array.from(Base64|Hex)|\.(toBase64|toHex|showOpenFilePicker|startViewTransition))$/
/** Methods of the UI and its libraries that share a name with a newer API. */
const namesakes = ['.bytes', '.isValid', '.login', '.resize', '.watch']
/** The layout works without these. */
const cosmetic = /^(break-after|cursor|resize|scrollbar-|overflow-anchor|text-wrap|@property|@starting-style)/
const isPatternFly = (selector: string) =>
  selector.includes('.pf-') && !/\.hf-|\.[\w-]{6,7}_[a-z]/.test(selector)

test('the build uses only syntax, APIs and CSS of the supported browsers', async () => {
  expect(await hasNewerSyntax('{using a=b()}')).toBe(true)
  expect(missingApis('Object.groupBy(a);a.union(b);a.keys().map(b);a.showPopover?.();a.at(0)')).toEqual([
    'Object.groupBy',
    '.union',
    'Iterator.map',
  ])
  expect(missingCss('a:has(b){height:1lh}@supports (height:1lh){a{height:1lh}}')).toHaveLength(2)

  // Only browsers without modules load this file of Next.js.
  const [, legacy] = /src="([^"]+)" noModule/.exec(read('apps/admin/out/login.html')) ?? []
  const chunks = built('_next/**/*.js').filter((path) => path !== `apps/admin/out${legacy}`)
  const sheets = built('_next/**/*.css')
  expect(Math.min(chunks.length, sheets.length)).toBeGreaterThan(0)
  const findings = new Set<string>()
  for (const path of [...chunks, ...built('*.js'), 'apps/node/dist/sdk/holdfast-client.js']) {
    const script = read(path)
    if (await hasNewerSyntax(script)) findings.add(`newer syntax in ${path}`)
    const accepted = chunks.includes(path) ? [...namesakes, ...polyfilled] : namesakes
    for (const api of missingApis(script))
      if (!accepted.includes(api) && !guarded.test(api)) findings.add(`${api} in ${path}`)
  }
  for (const { feature, selector } of sheets.map(read).flatMap(missingCss))
    if (!cosmetic.test(feature) && !isPatternFly(selector)) findings.add(`${feature} in ${selector}`)
  expect([...findings]).toEqual([])

  for (const { title, version } of supportedBrowsers)
    expect(read('docs/operating/requirements.md')).toContain(`${title} ${version}`)
})

test('a minimum version gets polyfills, and an older browser a page in its language', async ({
  contexts,
  node,
}) => {
  const context = await contexts.openCold({ locale: 'de-CH' })
  const page = await context.newPage()
  await removeNewerApis(context)
  await page.goto(`${node.url}/unsupported`)
  await expect(page.getByRole('textbox', { name: 'Anmeldename' })).toBeVisible()
  const results = await page.evaluate(async () => {
    const source = new AbortController()
    const signal = AbortSignal.any([new AbortController().signal, source.signal])
    const { promise, resolve } = Promise.withResolvers()
    signal.onabort = () => resolve(signal.reason)
    source.abort('lost')
    return {
      removed: typeof Object.groupBy,
      reasons: [await promise, AbortSignal.any([signal]).reason],
      odd: Map.groupBy([1, 2, 3], (each) => each % 2).get(1),
      texts: ['👍\ud83d'.toWellFormed(), '👍'.isWellFormed(), '\udc4d'.isWellFormed()],
      urls: [URL.canParse('a'), URL.parse('a'), URL.parse('?a&b', location.href)?.searchParams.size],
    }
  })
  expect(results).toEqual({
    removed: 'undefined',
    reasons: ['lost', 'lost'],
    odd: [1, 3],
    texts: ['👍\ufffd', true, false],
    urls: [false, null, 2],
  })

  await context.addInitScript(() => Object.assign(CSS, { supports: () => false }))
  await page.goto(`${node.url}/messages`, { waitUntil: 'commit' })
  await expect(page.getByRole('heading')).toHaveText('Dieser Browser ist zu alt für Holdfast')
  await expect(page.getByRole('list')).toContainText('Firefox 115')
})
