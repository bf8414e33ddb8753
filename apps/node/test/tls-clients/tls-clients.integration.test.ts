/** Go, Python, curl, Java and Mbed TLS verify a node against the facility's CA. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { hostnamesOf } from '../../src/trust/certificates.ts'
import { trustPaths } from '../../src/trust/files.ts'
import { permittedNames } from '../../src/trust/name-constraints.ts'
import { runBy, useRelease } from '../compat/built-releases.ts'
import { releases } from '../compat/release-build.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { buildClients } from './clients.ts'

const guardMs = 300_000

describe('standard TLS clients', { timeout: guardMs }, () => {
  let folder = ''
  let clients: Awaited<ReturnType<typeof buildClients>>
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'holdfast-tls-'))
    clients = await buildClients(folder)
    return () => rmSync(folder, { recursive: true })
  }, guardMs)

  function saved(name: string, pem: string | Buffer): string {
    writeFileSync(join(folder, name), pem)
    return join(folder, name)
  }
  const domainName = (node: TestNode) =>
    hostnamesOf(readFileSync(trustPaths(node.dataDir).domain, 'utf8'))[0]!

  test('verify a new node by address and by domain name, and refuse another name', async () => {
    await using node = await startNode()
    const ca = saved('new.pem', node.ca)
    for (const [client, verify] of Object.entries(clients)) {
      for (const name of ['127.0.0.1', domainName(node)])
        expect.soft(await verify(ca, node.port, name), `${client} ${name}`).toBe('ok')
      expect.soft(await verify(ca, node.port, 'other.local'), client).not.toBe('ok')
    }
  })

  describe('after an update', { tags: 'full' }, () => {
    const release = useRelease(releases.find(({ version }) => version === '0.2.0')!)

    test('regression: verify the nodes of a 0.2.0 facility after the update, with the same CA', async () => {
      await using core = await startNode(runBy(release()))
      await using site = await startEdge(core, runBy(release()))
      const ca = saved('old.pem', core.ca)
      expect(await clients.go(ca, core.port, '127.0.0.1')).toContain('URI with empty host')
      expect(await clients.mbedtls(ca, core.port, '127.0.0.1')).toContain('mbedtls_x509_crt_parse_file')

      for (const node of [core, site.node]) {
        node.program = undefined
        await node.restart()
      }
      const download = (path: string) =>
        execFileSync('curl', ['-fsS', '--noproxy', '*', '--cacert', ca, core.url + path])
      expect(String(download('/ca.pem'))).toBe(readFileSync(ca, 'utf8'))
      const embedded = String(download('/ca-embedded.pem'))
      expect(permittedNames(embedded)).toEqual(permittedNames(core.ca))
      const embeddedCa = saved('embedded.pem', embedded)
      for (const [client, verify] of Object.entries(clients))
        for (const name of ['127.0.0.1', domainName(core)])
          expect
            .soft(await verify(client === 'mbedtls' ? embeddedCa : ca, core.port, name), `${client} ${name}`)
            .toBe('ok')
      await eventually(
        'the edge node has a corrected certificate',
        async () => (await clients.go(ca, site.node.port, '127.0.0.1')) === 'ok',
      )
    })
  })
})
