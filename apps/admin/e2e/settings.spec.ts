import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { freePorts } from '../../node/test/free-ports.ts'
import { settingsTabs } from '../lib/paths.ts'
import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner, startNode } from './node.ts'

test('every section can be read in both themes @full', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/settings`)
  const links = page.getByRole('navigation', { name: 'Settings' }).getByRole('link')
  await expect(links).toHaveCount(settingsTabs.length)
  for (const link of await links.all()) {
    await link.click()
    await expect(
      page.getByRole('heading', { name: (await link.textContent()) ?? '', exact: true }),
    ).toBeVisible()
    await expectAccessible(page)
  }
  for (const [path, heading] of [
    ['/nodes?tab=discovery', 'Network interfaces'],
    ['/account', 'Active sessions'],
  ]) {
    await page.goto(node.url + path)
    await expect(page.getByRole('heading', { name: heading })).toBeVisible()
    await expectAccessible(page)
  }
})

test('the facility’s rules are checked, saved, and never overwrite a newer version', async ({
  page,
  context,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  await page.goto(`${node.url}/settings?tab=sign-in`)
  const lockOut = page.getByLabel('Lock after')
  await expect(page.getByRole('button', { name: 'Save', exact: true })).toBeDisabled()
  await lockOut.fill('1')
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  await expect(page.getByText('Must be at least 3.')).toBeVisible()
  await expect(lockOut).toBeFocused()
  await lockOut.fill('7')
  const open = (name: string) => page.getByRole('link', { name, exact: true }).click()
  const save = async () => {
    await page.getByRole('button', { name: 'Save', exact: true }).click()
    await expect(page.getByRole('button', { name: 'Discard changes' })).toBeHidden()
  }
  await save()
  await expect(page.getByText('Settings saved')).toBeVisible()
  await open('General')
  await page.getByLabel('Facility name').fill('South Harbour')
  await save()
  await expect(page.getByRole('banner')).toContainText('South Harbour')
  await open('Retention')
  await page.getByLabel('for a number of days').first().check()
  await page.getByLabel('Days to keep messages').fill('90')
  await save()
  await page.reload()
  await expect(page.getByLabel('Days to keep messages')).toHaveValue('90')
  await open('Sign-in')
  await expect(lockOut).toHaveValue('7')

  await lockOut.fill('8')
  const version = await asOwner(node, async (call) => {
    for (let guess = 0; guess < 10; guess += 1) {
      const saved = await call<{ version: number }>('settings.update', {
        version: guess,
        sessionDays: 12,
      }).catch(() => null)
      if (saved !== null) return saved.version
    }
    return null
  })
  expect(version).not.toBeNull()
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  await expect(page.getByRole('main').getByRole('alert')).toContainText('check this section and save again')
  // Regression: the reason stood out of sight, and what had been typed was thrown away.
  const load = page.getByRole('button', { name: 'Load their changes' })
  await expect(load).toBeInViewport({ ratio: 1 })
  await load.click()
  await expect(page.getByLabel('Session lifetime')).toHaveValue('12')
  await expect(lockOut).toHaveValue('8')
  await save()

  await test.step('discovery shows each interface with a reason and takes static peers', async () => {
    await page.goto(`${node.url}/nodes?tab=discovery`)
    const loopback = page
      .getByRole('grid', { name: 'Network interfaces' })
      .getByRole('row', { name: /^lo\b/ })
    await expect(loopback).toContainText('No')
    await expect(loopback).toContainText(/loopback/i)
    const peers = page.getByLabel('Static peers')
    const [first, second] = await freePorts(2)
    await peers.fill(`localhost:${first}\n127.0.0.1`)
    await page.getByRole('button', { name: 'Save', exact: true }).click()
    await expect(page.getByText('Entry 2: must be host:port, for example')).toBeVisible()
    await peers.fill(`127.0.0.1:${first}\nlocalhost:${second}`)
    await page.getByRole('button', { name: 'Save', exact: true }).click()
    await expect(page.getByText('Discovery settings saved')).toBeVisible()
    await page.reload()
    await expect(peers).toHaveValue(`127.0.0.1:${first}\nlocalhost:${second}`)
  })
})

test('the CA certificate is the one whose fingerprint is shown', async ({ page, context, node }) => {
  await signIn(context, node, await addPerson(node))
  await page.goto(`${node.url}/settings?tab=certificates`)
  await expect(page.getByText(node.caFingerprint)).toBeVisible()
  const pem = await (await context.request.get(`${node.url}/ca.pem`)).text()
  expect(new X509Certificate(pem).fingerprint256).toBe(node.caFingerprint)
  await page.getByRole('combobox', { name: 'System' }).selectOption('Firefox')
  await expect(page.getByRole('link', { name: 'Download holdfast-ca.pem' })).toHaveAttribute(
    'href',
    '/ca.pem',
  )
  await page.getByRole('combobox', { name: 'System' }).selectOption('Debian, Ubuntu')
  await expect(page.getByText('sudo update-ca-certificates')).toBeVisible()
})

test('a member sees the certificates and no other section', async ({ page, context, node }) => {
  await signIn(context, node, await addPerson(node))
  await page.goto(`${node.url}/settings?tab=facility`)
  await expect(page.getByRole('heading', { name: 'You do not have access to this page' })).toBeVisible()
  await page.goto(`${node.url}/settings`)
  await expect(page.getByRole('navigation', { name: 'Settings' }).getByRole('link')).toHaveText([
    'Certificates',
  ])
})

test('who may not change the rules can read them', async ({ page, context, node }) => {
  await signIn(context, node, await addPerson(node, { role: 'operator' }))
  await page.goto(`${node.url}/settings?tab=sign-in`)
  await expect(page.getByText('Only an owner or security officer can change these settings')).toBeVisible()
  await expect(page.getByLabel('Lock after')).toBeDisabled()
  await expect(page.getByRole('button', { name: 'Save', exact: true })).toHaveCount(0)
})

test('one’s own sessions are listed and ended, and a new password ends the others', async ({
  page,
  context,
  contexts,
  node,
}) => {
  const person = await addPerson(node)
  const elsewhere = await contexts.open()
  await signIn(elsewhere, node, person)
  await signIn(context, node, person)
  await page.goto(`${node.url}/account`)
  const rows = page.getByRole('grid', { name: 'Sessions' }).locator('tbody tr')
  await expect(rows).toHaveCount(2)
  await page.getByRole('button', { name: /^End the session of/ }).click()
  const dialog = page.getByRole('dialog', { name: 'End this session?' })
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'End session' }).click()
  await expect(rows).toHaveCount(1)
  expect((await elsewhere.request.get(`${node.url}/trpc/auth.me`)).status()).toBe(401)

  await signIn(elsewhere, node, person)
  await mutate(elsewhere.request, node, 'auth.renewRecoveryCodes', { password: person.password })
  await expect(page.getByText('You have 10 unused codes.')).toBeVisible()
  await page.getByRole('textbox', { name: 'Current password' }).fill('not this one')
  await page.getByRole('textbox', { name: 'New password', exact: true }).fill('seven herons by the weir')
  await page.getByRole('textbox', { name: 'Confirm password' }).fill('seven herons by the weir')
  await page.getByRole('button', { name: 'Change password' }).click()
  await expect(page.getByText('The current password is incorrect.')).toBeVisible()
  await page.getByRole('textbox', { name: 'Current password' }).fill(person.password)
  await mutate(context.request, node, 'pagers.add', { name: 'Own phone' })
  await mutate(elsewhere.request, node, 'pagers.add', { name: 'Other phone' })
  await page.getByRole('button', { name: 'Change password' }).click()
  await page.getByRole('radiogroup', { name: 'Own phone' }).getByLabel('Keep').check()
  await expect(page.getByRole('button', { name: 'Change password' })).toBeDisabled()
  await page.getByRole('radiogroup', { name: 'Other phone' }).getByLabel('Revoke').check()
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Change password' }).click()
  await expect(page.getByText('Password changed')).toBeVisible()
  await expect(page.getByRole('list', { name: 'Recovery codes' }).getByRole('listitem')).toHaveCount(10)
  const kept = await (await context.request.get(`${node.url}/trpc/auth.credentials`)).json()
  expect(kept.result.data).toMatchObject([{ kind: 'pager', name: 'Own phone' }])
  expect((await elsewhere.request.get(`${node.url}/trpc/auth.me`)).status()).toBe(401)
  expect((await context.request.get(`${node.url}/trpc/auth.me`)).status()).toBe(200)
})

test('an owner makes new recovery codes with their password, sees them once and signs in with one', async ({
  page,
  context,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  await page.goto(`${node.url}/account`)
  const card = page.locator('form', { has: page.getByRole('button', { name: 'Create new recovery codes' }) })
  const make = async (password: string) => {
    await card.getByRole('textbox', { name: 'Your password' }).fill(password)
    await card.getByRole('button', { name: 'Create new recovery codes' }).click()
  }
  await make('not the password')
  await expect(page.getByText('The password is incorrect.')).toBeVisible()
  await make(owner.password)
  const codes = page.getByRole('list', { name: 'Recovery codes' }).getByRole('listitem')
  await expect(codes).toHaveCount(10)
  await expect(page.getByText(node.caFingerprint)).toBeVisible()
  const shown = await codes.allTextContents()
  await expectAccessible(page)

  const downloading = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download as text' }).click()
  const text = await readFile(await (await downloading).path(), 'utf8')
  for (const code of shown) expect(text).toContain(code)

  await test.step('only the sheet is printed, all of it on the paper', async () => {
    await page.emulateMedia({ media: 'print' })
    await expect(page.getByRole('navigation').first()).not.toBeVisible()
    await expect(page.getByRole('heading', { name: 'Active sessions' })).not.toBeVisible()
    for (const each of [codes.first(), codes.last(), page.getByText(node.caFingerprint)])
      await expect(each).toBeInViewport({ ratio: 1 })
    await page.emulateMedia({ media: 'screen' })
    const paper = (await page.pdf({ format: 'A4' })).toString('latin1')
    expect(paper.match(/\/Type\s*\/Page\b/g)).toHaveLength(1)
  })

  await page.getByRole('button', { name: 'I have printed or saved them' }).click()
  await expect(codes).toHaveCount(0)
  await expect(page.getByRole('button', { name: 'Create new recovery codes' })).toBeVisible()

  await page.context().clearCookies()
  await page.goto(`${node.url}/login`)
  await page.getByRole('button', { name: 'Use a recovery code' }).click()
  await page.getByRole('textbox', { name: 'Login name' }).fill(owner.name)
  await page.getByLabel('Recovery code').fill(shown[7] ?? '')
  await page.getByRole('textbox', { name: 'New password', exact: true }).fill('another four random words')
  await page.getByRole('textbox', { name: 'Confirm password' }).fill('another four random words')
  await page.getByRole('button', { name: 'Set password and sign in' }).click()
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
})
