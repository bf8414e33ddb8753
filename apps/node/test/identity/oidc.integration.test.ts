/** Single sign-on at a running node, against a real provider. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Api, createApi } from '@holdfast/api/client/api'
import { newCodeSecret } from '@holdfast/api/contract/factors'
import type { OidcConfig, OidcRedirect } from '@holdfast/api/contract/oidc'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { codeOf } from '../../src/services/identity/factors/factors-fixture.ts'
import { runCommand } from '../command.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, ownerName, type TestNode } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { caFile, tempFolder, terminal } from '../terminal.ts'
import { startOidcProvider, type TestProvider } from './oidc-provider.ts'
import { omitAuthTime } from './oidc-quirks.ts'

const shared = sharedNode({ policy: { deviceApproval: 'auto' } })
let provider: TestProvider
beforeAll(async () => {
  provider = await startOidcProvider({ redirectUris: [`${shared.node.url}/sso`] })
  await shared.node.owner.api.oidc.set.mutate({ version: 0, ...provider.settings })
})
afterAll(() => provider[Symbol.asyncDispose]())

const refused = (code: string, message = /./) =>
  expect.objectContaining({ code, message: expect.stringMatching(message) })

/** Unlike `TestNode.api`, it does not re-authenticate with a password. */
const apiAt = (node: TestNode, token?: string): Api =>
  createApi({ urls: [node.url], fetch: node.http().fetch, ...(token && { token }) })

async function visit({ url, flow }: OidcRedirect, user: string, browser = provider.browser()) {
  return { flow, query: (await browser.authorize(url, user)).query }
}

async function ticketOf(user: string, browser = provider.browser(), node = shared.node): Promise<string> {
  const { oidc } = apiAt(node)
  const finished = await oidc.finish.mutate(
    await visit(await oidc.begin.mutate({ purpose: 'sign-in' }), user, browser),
  )
  return finished.purpose === 'sign-in' ? finished.ticket : expect.unreachable()
}

async function signIn(user: string, browser = provider.browser(), node = shared.node) {
  const session = await apiAt(node).oidc.login.mutate({ ticket: await ticketOf(user, browser, node) })
  return { ...session.person, token: session.token ?? '', api: apiAt(node, session.token) }
}

function addUser(name: string, groups: string[] = []): string {
  provider.users.set(name, { preferred_username: name, groups })
  return name
}

async function configure(changes: Partial<OidcConfig>): Promise<void> {
  const { oidc } = shared.node.owner.api
  const { version } = await oidc.get.query()
  await oidc.set.mutate({ version, config: { ...provider.settings.config, ...changes } })
}

const audited = async (action: string) =>
  (await shared.node.owner.api.audit.exportEvents.query({ action })).rows

/** Makes the provider's ID tokens report an old authentication, as after a reused session. */
function ageProviderSessions(): Disposable {
  const { IdToken } = provider.provider
  const { issue } = IdToken.prototype
  IdToken.prototype.issue = function (options) {
    this.set('auth_time', Math.floor(Date.now() / 1000) - 3600)
    return issue.call(this, options)
  }
  return { [Symbol.dispose]: () => Object.assign(IdToken.prototype, { issue }) }
}

test('the first sign-in creates the account, and later ones follow its groups and survive a rename', async () => {
  const { api } = shared.node.owner
  const { id: group } = await api.groups.create.mutate({ name: 'bridge' })
  await configure({ mappings: [{ external: 'watch', group, role: 'operator' }] })
  const groupsOf = async (id: string) => (await api.people.get.query({ id })).groups.map(({ name }) => name)
  const kari = await signIn('kari')
  expect(kari).toMatchObject({ name: 'kari', displayName: 'Kari Nordmann', role: 'operator' })
  expect(await groupsOf(kari.id)).toEqual(['bridge'])
  expect((await audited('auth.login')).at(-1)).toMatchObject({
    actorName: 'kari',
    detail: { method: 'oidc' },
  })
  provider.users.set('kari', { preferred_username: 'kari.berg', name: 'Kari Berg' })
  expect(await signIn('kari')).toMatchObject({ id: kari.id, displayName: 'Kari Berg', role: 'member' })
  expect(await groupsOf(kari.id)).toEqual([])
})

test('a replayed callback, code or ticket opens no second session', async () => {
  const { oidc } = apiAt(shared.node)
  const callback = await visit(await oidc.begin.mutate({ purpose: 'sign-in' }), 'nils')
  const other = await oidc.begin.mutate({ purpose: 'sign-in' })
  await expect(oidc.finish.mutate({ ...callback, flow: other.flow })).rejects.toEqual(
    refused('wrong-code', /not started in this browser/),
  )
  await oidc.finish.mutate(callback)
  await expect(oidc.finish.mutate(callback)).rejects.toEqual(refused('wrong-code', /already used/))
  const query = new URLSearchParams(callback.query)
  query.set('state', new URL(other.url).searchParams.get('state') ?? '')
  await expect(oidc.finish.mutate({ flow: other.flow, query: `?${query}` })).rejects.toEqual(
    refused('wrong-code', /authorization code/),
  )
  const ticket = await ticketOf('nils')
  const { token } = await oidc.login.mutate({ ticket })
  await expect(oidc.login.mutate({ ticket })).rejects.toEqual(refused('wrong-code', /already used/))
  expect(await apiAt(shared.node, token).auth.sessions.query()).toHaveLength(1)
})

test('a taken name, a suspended account and a missing required group are refused and audited', async () => {
  await expect(signIn(addUser(ownerName))).rejects.toEqual(refused('name-taken'))
  const { id } = await signIn(addUser('sven'))
  const ticket = await ticketOf('sven')
  await shared.node.owner.api.people.suspend.mutate({ id, reason: 'left' })
  await expect(signIn('sven')).rejects.toEqual(refused('forbidden', /suspended/))
  await expect(apiAt(shared.node).oidc.login.mutate({ ticket })).rejects.toEqual(
    refused('forbidden', /suspended/),
  )
  await configure({ requiredGroup: 'everybody' })
  await expect(signIn(addUser('guest'))).rejects.toEqual(refused('forbidden', /group everybody/))
  await signIn('nils')
  await configure({})
  expect(await audited('sso.refused')).toMatchObject(
    [ownerName, 'sven', 'guest'].map((name) => ({ detail: { name } })),
  )
})

test('a reused provider session is no re-authentication, and neither is another user’s sign-in', async () => {
  const browser = provider.browser()
  const aged = ageProviderSessions()
  const { api } = await signIn(addUser('rita'), browser)
  const privileged = () => api.auth.renewRecoveryCodes.mutate({})
  const reauthenticate = async (user: string, using = provider.browser()) =>
    api.oidc.finish.mutate(
      await visit(await api.oidc.begin.mutate({ purpose: 'reauthenticate' }), user, using),
    )
  try {
    await expect(reauthenticate('rita')).rejects.toEqual(refused('forbidden', /prompt=login/))
  } finally {
    aged[Symbol.dispose]()
  }
  await expect(reauthenticate('nils')).rejects.toEqual(refused('forbidden', /different user/))
  await expect(api.oidc.prove.mutate({ ticket: await ticketOf('nils') })).rejects.toEqual(
    refused('forbidden', /different user/),
  )
  await expect(privileged()).rejects.toEqual(refused('proof-needed'))
  const { url, flow } = await api.oidc.begin.mutate({ purpose: 'reauthenticate' })
  const { query, sawForm } = await browser.authorize(url, 'rita')
  expect(sawForm).toBe(true)
  await expect(apiAt(shared.node).oidc.finish.mutate({ flow, query })).rejects.toEqual(refused('wrong-code'))
  await api.oidc.finish.mutate({ flow, query })
  expect((await privileged()).recoveryCodes).not.toEqual([])
})

test('the second-factor policy applies, and the provider cannot replace a factor', async () => {
  await configure({ mappings: [{ external: 'desk', role: 'helpdesk' }] })
  const { settings } = shared.node.owner.api
  const { version } = await settings.get.query()
  await settings.update.mutate({ version, factorRules: { helpdesk: 'factor' }, factorGraceDays: 0 })
  const { api } = await signIn(addUser('hanna', ['desk']))
  await eventually('the grace period ends', async () => (await api.auth.me.query()).factorDue?.isOver)
  await expect(api.people.list.query()).rejects.toEqual(refused('factor-required'))
  const secret = newCodeSecret()
  const code = (ahead: number) => codeOf(secret, Math.floor(Date.now() / 30_000) + ahead)
  await api.factors.addCode.mutate({ name: 'phone', secret, code: code(0) })
  const ticket = await ticketOf('hanna')
  const { login } = apiAt(shared.node).oidc
  await expect(login.mutate({ ticket })).rejects.toEqual(refused('code-needed'))
  await expect(login.mutate({ ticket, factor: { kind: 'code', code: code(100) } })).rejects.toEqual(
    refused('wrong-credentials'),
  )
  await expect(api.oidc.prove.mutate({ ticket })).rejects.toEqual(refused('conflict', /second factor/))
  expect((await login.mutate({ ticket, factor: { kind: 'code', code: code(1) } })).person.name).toBe('hanna')
})

test('without auth_time, users can add a required factor, and others re-authenticate only by a setting', async () => {
  await using dex = await startOidcProvider({ redirectUris: [`${shared.node.url}/sso`] })
  omitAuthTime(dex)
  const { oidc, settings } = shared.node.owner.api
  const save = async ({ settings: saved }: TestProvider, changes: Partial<OidcConfig> = {}) =>
    oidc.set.mutate({
      ...saved,
      version: (await oidc.get.query()).version,
      config: { ...saved.config, ...changes },
    })
  onTestFinished(async () => void (await save(provider)))
  await save(dex, { mappings: [{ external: 'fitters', role: 'installer' }] })
  const requireFactor = async (factorGraceDays: number) => {
    const { version } = await settings.get.query()
    await settings.update.mutate({ version, factorRules: { installer: 'factor' }, factorGraceDays })
  }
  const enter = (name: string, groups: string[]) => {
    dex.users.set(name, { preferred_username: name, groups })
    return signIn(name, dex.browser())
  }
  const reauthenticate = async ({ api, name }: { api: Api; name: string }) =>
    api.oidc.finish.mutate(
      await visit(await api.oidc.begin.mutate({ purpose: 'reauthenticate' }), name, dex.browser()),
    )
  const enrol = ({ api }: { api: Api }, secret = newCodeSecret()) =>
    api.factors.addCode.mutate({
      name: 'phone',
      secret,
      code: codeOf(secret, Math.floor(Date.now() / 30_000)),
    })

  await requireFactor(7)
  const early = await enter('early', ['fitters'])
  await expect(enrol(early)).rejects.toEqual(refused('proof-needed'))
  await reauthenticate(early)
  await enrol(early)
  await requireFactor(0)
  await enrol(await enter('late', ['fitters']))

  const free = await enter('free', [])
  await expect(reauthenticate(free)).rejects.toEqual(refused('forbidden', /auth_time/))
  await save(dex, { trustPromptLogin: true })
  expect((await save(dex)).config?.trustPromptLogin).toBe(true)
  expect((await audited('sso.configured')).at(-1)?.detail).toMatchObject({ trustPromptLogin: true })
  await reauthenticate(free)
  await enrol(free)
  expect((await save(dex, { trustPromptLogin: false })).config?.trustPromptLogin).toBe(false)
})

test('users link their own account, but not an owner’s, and not to a linked identity', async () => {
  const { node } = shared
  const local = await node.newPerson({ name: 'lars' })
  const link = async (user: string) =>
    local.api.oidc.finish.mutate(await visit(await local.api.oidc.beginLink.mutate(), user))
  await expect(node.owner.api.oidc.beginLink.mutate()).rejects.toEqual(refused('conflict', /owner/))
  await signIn('nils')
  await expect(link('nils')).rejects.toEqual(refused('conflict'))
  await configure({ requiredGroup: 'everybody' })
  await expect(link(addUser('l.olsen'))).rejects.toEqual(refused('forbidden'))
  await node.signIn('lars')
  await configure({})
  expect(await link('l.olsen')).toEqual({ purpose: 'link', name: 'lars' })
  expect((await signIn('l.olsen')).id).toBe(local.id)
  await expect(node.signIn('lars')).rejects.toEqual(refused('wrong-credentials'))
  const ticket = await ticketOf('l.olsen')
  await node.owner.api.identities.unlink.mutate({ personId: local.id, provider: 'oidc' })
  await expect(apiAt(node).oidc.login.mutate({ ticket })).rejects.toEqual(
    refused('forbidden', /no longer linked/),
  )
})

test('a terminal signs in and re-authenticates through the browser', async () => {
  const { node } = shared
  await configure({ mappings: [{ external: 'security', role: 'security' }] })
  const env = { XDG_CONFIG_HOME: tempFolder() }
  const { oidc } = apiAt(node)
  const run = (...args: string[]) =>
    runCommand(args, {
      env,
      onError: async (text) => {
        const [, code] = /terminal\?method=sso in a browser, enter the code (\S+),/.exec(text) ?? []
        if (code)
          await oidc.finish.mutate(
            await visit(await oidc.begin.mutate({ purpose: 'terminal', code }), 'tove'),
          )
      },
    })
  addUser('tove', ['security'])
  {
    using _ = ageProviderSessions()
    const login = await run('login', '--sso', '--url', node.url, '--ca', caFile(node), '--json')
    expect(JSON.parse(login.out)).toMatchObject({ person: { name: 'tove' }, binding: 'bound' })
  }
  expect(await run('recovery-codes', 'renew')).toMatchObject({
    code: 0,
    err: expect.stringContaining('Re-authenticate with single sign-on'),
  })
}, 120_000)

test('the commands test before saving, and keep the secret only for the same provider', async () => {
  const run = await terminal(shared.node, ownerName)
  const secretFile = join(tempFolder(), 'secret')
  const set = [
    'sso',
    'set',
    '--issuer',
    provider.issuer,
    '--client-id',
    provider.clientId,
    '--ca',
    provider.caFile,
    '--client-secret-file',
    secretFile,
  ]
  await run('sso', 'remove')
  expect(await apiAt(shared.node).oidc.offer.query()).toBeNull()
  writeFileSync(secretFile, 'wrong')
  await expect(run(...set)).rejects.toThrow(/Nothing was saved[\s\S]*FAILED +Client/)
  writeFileSync(secretFile, `${provider.clientSecret}\n`)
  expect(await run(...set)).toMatch(
    /Node time: .* UTC\nProvider time: .* UTC\n[\s\S]*node1.testbed.internal:\d+\/sso/,
  )
  await run('sso', 'map', 'watch', '--role', 'auditor')
  expect(await run('sso', 'show')).toMatch(/Client secret: +saved[\s\S]*watch .*auditor/)
  expect(await run.json('sso', 'test')).toMatchObject([{ ok: true }])
  const config = { ...provider.settings.config, issuer: `${provider.issuer}/other` }
  await expect(shared.node.owner.api.oidc.test.mutate({ config })).rejects.toEqual(
    refused('bad-request', /enter the client secret/),
  )
}, 120_000)

test('users sign in through an edge node, and the client secret is in no answer, log, audit event or file', async () => {
  const { node } = shared
  const { api } = node.owner
  await using edge = await startEdge(node)
  const client = await provider.provider.Client.find(provider.clientId)
  client?.redirectUris?.push(`${edge.node.url}/sso`)
  const eva = await signIn(addUser('eva'), provider.browser(), edge.node)
  await edge.node.connect({ ...eva, password: '', sessionId: '' })
  edge.line.cut()
  await eventually('the button is hidden', () =>
    apiAt(edge.node)
      .oidc.offer.query()
      .then(
        () => false,
        ({ code }) => code === 'busy',
      ),
  )
  expect((await eva.api.auth.me.query()).name).toBe('eva')

  const filesOf = ({ dataDir }: TestNode) =>
    readdirSync(dataDir, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
      .join('')
  const answers = [
    await api.oidc.get.query(),
    await api.oidc.test.mutate({}),
    await api.settings.get.query(),
    await audited('sso.'),
  ]
  const [core, atEdge] = [filesOf(node), filesOf(edge.node)]
  for (const text of [JSON.stringify(answers), node.log, edge.node.log, core, atEdge])
    for (const secret of [provider.clientSecret, encodeURIComponent(provider.clientSecret)])
      expect(text.includes(secret)).toBe(false)
  expect([core.includes('sealedSecret'), atEdge.includes('sealedSecret')]).toEqual([true, false])
}, 120_000)
