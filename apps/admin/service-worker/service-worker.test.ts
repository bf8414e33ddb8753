import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { listBuildFiles } from './build-files.ts'
import { notificationTarget, strategyOf } from './routing.ts'

const origin = 'https://node.internal'

test('the cache list follows lazy imports and leaves out other pages and the manual', () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-export-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const contents = {
    'messages.html': '<script src="/_next/static/chunks/a.js"></script>"/_next/static/chunks/s.css\\"',
    'login.html': '',
    'share-approval.html': '',
    'audit.html': '<script src="/_next/static/chunks/audit.js"></script>',
    '_next/static/chunks/a.js': 'load("static/chunks/lazy-1.js")',
    '_next/static/chunks/a.js.br': '',
    '_next/static/chunks/lazy-1.js': 'load("static/chunks/a.js", "static/chunks/absent.js")',
    '_next/static/chunks/s.css': 'src:url(../media/Text.x_1.woff2)',
    '_next/static/chunks/audit.js': '',
    '_next/static/media/Text.x_1.woff2': '',
    'locales/de.js': '',
    'locales/de.node.json': '',
    'emoji/en/data.json': '',
    'manual/assets/app.js': '',
  }
  for (const [path, text] of Object.entries(contents)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  const { pages, assets, optional } = listBuildFiles(folder, 'b1')
  expect(pages).toEqual(['/login', '/messages', '/share-approval'])
  expect(assets).toEqual([
    '/_next/static/chunks/a.js',
    '/_next/static/chunks/lazy-1.js',
    '/_next/static/chunks/s.css',
    '/_next/static/media/Text.x_1.woff2',
    '/locales/de.js',
  ])
  expect(optional).toEqual(['/emoji/en/data.json'])
})

test.each([
  ['/messages?id=c_1', 'navigate', 'page'],
  ['/messages/', 'navigate', 'page'],
  ['/', 'navigate', 'start-page'],
  ['/audit', 'navigate', 'bypass'],
  ['/files/f_1', 'navigate', 'bypass'],
  ['/files/f_1', 'no-cors', 'bypass'],
  ['/trpc/auth.me', 'cors', 'bypass'],
  ['/healthz', 'cors', 'bypass'],
  ['/_next/static/chunks/a.js', 'no-cors', 'cache-first'],
  ['/_next/static/chunks/other-build.js', 'no-cors', 'cache-first'],
  ['/locales/de.js', 'no-cors', 'cache-first'],
  ['/icon.svg?v=2', 'no-cors', 'network-first'],
  ['https://other.internal/locales/de.js', 'no-cors', 'bypass'],
] as const)('%s (%s) is handled as %s', (path, mode, strategy) => {
  const assets = ['/_next/static/chunks/a.js', '/locales/de.js', '/icon.svg']
  const files = { build: 'b1', pages: ['/messages'], assets, optional: [] }
  const url = new URL(path, origin).href
  expect(strategyOf({ method: 'GET', mode, url }, { origin, files })).toBe(strategy)
})

test('a notification opens addresses of this origin only', () => {
  expect(notificationTarget({ url: '/messages?id=c_1' }, origin)).toBe(`${origin}/messages?id=c_1`)
  const foreign = [
    '//other.internal/',
    `${origin}.other.internal/`,
    'javascript:1',
    `blob:${origin}/1`,
    'https://',
  ]
  for (const data of [null, 'text', { url: 7 }, ...foreign.map((url) => ({ url }))])
    expect(notificationTarget(data, origin)).toBe(`${origin}/messages`)
})
