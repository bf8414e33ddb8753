import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, unlink, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { startHttp } from '../http-fixture.ts'

const inlineOne = 'self.__next_f=self.__next_f||[]'
const inlineTwo = '\n  if (1 < 2) document.title = "é"\n'
const page = (title: string) => `<!doctype html><html><head><title>${title}</title>
<script src="/_next/static/app.js" async=""></script><style>body{color:red}</style>
<script>${inlineOne}</script></head><body><script id="x>y" data-a='1'>${inlineTwo}</script></body></html>`

let root = ''
let ui = ''
async function put(name: string, content: string) {
  await mkdir(dirname(join(ui, name)), { recursive: true })
  await writeFile(join(ui, name), content)
}
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'holdfast-ui-'))
  ui = join(root, 'out')
  await put('index.html', page('Home'))
  await put('devices.html', page('Devices'))
  await put('devices.txt', 'flight data')
  await put('people/index.html', page('People'))
  await put('404.html', page('Nothing'))
  await put('plain.html', '<!doctype html><p>no script')
  await put('_next/static/app.js', 'x'.repeat(100_000))
  await put('_next/static/app.js.br', 'BR')
  await put('_next/static/app.js.gz', 'GZ')
  await put('icon.svg', '<svg/>')
  await writeFile(join(root, 'secret.txt'), 'TOP SECRET')
})
afterEach(() => rm(root, { recursive: true }))

const sha256 = (text: string) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

test('pages have clean URLs and a policy with the hashes of their own inline scripts', async () => {
  await using server = await startHttp({ uiFolder: ui })
  for (const [path, title] of [
    ['/', 'Home'],
    ['/index.html', 'Home'],
    ['/devices', 'Devices'],
    ['/devices/', 'Devices'],
    ['/devices?filter=a', 'Devices'],
    ['/people', 'People'],
    ['/people/', 'People'],
  ]) {
    const answer = await server.call(path!)
    expect(answer.status, path).toBe(200)
    expect(answer.body).toContain(`<title>${title}</title>`)
    expect(answer.headers['content-type']).toBe('text/html; charset=utf-8')
    expect(answer.headers['cache-control']).toBe('no-cache')
    const policy = answer.headers['content-security-policy'] as string
    const directives = policy.split('; ')
    expect(directives).toContain(`script-src 'self' ${sha256(inlineOne)} ${sha256(inlineTwo)}`)
    expect(directives).toContain(`style-src 'self' ${sha256('body{color:red}')}`)
    expect(directives).toContain("default-src 'none'")
    expect(directives).toContain("frame-ancestors 'none'")
    expect(policy.replace("style-src-attr 'unsafe-inline'", '')).not.toContain('unsafe')
  }
  const plain = await server.call('/plain')
  expect(plain.headers['content-security-policy']).toContain("script-src 'self';")
})

test('files with hashed names are kept for ever, others are checked again', async () => {
  await using server = await startHttp({ uiFolder: ui })
  const script = await server.call('/_next/static/app.js')
  expect(script.body).toHaveLength(100_000)
  expect(script.headers).toMatchObject({
    'content-type': 'text/javascript; charset=utf-8',
    'cache-control': 'public, max-age=31536000, immutable',
    vary: 'Accept-Encoding',
  })
  const icon = await server.call('/icon.svg')
  expect(icon.headers).toMatchObject({ 'content-type': 'image/svg+xml', 'cache-control': 'no-cache' })
  const again = await server.call('/icon.svg', { headers: { 'if-none-match': icon.headers.etag! } })
  expect(again).toMatchObject({ status: 304, body: '' })
  const home = await server.call('/')
  const homeAgain = await server.call('/', { headers: { 'if-none-match': `"x", W/${home.headers.etag}` } })
  expect(homeAgain.status).toBe(304)
  expect(homeAgain.headers['content-security-policy']).toBe(home.headers['content-security-policy'])
})

test('scripts omit the headers for documents; pages and SVG images keep them', async () => {
  await using server = await startHttp({ uiFolder: ui })
  const script = await server.call('/_next/static/app.js')
  expect(script.headers).toMatchObject({
    'x-content-type-options': 'nosniff',
    'cross-origin-resource-policy': 'same-origin',
    'content-security-policy': "default-src 'none'",
  })
  expect(script.headers).not.toHaveProperty('permissions-policy')
  for (const path of ['/', '/icon.svg']) {
    const { headers } = await server.call(path)
    expect(headers['content-security-policy'], path).toContain("frame-ancestors 'none'")
    expect(headers['permissions-policy'], path).toContain('camera=()')
    expect(headers['cross-origin-opener-policy'], path).toBe('same-origin')
  }
})

test('a compressed copy is sent to clients that accept it', async () => {
  await using server = await startHttp({ uiFolder: ui })
  for (const [accepted, encoding, body] of [
    ['gzip, deflate, br', 'br', 'BR'],
    ['gzip', 'gzip', 'GZ'],
    ['br;q=0, gzip;q=0.5', 'gzip', 'GZ'],
  ]) {
    const answer = await server.call('/_next/static/app.js', { headers: { 'accept-encoding': accepted! } })
    expect(answer).toMatchObject({ status: 200, body })
    expect(answer.headers['content-encoding']).toBe(encoding)
    expect(answer.headers['content-type']).toBe('text/javascript; charset=utf-8')
  }
  const identity = await server.call('/_next/static/app.js', { headers: { 'accept-encoding': 'deflate' } })
  expect(identity.headers).not.toHaveProperty('content-encoding')
  const head = await server.call('/_next/static/app.js', { method: 'HEAD' })
  expect([head.body, head.headers['content-length']]).toEqual(['', '100000'])
})

test('the build leaves copies that unpack to what they stand for, and none that saves nothing', async () => {
  await put('many.html', page('Many').repeat(20))
  const script = resolve(import.meta.dirname, '../../../../../scripts/lib/compress-ui.mjs')
  execFileSync(process.execPath, [script, ui])
  const [whole, br, gz] = ['', '.br', '.gz'].map((end) => readFileSync(join(ui, `many.html${end}`)))
  expect(brotliDecompressSync(br!)).toEqual(whole)
  expect(gunzipSync(gz!)).toEqual(whole)
  expect(existsSync(join(ui, 'icon.svg.br'))).toBe(false)
})

test('a compressed page keeps its policy, also when the UI is rebuilt while the node runs', async () => {
  await put('devices.html.br', 'BR')
  await using server = await startHttp({ uiFolder: ui })
  await server.call('/devices')
  await put('devices.html', '<script>rebuilt</script>')
  await put('devices.html.br', 'REBUILT')
  const headers = { 'accept-encoding': 'br' }
  const [plain, packed] = [await server.call('/devices'), await server.call('/devices', { headers })]
  expect(packed).toMatchObject({ status: 200, body: 'BR' })
  expect(packed.headers['content-security-policy']).toBe(plain.headers['content-security-policy'])
  expect(packed.headers.vary).toBe('Accept-Encoding')
  expect(packed.headers.etag).not.toBe(plain.headers.etag)
  const again = await server.call('/devices', {
    headers: { ...headers, 'if-none-match': packed.headers.etag! },
  })
  expect(again.status).toBe(304)
})

test('another content has another tag, though an installation gives every file the same time', async () => {
  const tags: (string | undefined)[] = []
  for (const content of ['<svg a/>', '<svg b/>']) {
    await put('icon.svg', content)
    await utimes(join(ui, 'icon.svg'), 0, 0)
    await using server = await startHttp({ uiFolder: ui })
    tags.push((await server.call('/icon.svg')).headers.etag)
  }
  expect(new Set(tags).size).toBe(2)
})

test('a manual and compressed copies that are built after the start are served', async () => {
  await using server = await startHttp({ uiFolder: ui })
  const devices = () => server.call('/devices', { headers: { 'accept-encoding': 'br' } })
  expect((await devices()).body).toContain('Devices')
  const early = await server.call('/manual/backup')
  expect(early).toMatchObject({ status: 503, headers: { 'retry-after': '5', 'cache-control': 'no-store' } })
  expect(early.body).toContain('not built yet')

  await put('devices.html.br', 'BR')
  await put('manual/backup.html', page('Backup'))
  await put('manual/index.html', page('Manual'))
  expect((await server.call('/manual/backup')).body).toContain('<title>Backup</title>')
  expect((await server.call('/manual/nowhere')).status).toBe(404)
  expect((await devices()).body).toBe('BR')
})

test('no path leads out of the folder', async () => {
  await using server = await startHttp({ uiFolder: ui })
  for (const path of [
    '/../secret.txt',
    '/..%2fsecret.txt',
    '/%2e%2e/secret.txt',
    '/%2e%2e%2fsecret.txt',
    '/%252e%252e%252fsecret.txt',
    '/_next/static/../../../secret.txt',
    '/..\\secret.txt',
    '/....//secret.txt',
    `/${root}/secret.txt`,
    `//${root}/secret.txt`,
    '/%00',
    '/icon.svg%00.html',
    '/%zz',
    '/%',
    '/__proto__',
    '/constructor',
    '/_next/static/',
    '/_next/static/app.js.br/',
  ]) {
    const answer = await server.call(path)
    expect(answer.status, path).toBe(404)
    expect(answer.body, path).not.toContain('TOP SECRET')
  }
  expect((await server.call('/icon.svg', { headers: { range: 'bytes=9-1' } })).status).toBe(200)
})

test('an unknown address shows a browser the page for it, with its policy', async () => {
  await using server = await startHttp({ uiFolder: ui })
  const asPage = await server.call('/nowhere', { headers: { accept: 'text/html,*/*' } })
  expect(asPage.status).toBe(404)
  expect(asPage.body).toContain('<title>Nothing</title>')
  expect(asPage.headers['content-security-policy']).toContain(sha256(inlineOne))
  const asFile = await server.call('/nowhere.js')
  expect(asFile).toMatchObject({ status: 404, body: 'Not found.\n' })
})

test('a file that vanished is missing, and the server goes on', async () => {
  await using server = await startHttp({ uiFolder: ui })
  await unlink(join(ui, 'icon.svg'))
  const gone = await server.call('/icon.svg')
  expect(gone.status).toBe(404)
  expect(gone.headers['cache-control']).toBe('no-store')
  expect((await server.call('/')).status).toBe(200)
})

test('without a built UI the page says how to build it, and a missing folder stops the start', async () => {
  await using server = await startHttp()
  const answer = await server.call('/')
  expect(answer.status).toBe(503)
  expect(answer.body).toContain('npm start')
  expect((await server.call('/devices')).status).toBe(404)
  await expect(startHttp({ uiFolder: join(root, 'missing') })).rejects.toThrow(/missing/)
})
