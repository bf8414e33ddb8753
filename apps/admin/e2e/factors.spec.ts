/** Second factors as people meet them: an app's codes are those of `oathtool`. */
import { execFileSync, spawn } from 'node:child_process'
import type { Page } from '@playwright/test'
import { addPerson, asOwner, type Credentials, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { holdfast, nodeName, owner, runHoldfast, startNode } from './node.ts'
import { renewSession } from './renew-session.ts'
import { addChannel, write } from './talk.ts'

/** The facility's domain, as it is made from its name. */
const site = 'north-harbour.internal'

test.beforeEach(({ guard }) => guard.allowDomain(site))

/** What an app shows that is so many periods ahead. A code is good once, so each use takes the next one. */
function appCode(secret: string, ahead = 0): string {
  const at = `@${Math.floor(Date.now() / 1000) + ahead * 30}`
  return execFileSync('oathtool', ['--totp', '--base32', secret, '--now', at], { encoding: 'utf8' }).trim()
}

/** Adds an app on the account page. @returns its secret */
async function addApp(page: Page): Promise<string> {
  await page.getByRole('button', { name: 'Add an authenticator app' }).click()
  const dialog = page.getByRole('dialog', { name: 'Add an authenticator app' })
  const secret = ((await dialog.locator('.hf-code-wrap').textContent()) ?? '').replaceAll(' ', '')
  await expect(dialog.getByText(/The node’s time is \d\d:\d\d:\d\d/)).toBeVisible()
  await expectAccessible(page)
  const code = dialog.getByRole('textbox', { name: 'Code from the app' })
  await code.fill('000000')
  await dialog.getByRole('button', { name: 'Add app' }).click()
  await expect(dialog.getByText('The code is incorrect.')).toBeVisible()
  await code.fill(appCode(secret))
  await dialog.getByRole('button', { name: 'Add app' }).click()
  await expect(page.getByText('Authenticator app added')).toBeVisible()
  return secret
}

async function enterPassword(page: Page, { name, password }: Credentials): Promise<void> {
  await page.getByRole('textbox', { name: 'Login name' }).fill(name)
  await page.getByRole('textbox', { name: 'Password', exact: true }).fill(password)
  await page.getByRole('button', { name: 'Sign in', exact: true }).click()
}

test('after an app was added, signing in asks for its code, and takes each once', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node, { role: 'operator' })
  await signIn(context, node, person)
  await page.goto(`${node.url}/account`)
  const secret = await addApp(page)
  await expect(page.getByRole('grid', { name: 'Second factors' })).toContainText('Phone')

  await context.clearCookies()
  await page.goto(`${node.url}/login`)
  await enterPassword(page, person)
  await expect(page.getByRole('heading', { name: 'Two-factor authentication' })).toBeVisible()
  await expect(page.getByText(/The node’s time is/)).toBeVisible()
  await expectAccessible(page)
  const next = appCode(secret, 1)
  const code = page.getByRole('textbox', { name: 'Authenticator code' })
  await code.fill(next)
  await page.getByRole('button', { name: 'Sign in', exact: true }).click()
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()

  await context.clearCookies()
  await page.goto(`${node.url}/login`)
  await enterPassword(page, person)
  await code.fill(next)
  await page.getByRole('button', { name: 'Sign in', exact: true }).click()
  await expect(page.getByRole('main').getByRole('alert')).toContainText(
    'The code is incorrect or was already used',
  )
  await expect(code).toHaveValue('')
  await expect(code).toBeFocused()
})

/** A device that keeps passkeys, with an owner who is always there to confirm. */
async function keepPasskeys(page: Page) {
  const session = await page.context().newCDPSession(page)
  await session.send('WebAuthn.enable')
  const { authenticatorId } = await session.send('WebAuthn.addVirtualAuthenticator', {
    options: {
      protocol: 'ctap2',
      transport: 'internal',
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      automaticPresenceSimulation: true,
    },
  })
  return { session, authenticatorId }
}

/** The same device at another page. */
async function takeAlong(from: Awaited<ReturnType<typeof keepPasskeys>>, page: Page): Promise<void> {
  const { credentials } = await from.session.send('WebAuthn.getCredentials', from)
  const { session, authenticatorId } = await keepPasskeys(page)
  for (const credential of credentials)
    await session.send('WebAuthn.addCredential', { authenticatorId, credential })
}

const overview = (page: Page) => page.getByRole('heading', { name: 'Overview', level: 1 })

test('a passkey signs in at every name of the facility, also as the only way, and a recovery code gets back in', async ({
  page,
  context,
}) => {
  await using node = await startNode()
  const at = (name: string, path: string) => `https://${name}:${node.port}${path}`
  const device = await keepPasskeys(page)
  await page.goto(at(`${nodeName}.${site}`, '/login?next=/account'))
  await enterPassword(page, owner)

  await page.getByRole('button', { name: 'Add a passkey' }).click()
  const dialog = page.getByRole('dialog', { name: 'Add a passkey' })
  await dialog.getByRole('textbox', { name: 'Name' }).fill('Laptop')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Create passkey' }).click()
  await expect(page.getByText(`You can use it to sign in at ${site}.`)).toBeVisible()
  await expect(page.getByRole('grid', { name: 'Second factors' })).toContainText('Laptop')

  await page.getByRole('button', { name: 'Use passkeys only' }).click()
  await page.getByRole('button', { name: 'Remove password' }).click()
  await expect(page.getByText('You sign in with a passkey only and have no password.')).toBeVisible()
  await page.getByRole('button', { name: 'Remove Laptop' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(page.getByText('You could not sign in without this passkey')).toBeVisible()
  await page.keyboard.press('Escape')
  await renewSession(page, (dialog) => dialog.getByRole('button', { name: 'Use your passkey' }).click())

  const other = await context.newPage()
  await takeAlong(device, other)
  await other.goto(at(site, '/login'))
  await expectAccessible(other)
  await other.getByRole('button', { name: 'Sign in with a passkey' }).click()
  await expect(overview(other)).toBeVisible()

  // Without DNS there is only the address, for which browsers have no passkeys.
  await other.goto(at('127.0.0.1', '/login'))
  await other.getByRole('button', { name: 'Sign in with a passkey' }).click()
  await expect(
    other.getByText('Passkeys do not work at 127.0.0.1. Open this node by its host name'),
  ).toBeVisible()
  await other.getByRole('button', { name: 'Use a recovery code' }).click()
  await other.getByRole('textbox', { name: 'Login name' }).fill(owner.name)
  await other.getByRole('textbox', { name: 'Recovery code' }).fill(node.recoveryCodes[0] ?? '')
  await other.getByRole('textbox', { name: 'New password', exact: true }).fill('a lantern under nine waves')
  await other.getByRole('textbox', { name: 'Confirm password' }).fill('a lantern under nine waves')
  await other.getByRole('button', { name: 'Set password and sign in' }).click()
  await expect(overview(other)).toBeVisible()
})

test('regression: a passkey of home signs in at an edge node and through a relay @full', async ({ page }) => {
  await using core = await startNode()
  await keepPasskeys(page)
  await page.goto(`https://${site}:${core.port}/login?next=/account`)
  await enterPassword(page, await addPerson(core))
  await page.getByRole('button', { name: 'Add a passkey' }).click()
  await page.getByRole('button', { name: 'Create passkey' }).click()
  await expect(page.getByText(`You can use it to sign in at ${site}.`)).toBeVisible()

  for (const invited of [{ name: 'pier' }, { name: 'gate', isRelay: true }]) {
    const { name } = invited
    const { code } = await asOwner(core, (call) => call<{ code: string }>('edges.invite', invited))
    const dataDir = test.info().outputPath(name)
    await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', name])
    await using node = await startNode({ dataDir, isSetUp: false })
    await page.goto(`https://${name}.${site}:${node.port}/login?next=/messages`)
    await page.getByRole('button', { name: 'Sign in with a passkey' }).click()
    await expect(page).toHaveURL(/:\d+\/messages/)
    await page.goto('about:blank')
  }
})

test('a terminal signs in with a passkey that is shown in a browser', async ({ page, node }, info) => {
  const person = await addPerson(node, { role: 'operator' })
  await keepPasskeys(page)
  const at = (path: string) => `https://${nodeName}.${site}:${node.port}${path}`
  await page.goto(at('/login?next=/account'))
  await enterPassword(page, person)
  await page.getByRole('button', { name: 'Add a passkey' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Create passkey' }).click()
  await expect(page.getByText(`You can use it to sign in at ${site}.`)).toBeVisible()

  const terminal = spawn(
    holdfast,
    ['login', '--url', node.url, '--passkey', '--fingerprint', node.caFingerprint, '--json'],
    { env: { ...process.env, XDG_CONFIG_HOME: info.outputPath(), HOME: info.outputPath() } },
  )
  let [told, printed] = ['', '']
  terminal.stderr.on('data', (chunk) => (told += chunk))
  terminal.stdout.on('data', (chunk) => (printed += chunk))
  const ended = new Promise((done) => terminal.on('close', done))
  await expect(() => expect(told).toMatch(/enter the code \S+, and use your passkey/)).toPass()
  const [, address = '', code = ''] = /Open (\S+) in a browser, enter the code (\S+), and/.exec(told) ?? []
  expect(address).toBe(at('/terminal'))
  await page.goto(address)
  await expectAccessible(page)
  await page.getByRole('textbox', { name: 'Code' }).fill(code)
  await page.getByRole('button', { name: 'Continue' }).click()
  await expect(page.getByText(/holdfast-cli\/\S+ at \S+ is requesting your passkey/)).toBeVisible()
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Use your passkey' }).click()
  await expect(page.getByText('Your passkey was accepted')).toBeVisible()
  expect([await ended, told]).toEqual([0, expect.any(String)])
  expect(JSON.parse(printed)).toMatchObject({ person: { name: person.name } })
})

test('what the rules ask of a role is offered, and after its time nothing else works', async ({
  page,
  context,
  contexts,
}) => {
  await using node = await startNode()
  const person = await addPerson(node, { role: 'operator' })
  await signIn(context, node, person)
  await page.goto(node.url)
  await expect(page.getByText('Add a second factor to protect it')).toBeVisible()
  await page.getByRole('button', { name: 'Not now' }).click()
  await page.reload()
  await expect(overview(page)).toBeVisible()
  await expect(page.getByText('Add a second factor to protect it')).toBeHidden()

  const owners = await contexts.open()
  await signIn(owners, node)
  const settings = await owners.newPage()
  await settings.goto(`${node.url}/settings?tab=second-factor`)
  await settings.getByRole('combobox', { name: 'Operator' }).selectOption('Any second factor')
  await settings.getByRole('button', { name: 'Save', exact: true }).click()
  await expect(settings.getByText('Settings saved')).toBeVisible()
  // The node begins people's time a moment after the rule is stored, and a page asks by itself only now and then.
  await expect(async () => {
    await page.reload()
    await expect(overview(page)).toBeVisible()
    expect(await page.getByText(/Add a second factor by/).count()).toBe(1)
  }).toPass()

  await settings.getByRole('textbox', { name: 'Grace period' }).fill('0')
  await settings.getByRole('button', { name: 'Save', exact: true }).click()
  await expect(async () => {
    // Saves the wait for the page's periodic session check.
    await page.evaluate(() => window.dispatchEvent(new Event('visibilitychange')))
    await expect(page.getByRole('heading', { name: 'Add a second factor to continue' })).toBeVisible({
      timeout: 2000,
    })
  }).toPass()
  await expectAccessible(page)
  await addApp(page)
  await expect(overview(page)).toBeVisible()
})

test('regression: messages connect without a reload when a factor was added after its time @full', async ({
  page,
  context,
}) => {
  await using node = await startNode()
  await keepPasskeys(page)
  const person = await addPerson(node)
  const channel = await addChannel(node, { members: [person.id] })
  await signIn(context, node)
  const { version } = (await (await context.request.get(`${node.url}/trpc/settings.get`)).json()).result.data
  await asOwner(node, (call) =>
    call('settings.update', { version, factorRules: { member: 'factor' }, factorGraceDays: 0 }),
  )
  await page.goto(`https://${site}:${node.port}/login?next=/messages%3Fid%3D${channel.id}`)
  await enterPassword(page, person)
  await expect(page.getByRole('heading', { name: 'Add a second factor to continue' })).toBeVisible({
    timeout: 60_000,
  })
  await page.getByRole('button', { name: 'Add a passkey' }).click()
  await page.getByRole('button', { name: 'Create passkey' }).click()
  await expect(page.getByRole('textbox', { name: `Message ${channel.name}` })).toBeVisible()
  await write(page, channel.name, 'Back again')
})

test('the helpdesk resets a factor with the approval of a second person', async ({
  page: own,
  context,
  contexts,
  node,
}) => {
  const person = await addPerson(node, { displayName: 'Lost Phone' })
  await signIn(context, node, person)
  await own.goto(`${node.url}/account`)
  await addApp(own)
  for (const title of ['Request approval', 'Reset']) {
    const helper = await addPerson(node, { role: 'helpdesk' })
    const desk = await contexts.open()
    await signIn(desk, node, helper)
    const page = await desk.newPage()
    await page.goto(`${node.url}/people?id=${person.id}`)
    await page.getByRole('button', { name: 'Reset second factor…' }).click()
    const dialog = page.getByRole('dialog', { name: 'Reset the second factor for Lost Phone?' })
    await expectAccessible(page)
    await dialog.getByRole('button', { name: title }).click()
    await expect(dialog).toBeHidden()
  }
  await signIn(context, node, person)
  await own.goto(node.url)
  await own.getByRole('button', { name: /Inbox, \d new/ }).click()
  await expect(own.getByText('Your second factors were removed')).toBeVisible()
})
