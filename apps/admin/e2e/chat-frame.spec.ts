import type { Locator, Page } from '@playwright/test'
import { addPerson, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import {
  addChannel,
  addTalker,
  chooseAccountItem,
  chooseAction,
  message,
  openChannel,
  write,
} from './talk.ts'

const row = (page: Page, name: string) =>
  page.getByRole('navigation', { name: 'Channels' }).getByRole('button', { name })

const rows = (page: Page) => page.locator('button[data-channel]')

async function expectTwelveRows(page: Page): Promise<void> {
  expect(await page.evaluate(() => [innerWidth, innerHeight])).toEqual([1280, 720])
  await expect(page.getByRole('button', { name: /^Notifications are/ })).toBeVisible()
  for (const n of [0, 11]) await expect(rows(page).nth(n)).toBeInViewport({ ratio: 1 })
}

/** Names of the visible controls that are narrower or lower than 44 px. */
const smallTargets = (area: Locator) =>
  area.locator('button:visible, textarea:visible, input:visible').evaluateAll((controls) =>
    controls
      .filter((control) => {
        const { width, height } = control.getBoundingClientRect()
        return Math.round(Math.min(width, height)) < 44
      })
      .map((control) => control.ariaLabel ?? control.textContent),
  )

test('10 messages fit a laptop screen, and the sidebar shows recent conversations, drafts and unread messages', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const members = [ana.id, ben.id]
  const [watch, tides] = [await addChannel(node, { members }), await addChannel(node, { members })]
  const post = ({ page }: typeof ana, channel: string, text: string) =>
    mutate(page.context().request, node, 'messages.post', { channel, text })
  await post(ben, tides.id, 'High water at 6')
  const { page } = ana
  await openChannel(page, node, watch)
  // A conversation that loads after the messages would open at the first unread one.
  await expect(page.getByText('This is the start of the conversation.')).toBeVisible()
  for (let i = 1; i <= 14; i++) await post(i % 2 ? ana : ben, watch.id, `Line ${i} is fast.`)
  for (let i = 5; i <= 14; i++) await expect(message(page, `Line ${i} is`)).toBeInViewport({ ratio: 1 })
  await expect(row(page, watch.name)).toHaveAccessibleDescription(/^Ben ?: Line 14 is fast\.$/)
  await expect(row(page, tides.name)).toHaveAccessibleDescription(/High water at 6/)
  await expectAccessible(page)

  const unread = row(page, tides.name)
  await unread.click()
  await expect(unread).not.toContainText('unread')
  await write(page, tides.name, 'Wrong channel')
  await chooseAction(message(page, 'Wrong channel'), 'Delete')
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await expect(unread).toHaveAccessibleDescription(/Message deleted/)
  await row(page, watch.name).click()
  await page.goto(`${node.url}/messages`)
  await expect(row(page, watch.name)).toHaveAttribute('aria-current', 'true')
  await expect(row(page, tides.name)).toHaveAccessibleDescription(/Message deleted/)

  await test.step('a direct message goes to the top, and a row that moves keeps the focus', async () => {
    await expect(rows(page)).toContainText([tides.name, watch.name])
    await page.mouse.move(800, 400)
    await row(page, tides.name).focus()
    await post(ben, watch.id, 'Line 15 is fast.')
    await expect(rows(page)).toContainText([watch.name, tides.name])
    await expect(row(page, tides.name)).toBeFocused()
    await ben.page.goto(`${node.url}/messages?person=${ana.id}`)
    await write(ben.page, 'Ana Keller', 'Call me.')
    await expect(rows(page).first()).toHaveAccessibleName(/Ben Osei 1 unread direct message/)
    await page.keyboard.press('ArrowUp')
    await expect(row(page, watch.name)).toBeFocused()
  })

  await test.step('a draft marks its row until it is empty', async () => {
    const field = page.getByRole('textbox', { name: `Message ${watch.name}` })
    await field.fill('Half a')
    await expect(row(page, watch.name)).toContainText('Draft')
    await field.fill('')
    await expect(row(page, watch.name)).not.toContainText('Draft')
    await message(page, 'Line 15').hover()
    await message(page, 'Line 15').getByRole('button', { name: 'Reply in thread' }).click()
    const reply = page.getByRole('region', { name: 'Thread' }).getByRole('textbox')
    await reply.fill('Which one?')
    await expect(message(page, 'Line 15').getByRole('button', { name: 'Draft' })).toBeVisible()
    await page.reload()
    await expect(row(page, watch.name)).toContainText('Draft')
    await reply.press('Enter')
    await expect(row(page, watch.name)).not.toContainText('Draft')
    const file = { name: 'tides.txt', mimeType: 'text/plain', buffer: Buffer.from('6:00') }
    await page.locator('input[type=file]').first().setInputFiles(file)
    await expect(row(page, watch.name)).toContainText('Draft')
  })

  await test.step('Mark all as read reaches the node', async () => {
    await post(ben, tides.id, `@${ana.name} Low water at 12`)
    await expect(unread).toContainText('1 unread mention')
    await page.keyboard.press('Shift+Escape')
    await expect(rows(page).filter({ hasText: 'unread' })).toHaveCount(0)
    await expect(message(ben.page, 'Call me.').getByRole('button', { name: /^Read/ })).toBeVisible()
  })
})

test('a phone has one header of at most 56 px and 44 px targets, also with the keyboard open', async ({
  contexts,
  node,
}) => {
  const person = await addPerson(node)
  const channel = await addChannel(node, { members: [person.id], topic: 'Berths and tides '.repeat(8) })
  const viewport = { width: 390, height: 844 }
  const phone = await contexts.openCold({ viewport, isMobile: true, hasTouch: true })
  await signIn(phone, node, person)
  const page = await phone.newPage()
  await page.goto(`${node.url}/messages`)
  await expect(row(page, channel.name)).toBeVisible()
  expect(await smallTargets(page.getByRole('main'))).toEqual([])
  await row(page, channel.name).tap()
  await expect(page.getByRole('button', { name: /^Show \d+ members?/ })).toBeVisible()
  const header = page.locator('header:visible')
  const box = await header.boundingBox()
  expect(box?.y).toBe(0)
  expect(box?.height).toBeLessThanOrEqual(56)
  expect(await smallTargets(page.getByRole('main'))).toEqual([])

  await page.setViewportSize({ ...viewport, height: 420 })
  const field = page.getByRole('textbox', { name: `Message ${channel.name}` })
  await expect(field).toHaveCSS('font-size', '16px')
  await field.pressSequentially('Moored.\n2\n3\n4')
  await expect(field).toHaveValue('Moored.\n2\n3\n4')
  expect(await field.evaluate((each) => each.scrollHeight - each.clientHeight)).toBe(0)
  await page.getByRole('button', { name: 'Send', exact: true }).tap()
  for (const part of [header.first(), field, message(page, 'Moored.')])
    await expect(part).toBeInViewport({ ratio: 1 })

  await page.setViewportSize(viewport)
  const sheet = page.getByRole('dialog', { name: 'More actions' })
  const touch = await phone.newCDPSession(page)
  const longPress = async () => {
    const { x = 0, y = 0 } = (await message(page, 'Moored.').boundingBox()) ?? {}
    await touch.send('Input.dispatchTouchEvent', {
      type: 'touchStart',
      touchPoints: [{ x: x + 200, y: y + 60 }],
    })
    await expect(sheet).toBeInViewport({ ratio: 1 })
    await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  }
  await longPress()
  expect(await smallTargets(sheet)).toEqual([])
  await expectAccessible(page)
  await page.goBack()
  await expect(sheet).toBeHidden()
  await longPress()
  await sheet.getByRole('menuitem', { name: 'Reply in thread' }).tap()
  await expect(field).toBeHidden()
  await page.goBack()
  await page.getByRole('button', { name: 'Back to channels' }).tap()
  await expect(page.getByRole('button', { name: 'Chats' })).toHaveAttribute('aria-current', 'page')
  expect(await page.evaluate(() => navigation.canGoBack)).toBe(false)
})

test('12 conversations fit, members never see the console’s navigation, and staff switch without reconnecting', async ({
  contexts,
  page,
  context,
  node,
}) => {
  const { page: member, id } = await addTalker(contexts, node, 'Ana Keller')
  for (let n = 0; n < 12; n++) await addChannel(node, { members: [id] })
  await member.goto(`${node.url}/messages`)
  await expectTwelveRows(member)
  await member.getByRole('button', { name: 'Chat menu' }).click()
  await member.getByRole('menuitem', { name: 'Presence' }).click()
  await expect(member.getByRole('heading', { name: 'Presence', level: 1 })).toBeVisible()
  await chooseAccountItem(member, 'My account')
  await expect(member.getByRole('heading', { name: 'My account', level: 1 })).toBeVisible()
  await expect(member.getByRole('navigation', { name: 'Pages' })).toHaveCount(0)
  await member.getByRole('link', { name: 'Messages' }).click()
  await member.getByRole('button', { name: 'Inbox', exact: true }).click()
  await expect(member.getByRole('heading', { name: 'Inbox', exact: true })).toBeVisible()
  await expect(member.getByRole('button', { name: 'Admin console' })).toHaveCount(0)

  let connections = 0
  page.on('websocket', (socket) => {
    if (!socket.url().includes('trpc')) connections += 1
  })
  const channel = await addChannel(node, { members: [] })
  await signIn(context, node)
  await openChannel(page, node, channel)
  await expect(page.getByText('Add a second factor')).toBeVisible()
  await expectTwelveRows(page)
  await page.getByRole('button', { name: 'Admin console' }).click()
  await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Messages' }).click()
  await expect(row(page, channel.name)).toBeVisible()
  expect(connections).toBe(1)
})

test('a conversation stays at its end when the window becomes narrow', async ({ page, context, node }) => {
  const person = await addPerson(node)
  const channel = await addChannel(node, { members: [person.id] })
  await signIn(context, node, person)
  const text = 'The pump is running at the expected pressure. '.repeat(20)
  for (let n = 0; n < 10; n++)
    await mutate(context.request, node, 'messages.post', { channel: channel.id, text: `${n}: ${text}` })
  await mutate(context.request, node, 'messages.post', { channel: channel.id, text: 'Moored.' })
  await page.goto(`${node.url}/messages?id=${channel.id}`)
  await expect(message(page, 'Moored.')).toBeInViewport()
  await resize(page, { width: 390, height: 780 })
  await expect(page.getByRole('button', { name: 'Add a file or alarm' })).toBeVisible()
  await expect(message(page, 'Moored.')).toBeInViewport()
})

test('the first load of a conversation stays small', async ({ contexts, node }) => {
  const person = await addPerson(node)
  const channel = await addChannel(node, { members: [person.id] })
  // The service worker fills its cache in the background, after the first load.
  const context = await contexts.openCold()
  await signIn(context, node, person)
  await mutate(context.request, node, 'messages.post', { channel: channel.id, text: 'Moored.' })
  const page = await context.newPage()
  const sizes: Promise<number>[] = []
  page.on('requestfinished', (request) =>
    sizes.push(request.sizes().then((size) => size.responseHeadersSize + size.responseBodySize)),
  )
  await page.goto(`${node.url}/messages?id=${channel.id}`, { waitUntil: 'networkidle' })
  await expect(message(page, 'Moored.')).toBeVisible()
  const bytes = (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0)
  test
    .info()
    .annotations.push({ type: 'first load', description: `${bytes} bytes, ${sizes.length} requests` })
  // With headers.
  expect(bytes).toBeLessThan(350_000)
})
