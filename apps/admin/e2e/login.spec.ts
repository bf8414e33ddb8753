import type { Page, Route } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner, startNode } from './node.ts'
import { renewSession } from './renew-session.ts'
import { addChannel, message, openChannel } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

async function enter(page: Page, name: string, password: string) {
  await page.getByRole('textbox', { name: 'Login name' }).fill(name)
  await page.getByRole('textbox', { name: 'Password', exact: true }).fill(password)
  await page.getByRole('button', { name: 'Sign in', exact: true }).click()
}

test('signing in leads back to the page that was asked for', async ({ page, node }) => {
  await page.goto(`${node.url}/account?from=mail#sessions`)
  await expect(page).toHaveURL(/\/login\?next=%2Faccount%3Ffrom%3Dmail%23sessions$/)
  await expect(page.getByText('North Harbour · server-room-1')).toBeVisible()
  await expectAccessible(page)
  await enter(page, owner.name, owner.password)
  await expect(page).toHaveURL(`${node.url}/account?from=mail#sessions`)
  await expect(page.getByRole('heading', { name: 'My account', level: 1 })).toBeVisible()
})

test('the password is hidden, and open to pasting and to password managers', async ({ page, node }) => {
  await page.goto(`${node.url}/login`)
  const field = page.getByRole('textbox', { name: 'Password', exact: true })
  await expect(field).toHaveAttribute('type', 'password')
  await expect(field).toHaveAttribute('autocomplete', 'current-password')
  const name = page.getByRole('textbox', { name: 'Login name' })
  await name.fill('pasted')
  await name.press('Control+a')
  await name.press('Control+c')
  await field.press('Control+v')
  await expect(field).toHaveValue('pasted')
})

test('a login never leads to another host', async ({ page, node }) => {
  for (const next of [
    '//evil.example/',
    '/%09/evil.example/',
    '/%5Cevil.example/',
    'https://evil.example/',
  ]) {
    await page.goto(`${node.url}/login?next=${next}`)
    await enter(page, owner.name, owner.password)
    await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
    expect(new URL(page.url()).origin).toBe(node.url)
  }
})

test('a wrong password is said, cleared and can be typed again at once', async ({ page, node }) => {
  const person = await addPerson(node)
  await page.goto(`${node.url}/login`)
  await page.getByRole('button', { name: 'Sign in', exact: true }).click()
  await expect(page.getByText('Must not be empty.')).toHaveCount(2)
  await enter(page, person.name, 'not the password')
  await expect(page.getByRole('main').getByRole('alert')).toContainText('Incorrect login name or password')
  await expect(page.getByRole('main').getByRole('alert')).toContainText(
    'Check your login name and password, and that Caps Lock is off.',
  )
  await expect(page.getByRole('textbox', { name: 'Password', exact: true })).toHaveValue('')
  await expect(page.getByRole('textbox', { name: 'Password', exact: true })).toBeFocused()
  await page.keyboard.type(person.password)
  await page.keyboard.press('Enter')
  await expect(page).not.toHaveURL(/login/)
})

test('too many wrong passwords lock the account and the wait is counted down @full', async ({ page }) => {
  await using node = await startNode()
  const person = await addPerson(node)
  await page.goto(`${node.url}/login`)
  const button = page.getByRole('button', { name: 'Sign in', exact: true })
  const alert = page.getByRole('main').getByRole('alert')
  for (let isLocked = false; !isLocked;) {
    const answer = page.waitForResponse(/auth\.login/)
    await enter(page, person.name, 'not the password')
    isLocked = (await (await answer).text()).includes('Too many')
  }
  await expect(alert).toContainText(/Too many attempts.*You can try again in \d+ (s|min)/)
  await expect(button).toBeDisabled()
  await expectAccessible(page)

  await asOwner(node, (call) => call('people.unlock', { id: person.id }))
  await page.reload()
  await enter(page, person.name, person.password)
  await expect(page).not.toHaveURL(/login/)
})

test('a person whose password was set by somebody else chooses a new one first', async ({ page, node }) => {
  const person = await addPerson(node, { mustChange: true, role: 'operator' })
  await page.goto(`${node.url}/login`)
  await enter(page, person.name, person.password)
  await expect(page.getByRole('heading', { name: 'Choose your password' })).toBeVisible()
  await expectAccessible(page)
  await page.getByRole('textbox', { name: 'New password', exact: true }).fill('a lantern under nine waves')
  await page.getByRole('textbox', { name: 'Confirm password' }).fill('a lantern under ten waves')
  await page.getByRole('button', { name: 'Save password' }).click()
  await expect(page.getByText('The passwords do not match.')).toBeVisible()
  await page.getByRole('textbox', { name: 'Confirm password' }).fill('a lantern under nine waves')
  await page.getByRole('button', { name: 'Save password' }).click()
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
})

test('a session ended by somebody else leads to the login, with the reason and the way back', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node, { role: 'operator' })
  await signIn(context, node, person)
  await page.addInitScript(countTones)
  await page.goto(node.url)
  await page.getByText('Live', { exact: true }).click()
  await expect.poll(() => page.evaluate(() => localStorage.getItem('holdfast-alarm-session'))).not.toBeNull()
  await asOwner(node, (call) => call('people.endSessions', { id: person.id }))
  await expect(page.getByText('Your session has ended')).toBeVisible()
  await expect(page.getByText('Alarms cannot reach this screen')).toBeVisible()
  await expect.poll(() => playedTones(page)).toBeGreaterThan(0)
  await expectAccessible(page)
  await enter(page, person.name, person.password)
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
})

test('a late refusal does not open the sign-in page a second time', { tag: '@cold' }, async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node)
  await signIn(context, node, person)
  await page.goto(`${node.url}/account`)
  const slowCall = Promise.withResolvers<Route>()
  await page.route('**/trpc/auth.changePassword', slowCall.resolve)
  const refused = Promise.withResolvers<void>()
  let navigations = 0
  await page.route('**/login.txt?*', async (route) => {
    navigations += 1
    await refused.promise
    await route.continue()
  })
  await page.getByRole('textbox', { name: 'Current password' }).fill(person.password)
  for (const name of ['New password', 'Confirm password'])
    await page.getByRole('textbox', { name, exact: true }).fill('a lantern under nine waves')
  await page.getByRole('button', { name: 'Change password' }).click()
  const heldCall = await slowCall.promise

  await asOwner(node, (call) => call('people.endSessions', { id: person.id }))
  await expect.poll(() => navigations).toBeGreaterThan(0)
  await heldCall.continue()
  expect((await heldCall.request().response())?.status()).toBe(401)
  // The refusal makes the page check its session, under this lock.
  await page.evaluate(() => navigator.locks.request('holdfast sign-in', () => {}))
  refused.resolve()

  await enter(page, person.name, person.password)
  await expect(page.getByRole('heading', { name: 'My account', level: 1 })).toBeVisible()
  expect(navigations).toBe(1)
})

test('renewing replaces the session in every tab, and signing out ends it without a warning', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node)
  const channel = await addChannel(node, { members: [person.id] })
  await signIn(context, node, person)
  const chat = await context.newPage()
  await openChannel(chat, node, channel)
  const draft = chat.getByRole('textbox', { name: `Message ${channel.name}` })
  await draft.fill('Half a thought')
  await page.goto(`${node.url}/account`)
  await renewSession(page, async (dialog) => {
    await dialog.getByRole('textbox', { name: 'Your password' }).fill('not the password')
    await dialog.getByRole('button', { name: 'Renew session' }).click()
    await expect(dialog.getByText('The password is incorrect.')).toBeVisible()
    await expectAccessible(page)
    await dialog.getByRole('textbox', { name: 'Your password' }).fill(person.password)
    await dialog.getByRole('button', { name: 'Renew session' }).click()
  })
  await asOwner(node, (call) => call('messages.post', { channel: channel.id, text: 'Still there?' }))
  await expect(message(chat, 'Still there?')).toBeVisible()
  await expect(draft).toHaveValue('Half a thought')

  await page.getByRole('button', { name: `Account menu for ${person.name}` }).click()
  await page.getByRole('menuitem', { name: 'Sign out' }).click()
  // The other tab has a draft.
  await page.getByRole('dialog').getByRole('button', { name: 'Sign out' }).click()
  await expect(page).toHaveURL(/\/login/)
  await page.goto(`${node.url}/settings`)
  for (const each of [page, chat]) {
    await expect(each.getByLabel('Login name')).toBeVisible()
    await expect(each.getByText('Alarms cannot reach this screen')).toHaveCount(0)
  }
})

test('a change of language does not reload a page whose node is down', { tag: '@cold' }, async ({
  page,
  node,
}) => {
  await page.goto(`${node.url}/login`)
  await expect(page.getByLabel('Login name')).toBeVisible()
  await page.getByRole('button', { name: 'Language' }).click()
  await page.route('**/healthz', (route) => route.abort())
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('radio', { name: 'Deutsch' }).check()
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(dialog).toContainText('node cannot be reached')
})
