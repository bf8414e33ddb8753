/** The manual's configuration, run by Debian's nginx. */
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ask, upload } from '../file-client.ts'
import { freePort } from '../free-ports.ts'
import { eventually, type Person } from '../harness.ts'
import { httpsCaller } from '../https-caller.ts'
import { siteCertificate } from '../identity/site-ca.ts'
import { startServer } from '../identity/test-directory.ts'
import { Phone } from '../pager-client.ts'
import { RawClient } from '../raw-client.ts'
import { sharedNode } from '../shared-facility.ts'
import { tempFolder } from '../terminal.ts'

const shared = sharedNode({ flags: ['--trusted-proxies', '127.0.0.1'] })
const manual = readFileSync(join(import.meta.dirname, '../../../../docs/operating/reverse-proxy.md'), 'utf8')
const example = /```nginx\n(.*?)```/s.exec(manual)?.[1] ?? ''
const hostSetting = 'proxy_set_header Host $http_host;'

/** @param changes replacements in the example, beyond its addresses and files */
async function startNginx(changes: Record<string, string> = {}) {
  const { node } = shared
  const folder = tempFolder()
  const { ca, certFile, keyFile } = siteCertificate(folder, '127.0.0.1')
  const port = await freePort()
  writeFileSync(join(folder, 'holdfast-ca.pem'), node.ca)
  let site = example
  for (const [from, to] of Object.entries({
    'listen 8443': `listen 127.0.0.1:${port}`,
    '127.0.0.1:7443': `127.0.0.1:${node.port}`,
    '/etc/nginx/chat.pem': certFile,
    '/etc/nginx/chat.key': keyFile,
    '/etc/nginx/holdfast-ca.pem': join(folder, 'holdfast-ca.pem'),
    ...changes,
  })) {
    expect(site).toContain(from)
    site = site.replace(from, () => to)
  }
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${folder}/${each};`,
  )
  // The node ignores a loopback address from a proxy, so a header stands in for the client's own address in `$remote_addr`.
  const settings = `daemon off; master_process off; pid ${folder}/pid; events {}
    http { access_log off; ${temporary.join(' ')} set_real_ip_from 127.0.0.1; real_ip_header Test-Address; ${site} }`
  writeFileSync(join(folder, 'nginx.conf'), settings)
  const args = ['-c', join(folder, 'nginx.conf'), '-e', join(folder, 'error.log')]
  onTestFinished(await startServer('/usr/sbin/nginx', args, { host: '127.0.0.1', port }))
  const http = httpsCaller({ port: () => port, ca: () => ca, localAddress: '127.0.0.1' })
  onTestFinished(() => http.close())
  const url = `https://127.0.0.1:${port}`
  const signIn = ({ name, password }: Person, more: Record<string, string> = {}) =>
    http.call('/trpc/auth.login', {
      method: 'POST',
      headers: { origin: url, 'sec-fetch-site': 'same-origin', 'content-type': 'application/json', ...more },
      body: JSON.stringify({ name, password, cookie: true }),
    })
  return { port, ca, url, signIn }
}

const logged = (text: string) =>
  eventually(`"${text}" in the log`, async () => shared.node.log.includes(text))

test('a browser signs in and chats, a file is transferred, and a pager’s button works', async () => {
  const { node } = shared
  const { api } = node.owner
  const proxy = await startNginx()
  const person = await node.newPerson()
  const channel = await node.newChannel([person])

  const answer = await proxy.signIn(person, { 'test-address': '192.0.2.7', 'x-forwarded-for': '192.0.2.99' })
  expect(answer.status).toBe(200)
  const { rows } = await api.audit.search.query({ action: 'auth.login', target: person.id })
  expect(rows[0]?.remote).toBe('192.0.2.7')

  const cookie = (answer.headers['set-cookie'] ?? []).map((each) => each.split(';', 1)[0]).join('; ')
  const page = await RawClient.open(proxy.port, proxy.ca, { headers: { origin: proxy.url, cookie } })
  onTestFinished(() => page.terminate())
  await page.next('hello')
  page.send({ t: 'auth' })
  await page.next('ready')
  page.send({ t: 'query', id: 1, path: 'auth.me' })
  expect((await page.next('result')).data).toMatchObject({ personId: person.id })

  const content = randomBytes(8_000_000)
  const id = await upload(proxy, person, content, { name: 'plan.bin' })
  expect((await ask(proxy, person, `/files/${id}`))?.body.equals(content)).toBe(true)

  const pager = await person.api.pagers.add.mutate({ name: 'Phone' })
  await api.devices.approve.mutate({ id: pager.id })
  const phone = new Phone(proxy, pager)
  const [stream, socket] = [await phone.stream(), await phone.socket()]
  await api.messages.post.mutate({ channel, text: 'Fire', ack: { withinMs: 600_000, from: 'all' } })
  const alarm = await stream.until('Fire')
  for (const { actions = [] } of [alarm, await socket.until('Fire')])
    expect(new Set(actions.map(({ url }) => new URL(url).origin))).toEqual(new Set([proxy.url]))
  expect(await phone.press(alarm)).toMatchObject({ status: 200, success: true })
  expect(node.log).not.toMatch(/nginx|trustedProxies/)
})

test('X-Forwarded-Host of a trusted proxy replaces the Host header', async () => {
  const person = await shared.node.newPerson()
  for (const headers of [
    'proxy_set_header X-Forwarded-Host $http_host;',
    'proxy_set_header Host $host; proxy_set_header X-Forwarded-Host $host; proxy_set_header X-Forwarded-Port $server_port;',
    `${hostSetting} proxy_set_header X-Forwarded-Host $host;`,
  ]) {
    // Without a Host setting, nginx sends the address in `proxy_pass`, which here has the same name as the proxy.
    const inner = headers.includes(' Host ') ? '' : 'proxy_set_header Host node.internal:7443;'
    const proxy = await startNginx({ [hostSetting]: inner + headers })
    expect((await proxy.signIn(person)).status, headers).toBe(200)
    const foreign = { origin: 'https://127.0.0.1:1', 'sec-fetch-site': 'same-site' }
    expect((await proxy.signIn(person, foreign)).body).toContain('Cross-origin requests are not allowed')
  }
})

test('the error or the log names a missing setting', async () => {
  const person = await shared.node.newPerson()
  const oldTls = await startNginx({ 'proxy_ssl_protocols TLSv1.3;': 'proxy_ssl_protocols TLSv1.2;' })
  expect((await oldTls.signIn(person)).status).toBe(502)
  await logged('proxy_ssl_protocols TLSv1.3')

  const withoutPort = await startNginx({ [hostSetting]: 'proxy_set_header Host $host;' })
  expect((await withoutPort.signIn(person)).body).toContain('proxy_set_header Host $http_host')
  await logged('proxy_set_header Host $http_host')

  const withoutUpgrade = await startNginx({ 'proxy_set_header Upgrade $http_upgrade;': '' })
  await expect(RawClient.open(withoutUpgrade.port, withoutUpgrade.ca)).rejects.toThrow('426')
  await logged('proxy_set_header Upgrade $http_upgrade')

  const unlisted = await startNginx({
    [hostSetting]:
      'proxy_bind 127.0.0.2; proxy_set_header Host $host; proxy_set_header X-Forwarded-Host $http_host;',
  })
  expect((await unlisted.signIn(person)).status).toBe(403)
  await logged('add the proxy to the node setting trustedProxies')
})
