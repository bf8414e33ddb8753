import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, addTalker, message, openChannel, sampleImage, write } from './talk.ts'

test('a picture and a status reach others live, and an administrator removes them', async ({
  contexts,
  node,
  context,
  page: owner,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  await openChannel(ana.page, node, channel)
  await openChannel(ben.page, node, channel)
  await write(ana.page, channel.name, 'The gate is open.')

  await ana.page.getByRole('button', { name: 'Account menu for Ana Keller' }).click()
  await ana.page.getByRole('menuitem', { name: 'Profile and status…' }).click()
  const dialog = ana.page.getByRole('dialog', { name: 'Profile and status' })
  const choose = (buffer: Buffer) =>
    dialog.locator('input[type=file]').setInputFiles({ name: 'me.png', mimeType: 'image/png', buffer })
  await choose(Buffer.from('not an image'))
  await expect(dialog.getByText('This file cannot be used as a picture.')).toBeVisible()
  await choose(sampleImage)
  await dialog.getByRole('button', { name: 'In a meeting' }).click()
  const emoji = dialog.getByRole('button', { name: 'Status emoji' })
  await emoji.click()
  await ana.page.keyboard.press('Escape')
  await emoji.click()
  await dialog.getByRole('gridcell', { name: 'Grinning face', exact: true }).click()
  await expect(emoji).toHaveText('😀')
  await expect(dialog.getByLabel('Clear after')).toHaveValue('hour')
  await expect(dialog.getByRole('button', { name: 'Remove picture' })).toBeVisible()
  await expectAccessible(ana.page)
  await dialog.getByRole('button', { name: 'Save' }).click()

  const seen = message(ben.page, 'The gate is open.')
  await expect(seen.getByRole('img', { name: 'In a meeting' })).toBeVisible()
  await expect(seen.locator('img')).toHaveJSProperty('naturalWidth', 144)
  await ben.page.reload()
  await ben.page.getByRole('button', { name: 'Show 3 members' }).click()
  await expect(
    ben.page.getByRole('list', { name: 'Members' }).getByRole('img', { name: 'In a meeting' }),
  ).toBeVisible()
  await expectAccessible(ben.page)
  await ben.page.keyboard.press('Escape')
  await seen.getByRole('button', { name: 'Ana Keller', exact: true }).click()
  const card = ben.page.getByRole('dialog', { name: 'Profile of Ana Keller' })
  await expect(card).toContainText('In a meeting')
  await expectAccessible(ben.page)
  await card.getByRole('button', { name: 'Message' }).click()
  await write(ben.page, 'Ana Keller', 'Call me afterwards.')
  const row = ben.page.getByRole('region', { name: 'Conversations' })
  await expect(row.getByRole('img', { name: 'In a meeting' })).toBeVisible()

  await signIn(context, node)
  await owner.goto(`${node.url}/people?id=${ana.id}`)
  await owner.getByRole('button', { name: 'Remove picture…' }).click()
  await owner.getByRole('button', { name: 'Remove', exact: true }).click()
  await expect(row.locator('img')).toHaveCount(0)
})

test('a direct conversation takes up to 8 people', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const names = ['Ada', 'Bea', 'Cem', 'Dov', 'Eli', 'Fia', 'Gil', 'Hal'].map(
    (name) => `${name} Crew${process.pid}`,
  )
  for (const displayName of names) await addPerson(node, { displayName })
  const { page } = ana
  await page.goto(`${node.url}/messages`)
  await page.getByRole('button', { name: 'New conversation' }).click()
  await page.getByRole('menuitem', { name: 'Send a direct message…' }).click()
  for (const name of names) {
    await page.getByRole('combobox', { name: 'People' }).fill(name)
    await page.getByRole('option', { name }).click()
  }
  await page.getByRole('button', { name: 'Open', exact: true }).click()
  await expect(page.getByText('at most 8 people, including you')).toBeVisible()
  await expectAccessible(page)
  await page.getByRole('button', { name: `Remove ${names[7]}` }).click()
  await page.getByRole('button', { name: 'Open', exact: true }).click()
  await write(page, '', 'Hello, crew.')
  await expect(page.getByRole('region', { name: 'Conversations' })).toContainText(names[6] ?? '')
  await expect(page.getByRole('button', { name: 'Show 8 members' })).toBeVisible()
})

test('an administrator makes a channel a default channel, and undoes it', async ({
  node,
  context,
  page: owner,
}) => {
  const channel = await addChannel(node, { kind: 'open', members: [] })
  await signIn(context, node)
  await owner.goto(`${node.url}/channels?id=${channel.id}`)
  await owner.getByRole('button', { name: 'Make default…' }).click()
  await expect(owner.getByRole('checkbox', { name: 'Also add all current people' })).not.toBeChecked()
  await expectAccessible(owner)
  await owner.getByRole('button', { name: 'Make default', exact: true }).click()
  await owner.getByRole('button', { name: 'Remove default…' }).click()
  await owner.getByRole('button', { name: 'Remove default', exact: true }).click()
  await expect(owner.getByRole('button', { name: 'Make default…' })).toBeVisible()
})
