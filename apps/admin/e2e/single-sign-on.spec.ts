/** Single sign-on against a real OpenID provider with a private CA. The tests share 1 node and run in order. */
import { execFileSync } from 'node:child_process'
import type { Page } from '@playwright/test'
import {
  providerPassword,
  startOidcProvider,
  type TestProvider,
} from '../../node/test/identity/oidc-provider.ts'
import { startSlapd } from '../../node/test/identity/slapd.ts'
import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode, type TestNode } from './node.ts'
import { renewSession } from './renew-session.ts'

test.describe.configure({ mode: 'serial' })

let node: TestNode
let provider: TestProvider

test.beforeAll(async () => {
  node = await startNode()
  provider = await startOidcProvider({ redirectUris: [`${node.url}/sso`] })
})

test.afterAll(async () => {
  await provider[Symbol.asyncDispose]()
  await node[Symbol.asyncDispose]()
})

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const field = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true })
const providerButton = (page: Page) => button(page, 'Sign in with Harbour ID')

async function signInAtProvider(page: Page, user: string): Promise<void> {
  await field(page, 'User').fill(user)
  await page.getByLabel('Password').fill(providerPassword)
  await button(page, 'Sign in').click()
}

test('an owner tests and saves a provider, and the secret is not shown again', async ({ page, context }) => {
  await signIn(context, node)
  await asOwner(node, (call) => call('groups.create', { name: 'bridge' }))
  await page.goto(`${node.url}/settings?tab=single-sign-on`)
  await expect(page.getByRole('list', { name: 'Redirect URIs' })).toContainText(`${node.url}/sso`)
  await field(page, 'Issuer URL').fill(provider.issuer.replace('https', 'http'))
  await field(page, 'Client ID').fill(provider.clientId)
  await button(page, 'Test connection').click()
  await expect(page.getByText('Must be an https:// URL without a query.')).toBeVisible()

  await field(page, 'Issuer URL').fill(provider.issuer)
  await field(page, 'Client secret').fill('not the secret')
  await button(page, 'Test connection').click()
  const result = page.getByRole('region', { name: 'Connection test' })
  await expect(result).toContainText('Connection test failed')
  await expect(result.getByRole('listitem').first()).toContainText(/certificate/)

  await page.locator('input[type=file]').setInputFiles(provider.caFile)
  await expect(field(page, 'CA certificate')).toHaveValue(/BEGIN CERTIFICATE/)
  await button(page, 'Test connection').click()
  await expect(result).toContainText('rejected the client ID or secret')

  await field(page, 'Client secret').fill(provider.clientSecret)
  await field(page, 'Provider name').fill('Harbour ID')
  await button(page, 'Add mapping').click()
  await field(page, 'Claim value').fill('watch')
  await page.getByRole('combobox', { name: 'Holdfast group' }).selectOption({ label: 'bridge' })
  await page.getByRole('combobox', { name: 'Role' }).selectOption('auditor')
  await button(page, 'Save and turn on').click()
  await expect(result.getByText(/Connection test passed$/)).toBeInViewport()
  await expect(result).toContainText(/Node’s time.*\d\d:\d\d:\d\d.*Provider’s time.*\d\d:\d\d:\d\d/)
  await expect(field(page, 'Client secret')).toHaveValue('')
  await expectAccessible(page)

  await field(page, 'Login name claim').fill('upn')
  await page.getByRole('checkbox', { name: 'Use only the ID token' }).check()
  await field(page, 'Groups claim').fill('roles')
  await button(page, 'Test connection').click()
  await expect(result.getByRole('img', { name: 'Warning' })).toHaveCount(2)
  await button(page, 'Discard changes').click()

  await field(page, 'Client ID').fill('another')
  await button(page, 'Save').click()
  await expect(page.getByText('Enter the secret again')).toBeVisible()
  await button(page, 'Discard changes').click()
  await field(page, 'Required group').fill('everybody')
  await button(page, 'Save').click()
  await expect(result.getByText(/Connection test passed$/)).toBeVisible()
})

test('a user signs in, re-authenticates at the provider, and then needs a second factor', async ({
  page,
  context,
}) => {
  await page.goto(`${node.url}/login?next=${encodeURIComponent('/settings?tab=single-sign-on')}`)
  await expect(providerButton(page)).toBeVisible()
  await providerButton(page).click()
  await button(page, 'Deny').click()
  await expect(page.getByRole('main').getByRole('alert')).toContainText('Single sign-on failed')
  await expect(page).toHaveURL(`${node.url}/sso`)
  await expectAccessible(page)
  await page.getByRole('link', { name: 'Back to sign-in' }).click()

  await providerButton(page).click()
  const callback = page.waitForRequest(/\/sso\?code=/)
  await signInAtProvider(page, 'kari')
  // The mapping made her an auditor, who may only read.
  await expect(page.getByText('Only an owner can change these settings.')).toBeVisible()
  await expect(field(page, 'Issuer URL')).toBeDisabled()
  await page.goto((await callback).url())
  await expect(page.getByText('No sign-in is in progress in this tab.')).toBeVisible()

  // A provider session that is 1 h old signs her in without a form, which does not count as re-authentication.
  const cookie = (await context.cookies()).find(({ name }) => name === '_session')
  const session = await provider.provider.Session.find(cookie?.value ?? '')
  if (session?.loginTs === undefined) throw new Error('The provider has no session.')
  session.loginTs -= 3600
  await session.persist()
  await context.clearCookies({ name: /holdfast/i })
  await page.goto(`${node.url}/login?next=/account`)
  await providerButton(page).click()
  await expect(page.getByText('You sign in with Harbour ID.')).toBeVisible()
  // Auditors receive no messages, so they have no pagers.
  await expect(page.getByRole('heading', { name: 'Pagers' })).toBeHidden()
  await button(page, 'Add an authenticator app').click()
  const dialog = page.getByRole('dialog', { name: 'Add an authenticator app' })
  const secret = ((await dialog.locator('.hf-code-wrap').textContent()) ?? '').replaceAll(' ', '')
  const appCode = (aheadSeconds: number) => {
    const now = `@${Math.floor(Date.now() / 1000) + aheadSeconds}`
    return execFileSync('oathtool', ['--totp', '--base32', secret, '--now', now], { encoding: 'utf8' }).trim()
  }
  await field(page, 'Code from the app').fill(appCode(0))
  await button(page, 'Add app').click()
  await expect(providerButton(page)).toBeVisible()
  const [popup] = await Promise.all([context.waitForEvent('page'), providerButton(page).click()])
  await Promise.all([popup.waitForEvent('close'), signInAtProvider(popup, 'kari')])
  await expect(page.getByText('Authenticator app added')).toBeVisible()

  await context.clearCookies({ name: /holdfast/i })
  await page.goto(`${node.url}/login?next=/account`)
  await providerButton(page).click()
  await field(page, 'Authenticator code').fill('000000')
  await button(page, 'Sign in').click()
  await expect(page.getByText('The code is incorrect or was already used')).toBeVisible()
  await field(page, 'Authenticator code').fill(appCode(30))
  await button(page, 'Sign in').click()
  await expect(page.getByText('You sign in with Harbour ID.')).toBeVisible()
})

test('a local user links the account, and approves a terminal', async ({ page, context, request }) => {
  const person = await addPerson(node)
  await signIn(context, node, person)
  await page.goto(`${node.url}/account`)
  await button(page, 'Link account…').click()
  await button(page, 'Link account').click()
  await signInAtProvider(page, 'nils')
  await expect(page.getByText(`The account ${person.name} is linked`)).toBeVisible()
  await page.getByRole('link', { name: 'Back to my account' }).click()
  await expect(page.getByText('You sign in with Harbour ID.')).toBeVisible()
  await expect(mutate(context.request, node, 'auth.login', person)).rejects.toThrow('wrong-credentials')
  // The provider still knows the user, so its window closes by itself.
  await renewSession(page, () => providerButton(page).click())

  await context.clearCookies()
  const { code, secret } = await mutate<{ code: string; secret: string }>(request, node, 'terminals.ask')
  await page.goto(`${node.url}/terminal?method=sso`)
  await field(page, 'Code').fill(code)
  await button(page, 'Continue').click()
  await expect(page.getByText(/is requesting to sign in as you/)).toBeVisible()
  await providerButton(page).click()
  await signInAtProvider(page, 'nils')
  await expect(page.getByText(`The terminal is signing in as ${person.name}`)).toBeVisible()
  await expectAccessible(page)
  const { ticket } = await mutate<{ ticket: string }>(request, node, 'terminals.answer', { secret })
  expect(await mutate(request, node, 'oidc.login', { ticket })).toMatchObject({ person: { id: person.id } })
})

test('removing the provider clears the form and the sign-in button', async ({ page, context }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/settings?tab=single-sign-on`)
  await button(page, 'Remove provider…').click()
  await button(page, 'Remove provider').click()
  await expect(field(page, 'Issuer URL')).toHaveValue('')
  await context.clearCookies()
  await Promise.all([page.waitForResponse(/oidc\.offer/), page.goto(`${node.url}/login`)])
  await expect(button(page, 'Sign in with a passkey')).toBeVisible()
  await expect(providerButton(page)).toBeHidden()
})

test('the sign-in page explains a directory outage', async ({ page }) => {
  await using slapd = await startSlapd()
  const { config, bindPassword } = slapd
  await asOwner(node, (call) => call('ldap.set', { version: 0, config, bindPassword }))
  await slapd.stop()
  await page.goto(`${node.url}/login`)
  await field(page, 'Login name').fill('astrid')
  await field(page, 'Password').fill('any password')
  await button(page, 'Sign in').click()
  await expect(page.getByRole('main').getByRole('alert')).toContainText('The directory is unreachable')
})
