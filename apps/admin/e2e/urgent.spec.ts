import type { Page } from '@playwright/test'
import { mutate, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import type { TestNode } from './node.ts'
import { addChannel, addTalker, chooseAction, message, openChannel, sendAll, write } from './talk.ts'

const banner = (page: Page) => page.getByRole('alert').filter({ hasText: /urgent message/i })
const button = (page: Page, name: string) => banner(page).getByRole('button', { name })
const sendUrgent = (from: Page, node: TestNode, channel: string, text: string) =>
  mutate(from.context().request, node, 'messages.post', { channel, text, priority: 'urgent' })
const lines = (count: number) => Array.from({ length: count }, (_, i) => `Reading ${i + 1} of the gauge`)

/** In the page. */
declare const alarm: { tones: number; vibrations: number; isBlocked: boolean }

/** Counts tones and vibrations, and lets the test play the browser's autoplay policy. */
function watchAlarm() {
  const counts = { tones: 0, vibrations: 0, isBlocked: false }
  Object.assign(window, { alarm: counts })
  Object.assign(navigator, { vibrate: () => ++counts.vibrations })
  OscillatorNode.prototype.start = new Proxy(OscillatorNode.prototype.start, {
    apply: (start, tone, when) => {
      counts.tones += 1
      Reflect.apply(start, tone, when)
    },
  })
  const state = Object.getOwnPropertyDescriptor(BaseAudioContext.prototype, 'state')
  Object.defineProperty(BaseAudioContext.prototype, 'state', {
    get() {
      return counts.isBlocked ? 'suspended' : state?.get?.call(this)
    },
  })
}

test('an urgent message alerts on every page until it is opened', async ({ contexts, node }) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const members = [sigrid.id, ingrid.id]
  const [safety, notices] = [await addChannel(node, { members }), await addChannel(node, { members })]
  const { page } = ingrid
  const tones = () => page.evaluate(() => alarm.tones)
  await page.addInitScript(watchAlarm)
  await resize(page, { width: 390, height: 844 })
  await openChannel(page, node, notices)
  await write(page, notices.name, 'Good morning.')
  await openChannel(sigrid.page, node, notices)

  await sendUrgent(sigrid.page, node, safety.id, 'FIRE at berth 4')
  await expect(banner(page)).toContainText(`Urgent message · From Sigrid Berg in ${safety.name}`)
  await expect(banner(page)).toContainText('FIRE at berth 4')
  await expect(page).toHaveTitle('(Urgent) Messages · Holdfast')
  await expect.poll(tones).toBeGreaterThan(0)
  expect(await page.evaluate(() => alarm.vibrations)).toBeGreaterThan(0)
  await expect(page.getByRole('textbox', { name: /^Message / })).toBeInViewport({ ratio: 1 })
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Back to channels, 1 unread, 1 urgent' }).click()
  await expect(page.getByRole('button', { name: safety.name })).toContainText('Urgent')
  await button(page, 'Silence').click()
  await expect(button(page, 'Silenced')).toBeVisible()
  await expect(banner(page)).toContainText('FIRE at berth 4')
  await expect(sigrid.page.getByRole('button', { name: safety.name })).not.toContainText('Urgent')
  await expect(banner(sigrid.page)).toHaveCount(0)

  // The next message sounds again, or says why it cannot.
  await resize(page, { width: 1280, height: 720 })
  await page.evaluate(() => void Object.assign(alarm, { isBlocked: true }))
  await sendUrgent(sigrid.page, node, safety.id, 'Wrong berth')
  await expect(banner(page)).toContainText('2 urgent messages')
  await expect(banner(page)).toContainText('The browser is blocking sound')
  const before = await tones()
  await page.evaluate(() => void Object.assign(alarm, { isBlocked: false }))
  await expect.poll(tones).toBeGreaterThan(before)
  await expect(banner(page)).not.toContainText('blocking')
  await openChannel(sigrid.page, node, safety)
  await chooseAction(message(sigrid.page, 'Wrong berth'), 'Delete')
  await sigrid.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await expect(banner(page)).toContainText('FIRE at berth 4')

  // Another device was closed at the time, and more than a page of messages has followed.
  await sendAll(node, { person: sigrid, channel: safety.id, texts: lines(210) })
  const phone = await contexts.open()
  await signIn(phone, node, ingrid)
  const other = await phone.newPage()
  await other.goto(`${node.url}/presence`)
  await expect(banner(other)).toContainText('FIRE at berth 4')
  await page.goto(`${node.url}/settings`)
  await button(page, 'Open message').click()
  await expect(message(page, 'FIRE at berth 4')).toBeInViewport()
  await expect(banner(page)).toHaveCount(0)
  await expect(banner(other)).toHaveCount(0)
})

test('an urgent message in the open channel alerts while it is out of sight', async ({ contexts, node }) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id] })
  const { page } = ingrid
  await page.addInitScript(watchAlarm)
  await openChannel(page, node, channel)
  await write(page, channel.name, 'Good morning.')

  // In sight it is read at once, and sounds once.
  await sendUrgent(sigrid.page, node, channel.id, 'Gale warning')
  await expect(message(page, 'Gale warning')).toBeInViewport()
  await expect.poll(() => page.evaluate(() => alarm.tones)).toBeGreaterThan(0)
  await expect(banner(page)).toHaveCount(0)

  await test.step('a chat that opens unattended keeps alerting until the first input', async () => {
    await page.goto('about:blank')
    await sendUrgent(sigrid.page, node, channel.id, 'During a reboot')
    // Playwright's own scripts count as a user's input.
    await page.addInitScript(() => Object.defineProperty(navigator, 'userActivation', { value: undefined }))
    await page.goto(node.url, { waitUntil: 'commit' })
    await expect(message(page, 'During a reboot')).toBeInViewport()
    await sendAll(node, { person: sigrid, channel: channel.id, texts: ['Anyone there?'] })
    await expect(message(page, 'Anyone there?')).toBeInViewport()
    await expect(banner(page)).toContainText('During a reboot')
    await page.keyboard.press('Shift')
    await expect(banner(page)).toHaveCount(0)
  })

  await page.getByRole('button', { name: 'Channel menu' }).click()
  await page.getByRole('menuitem', { name: 'Leave this channel' }).click()
  await expect(page.getByRole('dialog')).toBeVisible()
  await sendUrgent(sigrid.page, node, channel.id, 'Behind a dialog')
  await expect(banner(page)).toContainText('Behind a dialog')
  await expectAccessible(page)
  await button(page, 'Open message').click()
  await expect(page.getByRole('dialog')).toHaveCount(0)
  await expect(banner(page)).toHaveCount(0)

  const setFocus = (hasFocus: boolean) =>
    page.evaluate((has) => {
      Object.assign(document, { hasFocus: () => has })
      window.dispatchEvent(new Event(has ? 'focus' : 'blur'))
    }, hasFocus)
  await setFocus(false)
  await sendUrgent(sigrid.page, node, channel.id, 'In another window')
  await expect(banner(page)).toContainText('In another window')
  await setFocus(true)
  await expect(banner(page)).toHaveCount(0)

  await sendAll(node, { person: sigrid, channel: channel.id, texts: lines(30) })
  await expect(message(page, 'Reading 30 of')).toBeAttached()
  await message(page, 'Good morning.').scrollIntoViewIfNeeded()
  await expect(page.getByRole('button', { name: /^(Jump to latest|\d+ new messages?)$/ })).toBeVisible()
  await sendAll(node, { person: sigrid, channel: channel.id, texts: lines(40) })
  await sendUrgent(sigrid.page, node, channel.id, 'Far below')
  await sendAll(node, { person: sigrid, channel: channel.id, texts: lines(30) })
  const tab = await page.context().newPage()
  await tab.goto(`${node.url}/settings`)
  await expect(banner(tab)).toContainText('Far below')
  await button(page, 'Open message').click()
  await expect(message(page, 'Far below')).toBeInViewport()
  await expect(banner(page)).toHaveCount(0)
  await expect(banner(tab)).toHaveCount(0)
  // Before the end, the skipped messages are not reported as read.
  await expect(page.getByRole('button', { name: channel.name })).toContainText('unread messages')
})
