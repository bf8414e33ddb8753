import type { Page } from '@playwright/test'
import { mutate } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { addChannel, addTalker, chooseAction, message, openChannel, sendAll } from './talk.ts'

async function choose(page: Page, menu: string | RegExp, item: string | RegExp) {
  await page.getByRole('button', { name: menu }).click()
  await page.locator('[role^=menuitem]', { hasText: item }).click()
}

const onMessage = (page: Page, text: string, item: string) => chooseAction(message(page, text), item)

test('favourites, saved messages and the unread mark follow the user', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Silva')
  const ben = await addTalker(contexts, node, 'Benedikt von Hohenzollern-Sigmaringen zu Oberammergau')
  const members = [ana.id, ben.id]
  const [tides, other] = [await addChannel(node, { members }), await addChannel(node, { members })]
  const texts = ['High water at 14:10', 'Gate 2 closes at six', 'ستغلق البوابة في السادسة']
  await sendAll(node, { person: ben, channel: tides.id, texts })
  const { page } = ana
  const tab = await page.context().newPage()
  await openChannel(tab, node, other)
  await openChannel(page, node, tides)
  await expect(tab).toHaveTitle('Messages · Holdfast')

  await choose(page, 'Channel menu', 'Add to favourites')
  await onMessage(page, 'Gate 2', 'Save')
  await onMessage(page, 'Gate 2', 'Mark as unread')
  await expect(message(page, 'Gate 2')).toContainText('Saved')
  await expect(tab).toHaveTitle('(1) Messages · Holdfast')
  const row = tab.getByRole('button', { name: tides.name })
  await expect(row).toHaveAccessibleName(/Marked as unread/)
  await row.click()
  await expect(tab.getByRole('main').getByText('Unread', { exact: true }).last()).toBeVisible()
  await expect(tab).toHaveTitle('Messages · Holdfast')

  await openChannel(tab, node, other)
  await expect(tab.getByRole('region', { name: 'Favourites' })).toContainText(tides.name)
  await tab.getByRole('button', { name: 'Chat menu' }).click()
  await tab.getByRole('menuitem', { name: 'Saved messages' }).click()
  const panel = tab.getByRole('region', { name: 'Saved messages' })
  await expect(panel).toContainText('Gate 2 closes at six')
  await panel.getByRole('button', { name: /Gate 2 closes at six/ }).click()
  await expect(message(tab, 'Gate 2')).toBeInViewport()
  await expectAccessible(tab)
  await panel.locator('li', { hasText: 'Gate 2' }).getByRole('button', { name: 'Remove from saved' }).click()
  await expect(message(page, 'Gate 2')).not.toContainText('Saved')
})

/** In the page. */
declare const seen: { notifications: string[]; tones: number; badge: number }

/** Plays a background tab on a device that, like Android, shows notifications only through a service worker. */
function watchSignals() {
  if (!isSecureContext) return
  const signals = { notifications: [] as string[], tones: 0, badge: 0 }
  const showNotification = async (title: string, { body, data }: NotificationOptions) =>
    void signals.notifications.push(`${title}: ${body} ${data.url}`)
  Object.assign(window, { seen: signals, Notification: { permission: 'granted' } })
  Object.assign(document, { hasFocus: () => false })
  Object.assign(navigator.serviceWorker, { getRegistration: async () => ({ active: {}, showNotification }) })
  Object.assign(navigator, { setAppBadge: async (badge: number) => Object.assign(signals, { badge }) })
  OscillatorNode.prototype.start = new Proxy(OscillatorNode.prototype.start, {
    apply: (start, tone, when) => {
      signals.tones += 1
      Reflect.apply(start, tone, when)
    },
  })
}

test('one tab notifies, by the level and the quiet hours; an urgent message always', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Silva')
  const ben = await addTalker(contexts, node, 'Ben Okafor')
  const members = [ana.id, ben.id]
  const [muted, busy] = [await addChannel(node, { members }), await addChannel(node, { members })]
  const post = ({ id }: { id: string }, text: string, priority = 'normal') =>
    mutate(ben.page.context().request, node, 'messages.post', {
      channel: id,
      text,
      priority,
      format: 'markdown',
    })
  const [page, tab] = [ana.page, await ana.page.context().newPage()]
  for (const each of [page, tab]) await each.addInitScript(watchSignals)
  await openChannel(page, node, muted)
  await choose(page, 'Channel menu', 'Mute')
  await openChannel(tab, node, busy)
  await choose(tab, 'Channel menu', 'Mentions only')
  await expect(tab.getByRole('button', { name: muted.name })).toHaveAccessibleName(/Muted/)
  const signals = () => Promise.all([page, tab].map((each) => each.evaluate(() => seen)))
  const shown = async () => (await signals()).flatMap(({ notifications }) => notifications).sort()
  const tones = async () => (await signals()).map((each) => each.tones).sort()

  await post(muted, `@${ana.name} not now`)
  await post(busy, 'Chatter')
  await post(busy, `@${ana.name} the secret`)
  const mention = `New mention: In ${busy.name} /messages?id=${busy.id}&seq=2`
  await expect.poll(shown).toEqual([mention])
  await expect(page).toHaveTitle('(2) Messages · Holdfast')
  expect(await tones()).toEqual([0, 2])

  await choose(page, /^Account menu for/, 'Notifications')
  const dialog = page.getByRole('dialog', { name: 'Notifications' })
  await dialog.getByLabel('Quiet hours').check()
  const utcIn = (hours: number) => new Date(Date.now() + hours * 3600_000).toISOString().slice(11, 16)
  await dialog.getByLabel('Start').fill(utcIn(-1))
  await dialog.getByLabel('End', { exact: true }).fill(utcIn(1))
  await dialog.getByLabel('Time zone').selectOption('UTC')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Save' }).click()
  await choose(tab, /^Account menu for/, 'Notifications')
  await expect(tab.getByLabel('Quiet hours')).toBeChecked()
  await tab.getByLabel('Play a sound').uncheck()
  await tab.getByRole('button', { name: 'Send a test notification' }).click()
  await expect(tab.getByRole('dialog').getByRole('status')).toContainText('Sent.')

  await post(busy, `@${ana.name} asleep?`)
  await post(muted, 'FIRE', 'urgent')
  await expect
    .poll(shown)
    .toEqual([
      mention,
      'Test notification: Notifications work in this browser. /messages',
      `Urgent message: In ${muted.name} /messages?id=${muted.id}&seq=2`,
    ])
  const [first = 0, second = 0] = await tones()
  expect(first + second, '1 chime and 1 alarm').toBe(2 + 4)
  expect(await page.evaluate(() => seen.badge)).toBe(3 + 1)
})

test('the chat says that notifications are blocked, until the hint is dismissed', async ({
  contexts,
  node,
}) => {
  const { page } = await addTalker(contexts, node, 'Ana Silva')
  await page.addInitScript(() => Object.assign(window, { Notification: { permission: 'denied' } }))
  await resize(page, { width: 390, height: 844 })
  await page.goto(`${node.url}/messages`)
  await expect(page.getByText('Notifications are blocked.')).toBeVisible()
  await page.getByRole('button', { name: 'Show 1 notice' }).click()
  await page.getByRole('button', { name: 'How to allow' }).click()
  await expect(page.getByRole('dialog')).toContainText('allow notifications for this site')
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Cancel' }).click()
  await page.getByRole('button', { name: 'Dismiss hint' }).click()
  await page.reload()
  await expect(page.getByRole('button', { name: 'Chats', exact: true })).toBeVisible()
  await expect(page.getByText('Notifications are blocked.')).toHaveCount(0)
})
