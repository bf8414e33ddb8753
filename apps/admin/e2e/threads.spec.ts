import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { storedChunks } from './message-store.ts'
import { runHoldfast, startNode } from './node.ts'
import { addChannel, addTalker, chooseAction, openChannel, pressTool, sendAll, write } from './talk.ts'

const panel = (page: Page) => page.getByRole('region', { name: 'Thread', exact: true })
const inChannel = (page: Page, text: string) =>
  page.locator('article[id^=message-]', { hasText: text }).first()
const inThread = (page: Page, text: string) => panel(page).locator('article', { hasText: text }).first()

async function reply(page: Page, text: string) {
  await panel(page).getByRole('textbox', { name: 'Reply in thread' }).fill(text)
  await page.keyboard.press('Enter')
  await expect(panel(page).getByText(text).first()).toBeVisible()
}

test('threads, links, forwarding and voice notes', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const cy = await addTalker(contexts, node, 'Cy Nakamura')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  const elsewhere = await addChannel(node, { members: [ana.id] })
  const { page } = ana
  for (const each of [page, ben.page]) await openChannel(each, node, channel)
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({ name: 'log.txt', mimeType: 'text/plain', buffer: Buffer.from('91 °C') })
  await write(page, channel.name, 'Pump 3 is hot')

  await test.step('a thread is live in the panel and in the count', async () => {
    await pressTool(inChannel(ben.page, 'Pump 3'), 'Reply in thread')
    await reply(ben.page, 'How hot?')
    const badge = page.getByRole('img', { name: '1 unread thread' })
    await expect(badge).toBeVisible()
    await expect(inChannel(page, 'How hot?')).toBeHidden()
    await expect(page.getByText('1 unread mention')).toBeAttached()
    await inChannel(page, 'Pump 3').getByRole('button', { name: '1 reply Unread' }).click()
    await expect(page.getByText('1 unread mention')).toHaveCount(0)
    await expect(badge).toBeHidden()
    await panel(page).getByRole('checkbox', { name: 'Also send to channel' }).check()
    await page.reload()
    await pressTool(inThread(page, 'How hot?'), 'Reply')
    await reply(page, '91 degrees')
    await reply(page, 'Wrong thread')
    await expect(inChannel(ben.page, 'Pump 3')).toContainText('2 replies')
    await expect(inChannel(ben.page, 'Wrong thread')).toBeHidden()
    await chooseAction(inThread(page, 'Wrong thread'), 'Delete')
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(inChannel(ben.page, 'Pump 3')).toContainText('1 reply')
    await chooseAction(inThread(page, '91 degrees'), 'Edit')
    await reply(page, '92 degrees')
    await expect(inThread(ben.page, '92 degrees')).toContainText('How hot?')
    await expect(inChannel(ben.page, '92 degrees')).toBeVisible()
    await page.reload()
    await expect(panel(page).locator('article')).toHaveCount(4)
    await expect(panel(page).getByText('1 reply · 1 quoted reply')).toBeVisible()
    await expectAccessible(page)
    await panel(page).getByRole('button', { name: 'Close panel' }).click()
  })

  await test.step('a quoted reply is shown once, and a deleted reply leaves no unread thread', async () => {
    await write(page, channel.name, 'Who has the key?')
    await pressTool(inChannel(ben.page, 'Who has the key?'), 'Reply')
    await ben.page.keyboard.type('The gate has it')
    await ben.page.keyboard.press('Enter')
    await expect(inChannel(page, 'The gate has it')).toContainText('Who has the key?')
    const link = inChannel(page, 'Who has the key?').getByRole('button', { name: /^\d+ repl/ })
    await expect(link).toHaveCount(0)
    await pressTool(inChannel(ben.page, 'Who has the key?'), 'Reply in thread')
    await reply(ben.page, 'Or the office')
    await expect(link).toContainText('1 reply Unread')
    await chooseAction(inThread(ben.page, 'Or the office'), 'Delete')
    await ben.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(link).toHaveCount(0)
    await expect(page.getByRole('button', { name: '1 unread thread' })).toHaveCount(0)
  })

  await test.step('a voice note is sent by releasing the button, or with the keyboard', async () => {
    const microphone = page.getByRole('button', { name: 'Record a voice note' })
    const bar = page.getByRole('region', { name: 'New voice note' })
    const notes = ben.page.getByRole('button', { name: 'Play voice note' })
    const recorded = () => expect(bar.getByRole('timer')).toHaveText(/^0:(?!00)/)
    await microphone.hover()
    await page.mouse.down()
    await expect(bar).toContainText('Release to send')
    await page.mouse.move(100, 100)
    await expect(bar).toBeHidden()
    await page.mouse.up()
    await microphone.press('Enter')
    await expect(bar).toContainText('Recording…')
    await page.keyboard.press('Escape')
    await expect(bar).toBeHidden()
    await microphone.hover()
    await page.mouse.down()
    await recorded()
    await page.mouse.up()
    await expect(notes).toHaveCount(1)
    await microphone.press('Enter')
    await recorded()
    const warnsOnUnload = () =>
      page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })))
    await expect.poll(warnsOnUnload).toBe(true)
    // Leaving ends the recording, which stays in the draft, also through a reload.
    await page.getByRole('button', { name: elsewhere.name }).click()
    await expect(bar).toBeHidden()
    await expect.poll(() => storedChunks(page)).toBe(1)
    await page.goBack()
    await page.reload()
    const draft = page.getByRole('list', { name: 'Attached files' })
    await draft.getByRole('button', { name: 'Play voice note' }).click()
    await expect
      .poll(() => draft.locator('audio').evaluate((audio: HTMLAudioElement) => audio.played.length))
      .toBe(1)
    await expectAccessible(page)
    await page.getByRole('button', { name: 'Send', exact: true }).click()
    await expect(notes).toHaveCount(2)
    await expect.poll(warnsOnUnload).toBe(false)
    await notes.first().click()
    const played = ben.page.locator('audio').first()
    await expect
      .poll(() => played.evaluate((audio: HTMLAudioElement) => audio.currentTime))
      .toBeGreaterThan(0)

    // The fake device is always granted.
    await page.evaluate(() => {
      navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException('', 'NotAllowedError'))
    })
    await microphone.click()
    await expect(page.getByText('The microphone is blocked')).toBeVisible()
    await page.getByRole('button', { name: /^Close.*microphone is blocked/ }).click()
  })

  const link = await test.step('a link opens its message in place', async () => {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await chooseAction(inChannel(page, 'Pump 3'), 'Copy link')
    await expect(page.getByText('Link copied')).toBeVisible()
    const copied = await page.evaluate(() => navigator.clipboard.readText())
    await write(page, channel.name, copied)
    const before = await ben.page.evaluate(() => performance.timeOrigin)
    await ben.page.getByRole('link', { name: copied }).click()
    await expect(inChannel(ben.page, 'Pump 3')).toBeFocused()
    expect(await ben.page.evaluate(() => performance.timeOrigin)).toBe(before)
    return copied
  })

  await test.step('a non-member gets the forwarded text and file, and nothing about the channel', async () => {
    await cy.page.goto(link)
    await expect(cy.page.getByText('You are not in this channel')).toBeVisible()
    await chooseAction(inChannel(ben.page, 'Pump 3'), 'Forward')
    const dialog = ben.page.getByRole('dialog', { name: 'Forward message' })
    await dialog.getByRole('textbox', { name: 'Search for a channel or person' }).fill(cy.name)
    await dialog.getByRole('radio', { name: 'Cy Nakamura' }).check()
    await dialog.getByRole('textbox', { name: 'Comment' }).fill('Can you look?')
    await expectAccessible(ben.page)
    await dialog.getByRole('button', { name: 'Forward' }).click()
    await cy.page.getByRole('button', { name: /Ben Osei/ }).click()
    const forwarded = inChannel(cy.page, 'Can you look?')
    await expect(forwarded.getByRole('blockquote')).toHaveText(/^Forwarded from Ana Keller.*Pump 3 is hot$/)
    await forwarded.getByRole('button', { name: /^log.txt/ }).click()
    await expect(cy.page.getByText('91 °C')).toBeVisible()
    await expect(cy.page.locator('body')).not.toContainText(channel.name)
  })

  await test.step('a forward follows its original, and a typed one is an ordinary quote', async () => {
    await cy.page.keyboard.press('Escape')
    const forwarded = inChannel(cy.page, 'Can you look?')
    const typed = '> Forwarded from Ana Keller, 2027-01-05 09:10 UTC:\n> You may lift.'
    await cy.page.getByRole('textbox', { name: 'Message Ben Osei' }).fill(typed)
    await cy.page.keyboard.press('Enter')
    await expect(inChannel(cy.page, 'You may lift.')).toContainText('2027-01-05 09:10 UTC:')
    await chooseAction(inChannel(page, 'Pump 3'), 'Delete')
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(forwarded.getByRole('blockquote')).toHaveText(/Ana Keller.*This message was deleted\.$/)
    await expect(forwarded.getByRole('button', { name: /^log.txt/ })).toHaveCount(0)
  })
})

test('200 thread-only replies hide neither the channel nor an urgent reply, and a link opens the thread', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const { page } = ana
  const channel = await addChannel(node, { members: [ana.id] })
  const options = { reply: 1, threadOnly: true }
  const sender = { person: ana, channel: channel.id }
  await sendAll(node, { ...sender, texts: ['Count the crates'] })
  await sendAll(node, { ...sender, options, texts: Array.from({ length: 200 }, (_, i) => `Crate ${i + 2}.`) })
  await openChannel(page, node, channel)
  await expect(inChannel(page, 'Count the crates')).toContainText('200 replies')
  await expect(page.locator('article')).toHaveCount(1)
  await sendAll(node, { ...sender, options: { ...options, priority: 'urgent' }, texts: ['One is leaking'] })
  await expect(inChannel(page, 'One is leaking')).toBeVisible()
  await page.goto(`${node.url}/messages?id=${channel.id}&seq=120`)
  await expect(inThread(page, 'Crate 120.')).toBeInViewport()
  await asOwner(node, (call) => call('channels.archive', { id: channel.id }))
})

test('a thread pages, and takes queued replies and voice notes during an outage @full', async ({
  page,
  context,
}) => {
  await using core = await startNode()
  const ana = await addPerson(core, { displayName: 'Ana Keller' })
  const quay = await addChannel(core, { members: [ana.id] })
  await asOwner(core, async (call) => {
    await call('messages.post', { channel: quay.id, text: 'Count the crates' })
    for (let n = 1; n <= 52; n++)
      await call('messages.post', { channel: quay.id, text: `Crate ${n}`, reply: n })
  })
  const { code } = await asOwner(core, (call) => call<{ code: string }>('edges.invite', { name: 'pier' }))
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  await signIn(context, pier, ana)
  await openChannel(page, pier, quay)
  await expect(inChannel(page, 'Crate 52')).toBeVisible()
  await expect(page.getByRole('button', { name: /^\d+ repl/ })).toHaveCount(0)
  await core.stop()
  await expect(page.getByText('Link to the core is down').first()).toBeVisible()

  await pressTool(inChannel(page, 'Crate 52'), 'Reply in thread')
  await panel(page).getByRole('button', { name: 'Show earlier replies' }).click()
  await expect(panel(page).locator('article')).toHaveCount(53)
  await reply(page, 'All counted')
  await panel(page).getByRole('button', { name: 'Record a voice note' }).press('Enter')
  await expect(page.getByRole('timer')).toHaveText(/^0:(?!00)/)
  await page.getByRole('region', { name: 'New voice note' }).getByRole('button', { name: 'Send' }).click()
  await expect(panel(page).locator('[data-queued]')).toHaveCount(2)
  await expect(panel(page).getByRole('button', { name: 'Play voice note' })).toBeVisible()
  await expect(panel(page).getByText('2 replies · 52 quoted replies')).toBeVisible()
  await expect(inChannel(page, 'Count the crates')).toContainText('2 replies')
})
