import { mkdirSync, readFileSync, renameSync, statSync, symlinkSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { createApi } from '@holdfast/api/client/api'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { services } from '../../src/config/config.ts'
import { SoftPasskey } from '../../src/services/identity/factors/passkey-fixture.ts'
import { startCluster } from '../cluster-harness.ts'
import { runCommand } from '../command.ts'
import { startEdge } from '../edge-harness.ts'
import { freePort } from '../free-ports.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import { httpsCaller } from '../https-caller.ts'
import { Daemon, holdfast } from '../node-process.ts'
import { startPebble } from '../pebble.ts'
import { sharedNode } from '../shared-facility.ts'
import { SitePki, servedFingerprint } from '../site-pki.ts'
import { backUp, done, folder, withKey } from './backup-steps.ts'

const shared = sharedNode()

const name = 'chat.site.test'
const pki = new SitePki()
afterAll(() => pki[Symbol.dispose]())
const root = pki.text('root.pem')
const first = pki.issue('first', [name, `node1.${name}`, `node2.${name}`, 'testbed.internal'])

const serves = (node: { port: number }, fingerprint: string | null, host = name, ca = root) =>
  eventually(
    `the certificate of ${host}`,
    async () => (await servedFingerprint(node, host, ca).catch(() => '')) === fingerprint,
  )

const alertAt = async (node: TestNode, code: string) =>
  (await node.owner.api.overview.status.query()).alerts.find((alert) => alert.code.startsWith(code))?.message

/** Runs `holdfast certificate`; `@FILE` is a file of the PKI. */
async function commandAt(node: TestNode) {
  const env = { XDG_CONFIG_HOME: folder() }
  const run = (line: string) =>
    runCommand(
      [
        ...line.replaceAll('@', `${pki.folder}/`).split(' '),
        ...(/status|renew/.test(line) ? [] : ['--password-file', '-']),
      ],
      { env, input: testPassword },
    )
  pki.write('facility.pem', node.ca)
  expect(await run(`login --url ${node.url} --user ${ownerName} --ca @facility.pem`)).toMatchObject({
    code: 0,
  })
  return (line: string) => run(`certificate ${line}`)
}

/** The API for a client that uses a site name, and trusts only the site's root. */
function apiAt(node: TestNode, token: string, siteName = name) {
  const caller = httpsCaller({ port: () => node.port, ca: () => root, localAddress: '127.0.0.1' })
  const host = `${siteName}:${node.port}`
  return createApi({
    urls: [node.url],
    token,
    fetch: (url, init) =>
      caller.fetch(url, { ...init, headers: { ...Object.fromEntries(new Headers(init.headers)), host } }),
  })
}

test('the command requests, imports, refuses and removes, while pinned clients keep working', async () => {
  const { node } = shared
  const certificate = await commandAt(node)
  expect((await certificate('request https://x')).err).toContain('without https://')
  const requested = pki.sign('requested', (await certificate(`request ${name}`)).out, { days: 20 })
  expect(await certificate('import --cert @requested.pem --chain @issuing.pem')).toMatchObject({ code: 0 })
  expect(await certificate('import --cert @first.crt --key @root.key')).toMatchObject({
    code: 2,
    err: expect.stringContaining('does not match'),
  })
  pki.issue('unsigning', [name], { extensions: ['keyUsage=keyAgreement'] })
  await expect(
    node.owner.api.certificate.import.mutate({ files: pki.upload('unsigning'), confirm: true }),
  ).rejects.toThrow('digitalSignature')
  expect(await servedFingerprint(node, name, root)).toBe(requested)
  expect(JSON.parse((await certificate('status --json')).out)).toMatchObject({
    certificate: { source: 'request', names: [name], state: 'expiring' },
    request: null,
  })
  expect(await alertAt(node, 'site-certificate-expiry')).toContain(name)

  pki.write('passphrase', 'open-sesame\n')
  pki.openssl('pkcs12 -export -legacy -in first.crt -inkey first.key -passout file:passphrase -out first.pfx')
  expect(await certificate('import --pfx @first.pfx --passphrase-file @passphrase')).toMatchObject({
    code: 0,
  })
  expect(await servedFingerprint(node, name, root)).toBe(first)
  expect(await alertAt(node, 'site-certificate-expiry')).toBeUndefined()
  expect(await servedFingerprint(node, 'testbed.internal', node.ca)).not.toBeNull()
  const stored = ['cluster.db', 'cluster.db-wal'].map((file) =>
    readFileSync(join(node.dataDir, file), 'latin1'),
  )
  expect([node.log, ...stored].some((text) => /open-sesame|PRIVATE KEY/.test(text))).toBe(false)

  const anna = apiAt(node, (await node.newPerson()).token)
  const origin = `https://${name}:${node.port}`
  expect(await anna.setup.state.query()).toMatchObject({ isSiteName: true })
  expect(await node.api().setup.state.query()).not.toHaveProperty('isSiteName')
  expect(await anna.pagers.add.mutate({ name: 'phone' })).toMatchObject({ server: origin, isSiteName: true })
  expect((await node.owner.api.oidc.get.query()).redirectUris).toContainEqual(expect.stringContaining(origin))
  const device = new SoftPasskey()
  await anna.factors.addPasskey.mutate({
    name: 'laptop',
    passkey: device.create(await anna.factors.newPasskey.mutate({ host: name }), { origin }),
  })
  const host = `node1.${name}`
  expect(await anna.terminals.ask.mutate()).toMatchObject({ host })
  const passkey = device.show(await node.api().factors.passkeyRequest.mutate({ host }), {
    origin: `https://${host}`,
  })
  expect(
    await node.api().auth.loginWithPasskey.mutate({ factor: { kind: 'passkey', passkey } }),
  ).toHaveProperty('token')

  const narrower = await certificate(`request ${name} --key-type ecdsa-p256`)
  expect(narrower.err).toContain(`in use: node1.${name}`)
  pki.sign('narrower', narrower.out)
  expect((await certificate('import --cert @narrower.crt')).err).toContain('with --confirm')
  expect(await certificate('import --cert @narrower.crt --confirm')).toMatchObject({ code: 0 })
  expect((await certificate('remove')).out).toContain(`stop working: ${name}.`)
  expect(await servedFingerprint(node, name, root)).toBeNull()
})

test('a login at a site name takes the root from the system’s trust store, and then from its profile', {
  tags: 'full',
}, async () => {
  await using node = await startNode()
  await node.owner.api.certificate.import.mutate({ files: pki.upload('first') })
  const hosts = pki.write('hosts', `127.0.0.1 ${name}\n`)
  const within = ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hosts]
  const args = [
    '--url',
    `https://${name}:${node.port}`,
    '--user',
    ownerName,
    '--password-file',
    pki.write('password', testPassword),
  ]
  const home = { XDG_CONFIG_HOME: folder() }
  const login = (env = {}) => holdfast(['login', ...args], { within, env: { ...home, ...env } })
  expect((await login()).stderr).toContain('not trusted yet')
  expect(done(await login({ SSL_CERT_FILE: pki.path('root.pem') }))).toContain('Signed in')
  expect(done(await login())).toContain('Signed in')
  const create = ['webhook', 'create', await node.newChannel([]), '--name', 'pump']
  const { stdout, stderr } = await holdfast(create, { within, env: home })
  expect(stdout + stderr).toContain('your organization’s CA')
  expect(stdout + stderr).not.toContain('ca.pem')
})

test('it survives a CA replacement, a restart and a restore', { tags: 'full' }, async () => {
  await using node = await startNode()
  const { certificate, ca } = node.owner.api
  await certificate.import.mutate({ files: pki.upload('first') })
  await ca.replace.mutate({ domain: 'harbour.internal' })
  const { keyFile, path } = await withKey(node)
  const backup = join(node.dataDir, 'backups', (await backUp(node)).file)
  await ca.end.mutate({ days: 0 })
  await node.restart()
  expect(await servedFingerprint(node, name, root)).toBe(first)
  await node.stop()
  const dataDir = join(path, 'data')
  done(await holdfast(['backup', 'restore', backup, '--data', dataDir, '--key-file', keyFile]))
  await using restored = await startNode({ setUp: false, dataDir })
  expect(await servedFingerprint(restored, name, root)).toBe(first)
})

/** Replaces the files as Kubernetes does, through a symbolic link. */
function mount(cert: string, key: string) {
  const version = crypto.randomUUID()
  mkdirSync(pki.path(version))
  pki.write(`${version}/tls.crt`, pki.text(cert))
  pki.write(`${version}/tls.key`, pki.text(key))
  symlinkSync(version, pki.path('next'))
  renameSync(pki.path('next'), pki.path('secret'))
  return {
    HOLDFAST_TLS_CERT_FILE: pki.path('secret/tls.crt'),
    HOLDFAST_TLS_KEY_FILE: pki.path('secret/tls.key'),
    HOLDFAST_TLS_NAMES: name,
  }
}

test('files are reloaded, and refused files leave the previous certificate, also after a restart', {
  tags: 'full',
}, async () => {
  await using node = await startNode({ env: mount('first.crt', 'first.key') })
  expect(await servedFingerprint(node, name, root)).toBe(first)
  expect(statSync(join(node.dataDir, 'node.db')).mode & 0o077).toBe(0)
  await eventually('passkeys', () =>
    node
      .api()
      .factors.passkeyRequest.mutate({ host: name })
      .catch(() => null),
  )
  await expect(node.owner.api.certificate.import.mutate({ files: pki.upload('first') })).rejects.toThrow(
    'tlsCertFile',
  )
  const second = pki.issue('second', ['*.site.test'])
  mount('second.crt', 'first.key')
  expect(await eventually('the alert', () => alertAt(node, 'site-certificate-files'))).toContain(
    'does not match',
  )
  expect(JSON.stringify(await node.owner.api.security.report.query())).toContain('files were refused')
  expect((await node.owner.api.certificate.status.query({})).files?.node).toBe('node1')
  pki.issue('unsigning', [name], { extensions: ['keyUsage=keyAgreement'] })
  mount('unsigning.crt', 'unsigning.key')
  await node.restart()
  expect(await alertAt(node, 'site-certificate-files')).toContain('digitalSignature')
  expect(await servedFingerprint(node, name, root)).toBe(first)
  mount('second.crt', 'second.key')
  await serves(node, second)
  expect(await alertAt(node, 'site-certificate-files')).toBeUndefined()

  // Files from another CA wait, also across a restart.
  using other = new SitePki()
  const foreign = other.issue('foreign', [name])
  for (const file of ['foreign.crt', 'foreign.key']) pki.write(file, other.text(file))
  mount('foreign.crt', 'foreign.key')
  await node.restart()
  const alert = await eventually('the alert', () => alertAt(node, 'site-certificate-anchor'))
  expect(await servedFingerprint(node, name, root)).toBe(second)
  await node.owner.api.certificate.acceptCa.mutate({ anchor: /accept-ca (\w+)/.exec(alert)?.[1] ?? '' })
  await serves(node, foreign, name, other.text('root.pem'))
  expect(await alertAt(node, 'site-certificate-anchor')).toBeUndefined()
})

/** Waits for the end of an ACME order. */
async function ordered(node: TestNode, edge?: string) {
  const { certificate, acme } = await eventually('the order', async () => {
    const status = await node.owner.api.certificate.status.query({ edge })
    return status.acme?.isOrdering ? null : status
  })
  return { fingerprint: certificate?.fingerprint ?? '', error: acme?.error }
}

/** Waits for the end of an ACME order from another CA, and accepts that CA. */
async function accepted(node: TestNode, edge?: string) {
  const anchor = /accept-ca (\w+)/.exec((await ordered(node, edge)).error ?? '')?.[1] ?? ''
  const { certificate } = node.owner.api
  await certificate.acceptCa.mutate({ anchor })
  await eventually('the installation', async () => !(await certificate.status.query({ edge })).acme?.isHeld)
  return await ordered(node, edge)
}

test('ACME validates by HTTP-01 and TLS-ALPN-01, with an external account binding, and explains failures', async () => {
  const { node } = shared
  const pebble = await startPebble(pki, { tlsPort: node.port, externalAccountBindingRequired: true })
  const order = async (input: object) => {
    await node.owner.api.certificate.setAcme.mutate({
      ...pebble.config,
      names: [name],
      keyType: 'ecdsa-p256',
      ...input,
    })
    return await ordered(node)
  }
  expect((await order({ ca: null })).error).toContain('unknown CA')
  expect((await order({})).error).toMatch(/external ?account/i)
  pki.write('hmac', pebble.hmacKey)
  const { directoryUrl, httpPort } = pebble.config
  const certificate = await commandAt(node)

  // Clients trust the organization's root, and not Pebble's.
  await node.owner.api.certificate.import.mutate({ files: pki.upload('first'), names: [name] })
  const held = await certificate(
    `acme ${name} --directory ${directoryUrl} --ca @root.pem --http-port ${httpPort} --eab-key-id holdfast --eab-hmac-key-file @hmac`,
  )
  const [command = ''] = /accept-ca \w+/.exec(held.err) ?? []
  expect(await eventually('the alert', () => alertAt(node, 'site-certificate-anchor'))).toContain(command)
  expect(await alertAt(node, 'site-certificate-renewal')).toBeUndefined()
  expect(await servedFingerprint(node, name, root)).toBe(first)
  expect(await certificate(command)).toMatchObject({ code: 0 })
  await eventually('the new certificate', () => servedFingerprint(node, name, pebble.root))
  await eventually('the end of the alert', async () => !(await alertAt(node, 'site-certificate-anchor')))
  expect(await certificate('renew')).toMatchObject({ code: 0, out: expect.stringContaining('Pebble') })
  await expect(fetch(`http://127.0.0.1:${httpPort}`)).rejects.toMatchObject({
    cause: { code: 'ECONNREFUSED' },
  })

  // The first name now has an RSA certificate, and the second the facility's ECDSA one.
  const eabKeyId = 'holdfast'
  const { fingerprint, error } = await order({
    eabKeyId,
    names: [name, `node1.${name}`],
    challenge: 'tls-alpn-01',
  })
  expect(error).toBeNull()
  const other = { eabKeyId, names: ['other.site.test'], httpPort: await freePort() }
  await expect(order(other)).rejects.toThrow('no longer be served')
  await order({ ...other, confirm: true })
  expect(await eventually('the alert', () => alertAt(node, 'site-certificate-renewal'))).toContain(
    'could not validate other.site.test',
  )
  expect(await servedFingerprint(node, name, pebble.root)).toBe(fingerprint)
  expect(node.log).not.toContain(pebble.hmacKey)
})

test('an edge node gets only its own certificate, and serves it during an outage', {
  tags: 'full',
}, async () => {
  await using core = await startNode()
  await using edge = await startEdge(core)
  const { certificate } = core.owner.api
  const [host, target] = ['pier.site.test', { edge: 'pier' }]
  await certificate.import.mutate({ files: pki.upload('first') })
  await expect(certificate.import.mutate({ ...target, files: pki.upload('first') })).rejects.toThrow(
    'core’s name',
  )
  const pebble = await startPebble(pki, { tlsPort: edge.node.port })
  const own = pki.issue('pier', [host])
  await certificate.import.mutate({ ...target, files: pki.upload('pier') })
  await serves(edge.node, own, host)
  expect(await core.owner.api.nodeConfig.inputs.query({ node: 'pier' })).toMatchObject({ siteName: host })
  const anna = apiAt(edge.node, (await core.newPerson()).token, host)
  expect(await anna.setup.state.query()).toMatchObject({ isSiteName: true })
  expect(await anna.pagers.add.mutate({ name: 'phone' })).toMatchObject({
    server: `https://${host}:${edge.node.port}`,
    isSiteName: true,
  })
  expect(await servedFingerprint(edge.node, name, root)).toBeNull()
  expect(await edge.node.api().factors.passkeyRequest.mutate({ host })).toMatchObject({ rpId: host })
  await certificate.setAcme.mutate({ ...target, ...pebble.config, names: [host], challenge: 'tls-alpn-01' })
  const { fingerprint, error } = await accepted(core, 'pier')
  expect(error).toBeNull()
  await serves(edge.node, fingerprint, host, pebble.root)
  const isDelivered = async () => !(await certificate.status.query(target)).isDeliveryPending
  await eventually('the delivery', isDelivered)
  edge.line.cut()
  await edge.node.restart()
  await certificate.import.mutate({ ...target, files: pki.upload('pier'), confirm: true })
  expect((await (await commandAt(core))('status --edge pier')).out).toContain('not delivered yet')
  await certificate.remove.mutate(target)
  expect(await isDelivered()).toBe(false)
  expect(await servedFingerprint(edge.node, host, pebble.root)).toBe(fingerprint)
  edge.line.repair()
  await serves(edge.node, null, host, pebble.root)
  await eventually('the removal', isDelivered)
})

test('a site is warned about a short-lived certificate, which is renewed when its link returns', {
  tags: 'full',
}, async () => {
  await using core = await startNode()
  await using edge = await startEdge(core)
  const { certificate } = core.owner.api
  const [host, target] = ['pier.site.test', { edge: 'pier' }]
  const pebble = await startPebble(pki, { tlsPort: edge.node.port, certificateValidityPeriod: 86_400 })
  const status = () => certificate.status.query(target)
  await certificate.setAcme.mutate({ ...target, ...pebble.config, names: [host], challenge: 'tls-alpn-01' })
  const { fingerprint } = await ordered(core, 'pier')
  const alert = await eventually('the alert', () => alertAt(core, 'site-certificate-short-lived'))
  expect(alert).toMatch(/first 8 h .* 72 h, .* 9 days/)
  expect((await status()).warnings).toEqual([alert])

  edge.line.cut()
  await eventually('the outage', async () => {
    await certificate.renew.mutate(target)
    return (await ordered(core, 'pier')).error?.includes('The link to pier is down')
  })
  edge.line.repair()
  await eventually('the renewal', async () => (await status()).certificate?.fingerprint !== fingerprint)
  await serves(edge.node, (await ordered(core, 'pier')).fingerprint, host, pebble.root)
})

test('a joining member serves it, is offered by its site name, and answers automatic renewals', {
  tags: 'full',
}, async () => {
  await using cluster = await startCluster(1)
  const { api, token } = cluster.first.owner
  await api.certificate.import.mutate({ files: pki.upload('first') })
  const member = await cluster.join('node2')
  await cluster.whole()
  await serves(member, first)
  const url = `https://node2.${name}:${member.port}`
  expect((await apiAt(cluster.first, token).auth.me.query()).others).toMatchObject([{ url }])
  expect((await api.auth.me.query()).others[0]?.url).not.toContain(name)

  const pebble = await startPebble(pki, { tlsPort: member.port, certificateValidityPeriod: 30 })
  await api.certificate.setAcme.mutate({
    ...pebble.config,
    names: [name],
    challenge: 'tls-alpn-01',
    confirm: true,
  })
  const { fingerprint, error } = await accepted(cluster.first)
  expect(error).toBeNull()
  await eventually(
    'the renewal',
    async () => ![null, fingerprint].includes(await servedFingerprint(member, name, pebble.root)),
  )
  pebble.stop()
  expect(await eventually('the failure', async () => (await ordered(cluster.first)).error)).toContain(
    'request to the ACME server failed',
  )
})

test('a cluster warns about missing node names, and renews without an unreachable node', {
  tags: 'full',
}, async () => {
  await using cluster = await startCluster(3)
  const [node, third] = [cluster.first, cluster.nodes[2] as TestNode]
  const { certificate, security, alerts } = node.owner.api
  const hasAlert = (code: string) =>
    eventually(code, async () => (await alerts.list.query()).alerts.some((alert) => alert.code === code))
  const { warnings } = await certificate.import.mutate({ files: pki.upload('first') })
  expect(warnings).toEqual([expect.stringContaining('these nodes: node3.')])
  expect(JSON.stringify(await security.report.query())).toContain(warnings[0])
  await hasAlert('site-certificate-failover')

  // Pebble validates all names at 1 address, so this proxy routes by SNI.
  const tlsPort = await freePort()
  const proxy = createServer((client) =>
    client.once('data', (hello) => {
      const server = connect((hello.includes('node3.') ? third : node).port, '127.0.0.1')
      server.on('error', () => client.destroy()).write(hello)
      client
        .on('error', () => server.destroy())
        .pipe(server)
        .pipe(client)
    }),
  ).listen(tlsPort, '127.0.0.1')
  onTestFinished(() => void proxy.close())
  const pebble = await startPebble(pki, { tlsPort })
  const names = [name, ...[1, 2, 3].map((n) => `node${n}.${name}`)]
  await third.stop()
  await cluster.missed(third)
  await certificate.setAcme.mutate({ ...pebble.config, names, challenge: 'tls-alpn-01' })
  expect((await accepted(node)).error).toBeNull()
  expect(await certificate.status.query({})).toMatchObject({
    certificate: { names: names.slice(0, 3) },
    warnings: [expect.stringContaining(`unreachable nodes: node3.${name}`)],
  })
  await hasAlert('site-certificate-partial')
  await third.startAgain()
  await eventually('all names', async () => (await certificate.status.query({})).warnings.length === 0)
  await serves(third, (await ordered(node)).fingerprint, `node3.${name}`, pebble.root)
})

test('gateways and worker processes serve the core’s certificate', { tags: 'full' }, async () => {
  await using node = await startNode({
    env: { HOLDFAST_SERVICES: services.filter((each) => each !== 'messaging').join() },
  })
  const worker = new Daemon(node.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  await using _ = { [Symbol.asyncDispose]: async () => void (await worker.end('SIGKILL')) }
  await worker.started()
  await node.owner.api.certificate.import.mutate({ files: pki.upload('first') })
  await serves(worker, first)
  const input = { name: 'gateway', channels: null, isNumbered: true }
  const { code } = await node.owner.api.grants.create.mutate({ call: { action: 'edges.invite', input } })
  await using gateway = await startNode({
    setUp: false,
    env: { HOLDFAST_GATEWAY_CODE_FILE: pki.write('code', code) },
  })
  await serves(gateway, first)
  expect(await servedFingerprint(gateway, 'localhost', node.ca)).not.toBeNull()
})
