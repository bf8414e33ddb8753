/** Answers that neither OpenLDAP nor Samba can be made to give. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { siteCertificate } from '../../../../test/identity/site-ca.ts'
import { tempFolder } from '../../../../test/terminal.ts'
import { LdapConnection } from './connection.ts'
import { has } from './filters.ts'

/** A BER element of fewer than 128 bytes. */
function ber(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.of(tag, content.length), content])
}
const sequence = (...parts: Buffer[]) => ber(0x30, ...parts)
const integer = (value: number) => ber(2, Buffer.of(value))
const text = (value: Buffer | string) => ber(4, value)

function page(id: number, dns: string[], cookie: string, status = 0): Buffer {
  const paging = sequence(text('1.2.840.113556.1.4.319'), text(sequence(integer(0), text(cookie))))
  return Buffer.concat([
    ...dns.map((dn) => sequence(integer(id), ber(0x64, text(dn), sequence()))),
    sequence(integer(id), ber(0x65, ber(0x0a, Buffer.of(status)), text(''), text('')), ber(0xa0, paging)),
  ])
}

async function searchWith(...answers: Buffer[]): Promise<string[]> {
  const { ca, certFile, keyFile } = siteCertificate(tempFolder(), '127.0.0.1')
  const server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, (socket) => {
    socket.on('error', () => {}).on('data', () => socket.write(answers.shift() ?? ''))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const url = `ldaps://127.0.0.1:${(server.address() as AddressInfo).port}`
  using connection = new LdapConnection({
    url,
    ca,
    clock: Date,
    timeouts: { connectMs: 60_000, requestMs: 60_000 },
  })
  await connection.connect()
  await connection.secure()
  const entries = await connection.search({ base: 'dc=x', filter: has('cn'), attributes: [] })
  return entries.map(({ dn }) => dn)
}

test('an empty page with a cookie is not the last page', async () => {
  const pages = [page(1, ['cn=a'], 'more'), page(2, [], 'more'), page(3, ['cn=b'], '')]
  expect(await searchWith(...pages)).toEqual(['cn=a', 'cn=b'])
})

test.each([
  ['a time limit', page(2, ['cn=b'], '', 3), 'partial'],
  ['a busy server', page(2, [], '', 51), 'server'],
  ['an invalid message', sequence(integer(2), ber(0x7e)), 'server'],
])('%s on a later page fails the whole search', async (_, answer, code) => {
  await expect(searchWith(page(1, ['cn=a'], 'more'), answer)).rejects.toMatchObject({ problem: { code } })
})
