/** Outgoing webhooks verify their receivers, with the CAs that a site has. */
import { X509Certificate } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import {
  createAuthority,
  createKeyPair,
  issueNodeCertificate,
  type KeyedCertificate,
} from '../../src/trust/ca.ts'
import { runCommand } from '../command.ts'
import { eventually, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'

const home = mkdtempSync(join(tmpdir(), 'holdfast-outgoing-'))
afterAll(() => rmSync(home, { recursive: true }))

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(home, name), content, { mode: 0o600 })
  return join(home, name)
}

const newCa = (facility: string) => createAuthority({ facility, permitted: null, nowMs: Date.now() })
const [site, system, extra] = await Promise.all([newCa('Site'), newCa('System'), newCa('Extra')])
const shared = sharedNode({
  env: {
    SSL_CERT_FILE: file('system.pem', system.certificate),
    NODE_EXTRA_CA_CERTS: file('extra.pem', extra.certificate),
  },
})

async function receiver(ca: KeyedCertificate) {
  const { publicKey, privateKey: key } = createKeyPair()
  const names = { nodeName: 'pager', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate: cert } = await issueNodeCertificate(ca, { ...names, publicKey, nowMs: Date.now() })
  const taken: unknown[] = []
  const server = createServer({ key, cert }, async (request, response) => {
    taken.push(((await json(request)) as { text: string }).text)
    response.end()
  })
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  onTestFinished(() => {
    server.close()
    server.closeAllConnections()
  })
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`, taken }
}

test("the system's store and NODE_EXTRA_CA_CERTS are trusted", async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const receivers = [await receiver(system), await receiver(extra)]
  for (const [n, { url }] of receivers.entries())
    await node.owner.api.tokens.create.mutate({
      name: `pager${n}`,
      channels: [channel],
      can: ['read'],
      pushTo: url,
    })
  await node.owner.api.messages.post.mutate({ channel, text: 'hot' })
  await eventually('both deliveries', async () => receivers.every(({ taken }) => taken.join() === 'hot'))
})

test('a CA counts only for its own webhook, and setting it later delivers the backlog', async () => {
  const { node } = shared
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const who = ['--url', node.url, '--user', node.owner.name, '--password-file', file('pw', testPassword)]
  await holdfast('login', ...who, '--ca', file('ca.pem', node.ca), '--no-device')
  const channel = await node.newChannel([])
  const [first, second] = [await receiver(site), await receiver(site)]
  const pem = file('site.pem', `Site CA\r\n${site.certificate.replaceAll('\n', '\r\n')}`)
  await holdfast('webhook', 'push', channel, first.url, '--name', 'first', '--ca-file', pem)
  await holdfast('webhook', 'push', channel, second.url, '--name', 'second')
  await node.owner.api.messages.post.mutate({ channel, text: 'hot' })
  await eventually('the delivery', async () => first.taken.join() === 'hot')
  await eventually('the failure', async () => /certificate.*"program":"second"/.test(node.log))
  expect(second.taken).toEqual([])

  const trust = (path: string) => holdfast('webhook', 'trust', 'second', '--ca-file', path)
  expect((await trust(file('key.pem', site.certificate + site.key))).err).toContain('contains a private key')
  await trust(file('site.der', new X509Certificate(site.certificate).raw))
  await eventually('the backlog', async () => second.taken.join() === 'hot')
})
