import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { startNode } from './node.ts'
import { startScanner } from './scanner.ts'
import { addChannel, addTalker, message, openChannel } from './talk.ts'

const notes = { name: 'dismissals.txt', mimeType: 'text/plain', buffer: Buffer.from('14:02 pressure low\n') }

test('an operator sees what takes the room, and no names of what others send each other', async ({
  contexts,
  context,
  page,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  await openChannel(ana.page, node, channel)
  await ana.page.locator('input[type=file][multiple]').setInputFiles([notes])
  await ana.page.getByRole('textbox', { name: `Message ${channel.name}` }).fill('As agreed')
  await ana.page.getByRole('button', { name: 'Send', exact: true }).click()
  await expect(message(ana.page, 'As agreed')).toContainText(notes.name)
  await openChannel(ben.page, node, channel)
  await message(ben.page, 'As agreed').getByRole('button', { name: notes.name }).click()
  await expect(ben.page.getByRole('dialog')).toContainText('pressure low')

  await signIn(context, node, await addPerson(node, { role: 'operator' }))
  await page.goto(`${node.url}/channels?tab=files`)
  await page.getByRole('textbox', { name: 'Search files' }).fill(channel.name)
  await expect(page.getByText('1 file', { exact: true })).toBeVisible()
  await page
    .getByRole('row', { name: /Ana Keller/ })
    .getByRole('button', { name: 'Text' })
    .click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail.getByRole('link', { name: channel.name })).toBeVisible()
  await expect(detail).toContainText('Ben Osei')
  await expect(page.getByText(notes.name)).toHaveCount(0)
  await expectAccessible(page)
  await detail.getByRole('button', { name: 'Close details' }).click()

  const views = page.getByRole('group', { name: 'File views' })
  for (const [tab, shown] of [
    ['Channels', channel.name],
    ['People', 'Ana Keller'],
    ['Nodes', 'Uploads in progress'],
  ] as const) {
    await views.getByRole('button', { name: tab }).click()
    await expect(page.getByRole('main')).toContainText(shown)
    await expectAccessible(page)
  }
  await resize(page, { width: 360, height: 800 })
  for (const tab of ['Nodes', 'People', 'Files']) {
    await views.getByRole('button', { name: tab }).click()
    await expect(views.getByRole('button', { name: tab, pressed: true })).toBeVisible()
    await expect(page.locator('td').first()).toBeVisible()
    const wider = await page.evaluate(() => document.documentElement.scrollWidth > window.innerWidth)
    expect(wider, `${tab} is wider than the screen`).toBe(false)
    // Here a cell gives each of its parts a line of its own, and cuts some.
    const parts = await page.locator('td').evaluateAll((cells) => cells.map((cell) => cell.childNodes.length))
    expect(Math.max(...parts), `parts of a cell in ${tab}`).toBe(1)
  }
})

test('a file that may hold malware is held back until somebody releases it', async ({
  contexts,
  context,
  page,
}) => {
  await using scanner = await startScanner()
  await using node = await startNode({ env: { HOLDFAST_CLAMD_SOCKET: scanner.socketPath } })
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  const tool = { name: 'tool.txt', mimeType: 'text/plain', buffer: scanner.malware }
  await ana.page.locator('input[type=file][multiple]').setInputFiles([tool])
  await ana.page.getByRole('textbox', { name: `Message ${channel.name}` }).fill('Try this')
  await ana.page.getByRole('button', { name: 'Send', exact: true }).click()
  await expect(message(ana.page, 'Try this')).toContainText('quarantined: may contain malware')
  await expect(message(ana.page, 'Try this').getByRole('button', { name: /^tool\.txt/ })).toHaveCount(0)
  await expectAccessible(ana.page)

  await signIn(context, node)
  await page.goto(`${node.url}/channels?tab=files`)
  await expect(page.getByRole('heading', { name: '1 quarantined file' })).toBeVisible()
  await expectAccessible(page)
  await page
    .getByRole('grid', { name: 'Quarantined files' })
    .getByRole('button', { name: 'Actions', exact: true })
    .click()
  await page.getByRole('menuitem', { name: 'Release…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Release' }).click()
  await expect(page.getByRole('heading', { name: '1 quarantined file' })).toHaveCount(0)
  await ana.page.reload()
  await message(ana.page, 'Try this')
    .getByRole('button', { name: /^tool\.txt/ })
    .click()
  await expect(ana.page.getByRole('dialog')).toContainText('ANTIVIRUS-TEST')
})
