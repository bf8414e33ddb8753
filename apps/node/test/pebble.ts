/** Debian's Pebble, an ACME server that validates challenges. Its dnsmasq resolves names in .test to 127.0.0.1. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { createNodeFetch } from '@holdfast/api/client/node'
import { onTestFinished } from 'vitest'
import { freePorts } from './free-ports.ts'
import { eventually } from './harness.ts'
import type { SitePki } from './site-pki.ts'

/** @param settings of Pebble's configuration file; `tlsPort` is the target of TLS-ALPN-01 */
export async function startPebble(pki: SitePki, settings: { tlsPort: number; [name: string]: unknown }) {
  const [port, managementPort, dnsPort, httpPort = 0] = await freePorts(4)
  const hmacKey = randomBytes(32).toString('base64url')
  pki.issue('pebble', [], { extensions: ['subjectAltName=IP:127.0.0.1'] })
  const pebble = {
    listenAddress: `127.0.0.1:${port}`,
    managementListenAddress: `127.0.0.1:${managementPort}`,
    certificate: pki.path('pebble.crt'),
    privateKey: pki.path('pebble.key'),
    externalAccountMACKeys: { holdfast: hmacKey },
    httpPort,
    // Pebble's default of 5 years would raise the notice about Apple's limit.
    certificateValidityPeriod: 90 * 86_400,
    ...settings,
  }
  const env = { PATH: process.env.PATH, PEBBLE_VA_NOSLEEP: '1', PEBBLE_AUTHZREUSE: '0' }
  const dns = `127.0.0.1:${dnsPort}`
  const children = [
    [
      '/usr/sbin/dnsmasq',
      '--no-daemon',
      '--conf-file=/dev/null',
      '--no-resolv',
      '--no-hosts',
      '--bind-interfaces',
      '--listen-address=127.0.0.1',
      `--port=${dnsPort}`,
      '--local=/test/',
      '--address=/test/127.0.0.1',
    ],
    ['pebble', `-config=${pki.write('pebble.json', JSON.stringify({ pebble }))}`, `-dnsserver=${dns}`],
  ].map(([program = '', ...args]) => spawn(program, args, { env, stdio: 'ignore' }))
  const stop = () => {
    for (const child of children) child.kill('SIGKILL')
  }
  onTestFinished(stop)
  const [ca, directoryUrl] = [pki.text('root.pem'), `https://127.0.0.1:${port}/dir`]
  using fetch = createNodeFetch({ ca })
  const get = (url: string) => eventually(url, () => fetch(url, {}).catch(() => null))
  await get(directoryUrl)
  const root = await (await get(`https://127.0.0.1:${managementPort}/roots/0`)).text()
  return { config: { directoryUrl, ca, httpPort }, root, hmacKey, stop }
}
