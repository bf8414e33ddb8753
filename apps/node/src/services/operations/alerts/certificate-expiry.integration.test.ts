import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { SMTPServer } from 'smtp-server'
import { expect, onTestFinished, test } from 'vitest'
import { siteCertificate } from '../../../../test/identity/site-ca.ts'
import { startSlapd } from '../../../../test/identity/slapd.ts'
import { tempFolder } from '../../../../test/terminal.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { createAuthority, createKeyPair, issueNodeCertificate } from '../../../trust/ca.ts'
import { parsePushCa } from '../../messaging/tokens/push-ca.ts'
import { CertificateExpiry, expiryLimits } from './certificate-expiry.ts'

const dayMs = 86_400_000
const nowMs = Date.now()
const newCa = (facility: string, ageDays = 0) =>
  createAuthority({ facility, permitted: null, nowMs: nowMs - ageDays * dayMs })
const siteCa = await newCa('Site')
const endOf = (pem: string) => new X509Certificate(pem).validToDate.getTime()

async function credentials(issuedAt = nowMs) {
  const { publicKey, privateKey: key } = createKeyPair()
  const names = { nodeName: 'server', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate: cert } = await issueNodeCertificate(siteCa, { ...names, publicKey, nowMs: issuedAt })
  return { key, cert }
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

function facility() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  const { clock, alerts, runner } = startJobs({})
  const { directory } = machine.machine
  runner.start(new CertificateExpiry({ directory, alerts, clock, leads: () => true }).jobs)
  const alertsAt = async (at: number) => {
    clock.epochMs = at - clock.monotonic() - expiryLimits.probeMs
    await clock.advance(expiryLimits.probeMs)
    return alerts.list().map(({ level, code, message }) => `${level} ${code} ${message}`)
  }
  const addWebhook = (port: number, ca: string) => {
    const pushTo = `https://127.0.0.1:${port}/`
    machine.control('token.createWithPushCa', {
      ...{ id: idOf('p', 9), name: 'pager', displayName: 'Pager', channels: [], can: ['read'], networks: [] },
      ...{ pushTo, pushCa: parsePushCa(ca, pushTo), token: { id: idOf('t', 1), hash: 'ab', lifeMs: null } },
    })
  }
  const set = (key: string, value: object) =>
    directory.settings.load(key, { value: JSON.stringify(value), version: 1 })
  return { machine, set, alertsAt, addWebhook }
}

test("an idle webhook warns before its receiver's certificate expires, until it is renewed", async () => {
  const { alertsAt, addWebhook } = facility()
  const first = await credentials()
  const server = createServer(first)
  const unusedCa = await newCa('Obsolete', 30 * 365)
  addWebhook(await listen(server), siteCa.certificate + unusedCa.certificate)
  const end = endOf(first.cert)
  expect(await alertsAt(end - 15 * dayMs)).toEqual([])
  expect(await alertsAt(end - 13 * dayMs)).toEqual([
    expect.stringMatching(/^warning certificate-expiry:webhook:pager The certificate of .* expires at/),
  ])
  expect(await alertsAt(end)).toEqual([expect.stringMatching(/^alert .* expired at/)])
  server.setSecureContext(await credentials(end))
  expect(await alertsAt(end)).toEqual([])
})

test('a configured CA warns while its server is down, until the token is revoked', async () => {
  const { machine, alertsAt, addWebhook } = facility()
  const server = createServer().on('connection', (socket) => socket.destroy())
  addWebhook(await listen(server), siteCa.certificate)
  const end = endOf(siteCa.certificate)
  expect(await alertsAt(end - 15 * dayMs)).toEqual([])
  expect(await alertsAt(end - dayMs)).toEqual([
    expect.stringMatching(/^warning .* The CA certificate .*Site/),
  ])
  machine.control('token.revoke', { program: idOf('p', 9) })
  expect(await alertsAt(end - dayMs)).toEqual([])
})

test.each(['starttls', 'tls'])(
  'a mail relay with %s warns before its certificate expires',
  async (security) => {
    const { machine, alertsAt } = facility()
    const own = await credentials()
    const smtp = new SMTPServer({ ...own, secure: security === 'tls', disableReverseLookup: true })
    // The probe hangs up without a command.
    smtp.on('error', () => {})
    const port = await listen(smtp.server)
    const relay = {
      host: '127.0.0.1',
      port,
      security,
      ca: null,
      from: 'a@b',
      user: null,
      sealedPassword: null,
    }
    machine.control('alert.setRelay', { version: 0, relay })
    expect(await alertsAt(endOf(own.cert) - dayMs)).toEqual([
      expect.stringMatching(/^warning certificate-expiry:mail-relay/),
    ])
  },
)

test('each directory server warns, over LDAPS and StartTLS, also after it has gone down', async () => {
  const { set, alertsAt } = facility()
  const warnings = [1, 2].map((no) =>
    expect.stringContaining(
      `warning certificate-expiry:directory:${no} The certificate of the directory server (localhost:`,
    ),
  )
  {
    await using slapd = await startSlapd({ certificateDays: 12 })
    set('ldap.config', { config: { ...slapd.config, urls: [...slapd.config.urls, slapd.startTlsUrl] } })
    expect(await alertsAt(nowMs + 9 * dayMs)).toEqual([])
    expect((await alertsAt(nowMs + 11 * dayMs)).sort()).toEqual(warnings)
  }
  expect((await alertsAt(nowMs + 11 * dayMs)).sort()).toEqual(warnings)
})

test('an identity provider warns until the certificates of all its endpoints are renewed', async () => {
  const { set, alertsAt } = facility()
  const [first, second] = [await credentials(nowMs - dayMs), await credentials()]
  const keyServer = createServer(second)
  const keyHost = `127.0.0.1:${await listen(keyServer)}`
  const provider = createServer(first, (_, response) => {
    const endpoints = {
      authorization_endpoint: issuer,
      token_endpoint: issuer,
      jwks_uri: `https://${keyHost}`,
    }
    response.end(JSON.stringify({ issuer, ...endpoints }))
  })
  const issuer: string = `https://127.0.0.1:${await listen(provider)}`
  set('oidc', { config: { issuer, ca: siteCa.certificate } })
  const at = endOf(first.cert) - dayMs
  expect(await alertsAt(at)).toEqual([expect.stringContaining(`provider (${new URL(issuer).host}) expires`)])
  provider.setSecureContext(await credentials(at))
  expect(await alertsAt(at)).toEqual([expect.stringContaining(`provider (${keyHost}) expires`)])
  keyServer.setSecureContext(await credentials(at))
  expect(await alertsAt(at)).toEqual([])
})

test('the log server and the ACME server warn about a CA that they present', async () => {
  const { set, alertsAt } = facility()
  const { ca, certFile, keyFile } = siteCertificate(tempFolder(), '127.0.0.1', 365)
  const at = endOf(ca) - dayMs
  const port = await listen(
    createServer({ key: readFileSync(keyFile), cert: readFileSync(certFile, 'utf8') + ca }),
  )
  set('audit.forwarding', { server: { host: '127.0.0.1', port, ca: null } })
  set('certificate:core', { acme: { config: { directoryUrl: `https://127.0.0.1:${port}/`, ca: null } } })
  expect((await alertsAt(at)).sort()).toEqual(
    ['acme:core', 'log-server'].map((id) =>
      expect.stringContaining(`certificate-expiry:${id} The CA certificate`),
    ),
  )
})
