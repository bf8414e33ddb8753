import { asOwner } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { addChannel, addTalker, chooseAction, message, openChannel, write } from './talk.ts'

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
  await page.keyboard.press('F6')
  await expect(dialog.locator(':focus')).toHaveCount(1)
  await page.keyboard.press('F6')
  await expect(banner).toBeFocused()
  await page.keyboard.press('Tab')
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
    await page.keyboard.press('F6')
    await expect(banner).toBeFocused()
    await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await expect(banner).toContainText('1 alarm to acknowledge')
    await expect(banner).toBeFocused()
    await page.keyboard.press('Enter')
    await expect(acknowledge).toBeVisible()
    await acknowledge.press('Enter')
    await expect(banner).toHaveCount(0)
    await expect(composer).toBeFocused()
  })

  await test.step('the focus returns to the composer, not to a panel that F6 passed through', async () => {
    const composer = page.getByRole('textbox', { name: `Message ${channel.name}` })
    await page.getByRole('button', { name: 'Mentions' }).click()
    const panel = page.getByRole('region', { name: 'Mentions' })
    await expect(panel).toBeFocused()
    await composer.click()
    await asOwner(node, (call) => call('messages.post', { channel: channel.id, text: 'Gas', ack }))
    await expect(acknowledge).toBeVisible()
    await page.keyboard.press('F6')
    await expect(panel.locator(':focus')).toHaveCount(1)
    for (const key of ['F6', 'Tab', 'Enter']) await page.keyboard.press(key)
    await expect(banner).toHaveCount(0)
    await expect(composer).toBeFocused()
    await panel.getByRole('button', { name: 'Close panel' }).click()
    await composer.focus()
  })

  await test.step('F6 moves between the regions, and Enter in the list leads to the composer', async () => {
    const composer = page.getByRole('textbox', { name: `Message ${channel.name}` })
    const other = await addChannel(node, { members: [id] })
    const list = page.getByRole('navigation', { name: 'Channels' })
    await expect(list).toContainText(other.name)
    await page.keyboard.type('Handover')
    await page.keyboard.press('Enter')
    await expect(page.locator('article[data-seq]', { hasText: 'Handover' })).toBeVisible()
    await page.keyboard.press('Shift+F6')
    await expect(message(page, 'Handover')).toBeFocused()
    await page.keyboard.press('Shift+F6')
    await expect(list.locator(':focus')).toContainText(channel.name)
    await page.keyboard.press('Tab')
    await expect(list.locator(':focus')).toHaveCount(0)
    await page.keyboard.press('Shift+Tab')
    await page.keyboard.press('Enter')
    await expect(composer).toBeFocused()
  })

  await test.step('a menu follows the arrow keys and first letters, and Escape returns to its button', async () => {
    const button = page.getByRole('button', { name: 'Alarm', exact: true })
    await button.press('Enter')
    const focused = page.getByRole('menu', { name: 'Alarm' }).locator(':focus')
    await expect(focused).toHaveText(/^Important/)
    for (const [key, item] of [
      ['ArrowUp', /^Roll call/],
      ['Home', /^Important/],
      ['ArrowDown', /^Alarm/],
      ['r', /^Roll call/],
    ] as const) {
      await page.keyboard.press(key)
      await expect(focused).toHaveText(item)
    }
    await page.keyboard.press('Escape')
    await expect(page.getByRole('menu')).toHaveCount(0)
    await expect(button).toBeFocused()
  })

  await test.step('choosing Alarm returns the focus to the text', async () => {
    await page.getByRole('button', { name: 'Alarm', exact: true }).press('Enter')
    await page.getByRole('menuitemradio', { name: /^Alarm/ }).press('Enter')
    await expect(page.getByRole('textbox', { name: `Message ${channel.name}` })).toBeFocused()
  })
})
