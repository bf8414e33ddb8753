import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, resize, test } from './fixtures.ts'
import { stored } from './message-store.ts'
import {
  addChannel,
  addTalker,
  chooseAccountItem,
  chooseAction,
  message,
  openChannel,
  sendAll,
  write,
} from './talk.ts'

const box = (page: Page, title: string) => page.getByRole('textbox', { name: `Message ${title}` })

test('messages below the screen stay unread, and reaching the end clears the badge', async ({
  contexts,
  node,
}) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id] })
  await openChannel(sigrid.page, node, channel)
  await write(sigrid.page, channel.name, 'Good morning.')
  await openChannel(ingrid.page, node, channel)
  await ingrid.page.bringToFront()
  await expect(sigrid.page.getByRole('button', { name: 'Read by 1 of 2' })).toBeVisible()
  // The next visit begins with this stored copy, which is then out of date.
  await expect.poll(() => stored(ingrid.page)).toContain('Good morning.')
  await ingrid.page.goto('about:blank')
  const texts = Array.from({ length: 80 }, (_, i) => `Reading ${i + 1} of the gauge`)
  await sendAll(node, { person: sigrid, channel: channel.id, texts })
  await write(sigrid.page, channel.name, 'ORDER 77: close the gate.')

  // It opens where she stopped, and the order stands far below.
  await openChannel(ingrid.page, node, channel)
  await expect(ingrid.page.locator('[data-unread-line]')).toBeInViewport()
  await expect(message(ingrid.page, 'Reading 1 of the gauge')).toBeInViewport()
  const row = ingrid.page.getByRole('button', { name: new RegExp(channel.name) })
  await expect(row).toContainText('unread messages')
  await message(sigrid.page, 'ORDER 77').focus()
  const receipt = message(sigrid.page, 'ORDER 77').getByRole('button', { name: /^Sent|^Delivered|^Read/ })
  await expect(receipt).toHaveText(/^Sent|^Delivered/)

  await box(ingrid.page, channel.name).fill('Coffee?')
  await box(ingrid.page, channel.name).press('Enter')
  await expect(message(ingrid.page, 'Coffee?')).toBeInViewport()
  await expect(row).not.toContainText('unread')

  await ingrid.page.getByRole('button', { name: /new messages above/ }).click()
  await expect(ingrid.page.locator('[data-unread-line]')).toBeInViewport()
  await ingrid.page.getByRole('button', { name: 'Jump to latest' }).click()
  await expect(message(ingrid.page, 'Coffee?')).toBeInViewport()
  await expect(receipt).toHaveText(/Read by 1 of 2/)

  await test.step('the badges follow a deletion, and a mention that an edit adds or removes', async () => {
    await openChannel(ingrid.page, node, await addChannel(node, { members: [ingrid.id] }))
    await write(sigrid.page, channel.name, 'Wrong channel')
    await expect(row).toContainText('1 unread message')
    await chooseAction(message(sigrid.page, 'Wrong channel'), 'Delete')
    await sigrid.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(row).not.toContainText('unread')

    const edit = async (text: string) => {
      await chooseAction(message(sigrid.page, 'ORDER 77'), 'Edit')
      await box(sigrid.page, channel.name).fill(text)
      await box(sigrid.page, channel.name).press('Enter')
    }
    await edit(`@${ingrid.name} ORDER 77: close the gate.`)
    await expect(row).toContainText('1 unread mention')
    await ingrid.page.reload()
    await expect(row).toContainText('1 unread mention')
    await expect(row).not.toContainText('unread message')
    await edit('ORDER 77: close the gate.')
    await expect(row).not.toContainText('unread')
  })
})

test('news is seen from every page: in the menu, in the title, and on the desktop for those who want it', async ({
  contexts,
  node,
}) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const { page } = ingrid
  await page.context().grantPermissions(['notifications'], { origin: node.url })
  await page.addInitScript(() => {
    const shown: string[] = []
    const show = function (this: object, title: string, options: { body: string }) {
      shown.push(`${title}: ${options.body}`)
    }
    const allowed = { permission: 'granted', requestPermission: () => Promise.resolve('granted') }
    Object.assign(window, { Notification: Object.assign(show, allowed), shown })
  })
  await page.goto(`${node.url}/messages`)

  await chooseAccountItem(page, 'My account')
  await expect(page).toHaveTitle('My account · Holdfast')
  await sigrid.page.goto(`${node.url}/messages?person=${ingrid.id}`)
  // The test's browser always has the focus, so the page is told otherwise.
  const setFocus = (hasFocus: boolean) =>
    page.evaluate((has) => {
      Object.assign(document, { hasFocus: () => has })
      window.dispatchEvent(new Event(has ? 'focus' : 'blur'))
    }, hasFocus)
  await setFocus(false)
  await write(sigrid.page, 'Ingrid Holm', 'Call me now.')
  await expect(page).toHaveTitle('(1) My account · Holdfast')
  await expect(page.getByRole('link', { name: /Messages\s*1 unread message/ })).toBeVisible()
  await expect
    .poll(() => page.evaluate(() => (window as unknown as { shown: string[] }).shown))
    .toEqual(['New message: From Sigrid Berg'])

  await setFocus(true)
  await write(sigrid.page, 'Ingrid Holm', 'Where are you?')
  await expect(page).toHaveTitle('(2) My account · Holdfast')
  await expect(page.getByText('From Sigrid Berg')).toBeVisible()

  await resize(page, { width: 400, height: 800 })
  await page.getByRole('link', { name: '2 unread messages' }).click()
  await page.getByRole('button', { name: /Sigrid Berg/ }).click()
  await expect(message(page, 'Where are you?')).toBeVisible()
  await expect(page).toHaveTitle('Messages · Holdfast')
})

test('what is being written outlives another page, a reload and the session, and not a sign-out', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node)
  await signIn(context, node, person)
  const channel = await addChannel(node, { members: [person.id] })
  await openChannel(page, node, channel)
  await write(page, channel.name, 'The first')
  await box(page, channel.name).fill('Half a sentence')

  // To change a message is another text, and the draft waits.
  await chooseAction(message(page, 'The first'), 'Edit')
  await expect(box(page, channel.name)).toHaveValue('The first')
  await page.keyboard.press('Escape')
  await expect(box(page, channel.name)).toHaveValue('Half a sentence')

  await chooseAccountItem(page, 'My account')
  await expect(page.getByRole('heading', { name: 'My account', level: 1 })).toBeVisible()
  await page.goBack()
  await expect(box(page, channel.name)).toHaveValue('Half a sentence')
  await page.reload()
  await expect(box(page, channel.name)).toHaveValue('Half a sentence')

  await asOwner(node, (call) => call('people.endSessions', { id: person.id }))
  await expect(page.getByText('Your session has ended')).toBeVisible()
  await page.getByLabel('Login name').fill(person.name)
  await page.getByLabel('Password', { exact: true }).fill(person.password)
  await page.keyboard.press('Enter')
  await expect(box(page, channel.name)).toHaveValue('Half a sentence')

  await page.getByRole('button', { name: /^Account menu for/ }).click()
  await page.getByRole('menuitem', { name: 'Sign out' }).click()
  await expect(page.getByRole('dialog')).toContainText('deletes your drafts')
  await page.getByRole('dialog').getByRole('button', { name: 'Sign out' }).click()
  await expect(page).toHaveURL(/\/login/)
  expect(await page.evaluate(() => Object.keys(sessionStorage))).toEqual([])
})

test('a channel is opened by typing a part of its name and Enter', async ({ page, context, node }) => {
  const person = await addPerson(node)
  await signIn(context, node, person)
  const channel = await addChannel(node, { members: [person.id] })
  await page.goto(`${node.url}/messages`)
  await expect(page.getByRole('button', { name: channel.name })).toBeVisible()
  await page.keyboard.press('/')
  await page.keyboard.type(channel.name.slice(2))
  await page.keyboard.press('Enter')
  await expect(box(page, channel.name)).toBeFocused()
  await expect(page.getByRole('dialog', { name: 'Quick switcher' })).toHaveCount(0)
})
