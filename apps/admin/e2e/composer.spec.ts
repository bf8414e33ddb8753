import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, addTalker, chooseAction, chooseAlarm, message, openChannel } from './talk.ts'

test('an alarm keeps its terms, and its text does not wait for its files', { tag: '@cold' }, async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  const { page } = ana
  page.on('dialog', (dialog) => dialog.accept())
  await openChannel(page, node, channel)
  const box = page.getByRole('textbox', { name: `Message ${channel.name}` })
  const deadline = page.getByRole('combobox', { name: 'Deadline' })
  const noAlarm = page.getByRole('button', { name: 'Alarm', exact: true })
  const attach = (name: string) =>
    page
      .locator('input[type=file][multiple]')
      .setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(name) })
  const sentFile = (name: string) => page.locator('article').getByText(name, { exact: true })

  await test.step('the first upload of a page resumes after a network drop', async () => {
    await page.context().setOffline(true)
    await attach('first.txt')
    await chooseAlarm(page, 'Alarm')
    await box.press('Enter')
    await page.context().setOffline(false)
    await expect(message(page, '1 file follows: first.txt').first()).toContainText('Urgent')
    await expect(sentFile('first.txt')).toBeVisible()
  })

  await test.step('a draft survives a reload', async () => {
    await box.fill('- 18 °C in the cold store')
    await chooseAlarm(page, 'Roll call')
    await page.getByRole('button', { name: 'Options', exact: true }).click()
    await deadline.selectOption('3600000')
    await page.reload()
    await expect(page.getByRole('button', { name: 'Alarm: Roll call' })).toBeVisible()
    await expect(page.getByText('The deadline is 1 h.')).toBeVisible()
    expect((await box.boundingBox())?.width).toBeGreaterThan(500)
    await expectAccessible(page)
  })

  await test.step('the file follows its text, also after a reload', async () => {
    await page.route('**/files/uploads', (route) => route.abort())
    await attach('log.txt')
    await box.press('Enter')
    await expect(message(page, '- 18 °C in the cold store')).toContainText('1 file follows: log.txt')
    await expect(noAlarm).toBeVisible()
    const failure = page.waitForEvent('requestfailed', (request) => request.url().endsWith('/files/uploads'))
    await page.reload()
    await failure
    await page.unrouteAll()
    await expect(sentFile('log.txt')).toBeVisible()
    await chooseAction(message(page, '- 18 °C').first(), 'Edit')
    await expect(page.getByText('asks for a new acknowledgement')).toBeVisible()
    await box.press('Escape')
  })

  await test.step('a voice note takes the priority and resets it', async () => {
    await chooseAlarm(page, 'Important', 'Urgent')
    await page.getByRole('button', { name: 'Record a voice note' }).press('Enter')
    const bar = page.getByRole('region', { name: 'New voice note' })
    await expect(bar).toContainText(/0:0[1-9]/)
    await bar.getByRole('button', { name: 'Send' }).click()
    await expect(message(page, 'A voice note follows.').first()).toContainText('Urgent')
    await expect(page.locator('article').getByRole('button', { name: 'Play voice note' })).toBeVisible()
    await expect(noAlarm).toBeVisible()
  })
})
