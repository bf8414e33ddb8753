import { asOwner } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { addChannel, addTalker, chooseAction, endAlarms, message, openChannel, write } from './talk.ts'

test.afterAll(({ node }) => endAlarms(node))

test('the keyboard reaches the alarm banner from an open dialog, and returns to it', async ({
  contexts,
  node,
}) => {
  const { id, page } = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [id] })
  await openChannel(page, node, channel)
  await write(page, channel.name, 'Shift report')
  await chooseAction(message(page, 'Shift report'), 'Forward')
  const dialog = page.getByRole('dialog')
  await expect(dialog).toBeVisible()
  const ack = { withinMs: 600_000, from: 'any' }
  await asOwner(node, (call) => call('messages.post', { channel: channel.id, text: 'Fire', ack }))
  const banner = page.getByRole('alert').filter({ hasText: 'to acknowledge' })
  const acknowledge = banner.getByRole('button', { name: 'Acknowledge', exact: true })
  await expect(acknowledge).toBeVisible()
  for (const key of ['Tab', 'Shift+Tab'])
    for (const focused of [dialog.locator(':focus'), acknowledge.and(page.locator(':focus'))]) {
      for (let presses = 0; presses < 30 && (await focused.count()) === 0; presses++)
        await page.keyboard.press(key)
      await expect(focused).toHaveCount(1)
    }
  await page.keyboard.press('Enter')
  await expect(banner).toHaveCount(0)
  await expect(dialog).toBeVisible()
  await expect(dialog.locator(':focus').or(dialog.and(page.locator(':focus')))).toHaveCount(1)
  await page.keyboard.press('Escape')
  await expect(dialog).toHaveCount(0)

  await test.step('a repeated Enter takes no second alarm, and the focus returns to the composer', async () => {
    const composer = page.getByRole('textbox', { name: `Message ${channel.name}` })
    await composer.focus()
    for (const text of ['Smoke', 'Flood'])
      await asOwner(node, (call) => call('messages.post', { channel: channel.id, text, ack }))
    await expect(banner).toContainText('2 alarms to acknowledge')
    await acknowledge.press('Enter')
    await expect(banner).toContainText('1 alarm to acknowledge')
    await expect(banner).toBeFocused()
    await page.keyboard.press('Enter')
    await expect(acknowledge).toBeVisible()
    await acknowledge.press('Enter')
    await expect(banner).toHaveCount(0)
    await expect(composer).toBeFocused()
  })
})
