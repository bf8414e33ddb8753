import type { Page } from '@playwright/test'
import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addTalker } from './talk.ts'

test('a channel is made with people, gets a topic and a retention, is archived and brought back', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node, { displayName: `Petra ${process.pid}` })
  await signIn(context, node)
  await page.goto(`${node.url}/channels`)
  const name = `radio-${process.pid}`
  await page.getByRole('button', { name: 'Create channel' }).first().click()
  await page.getByRole('textbox', { name: 'Name' }).fill(name)
  await page.getByRole('radio', { name: 'Announcement' }).check()
  await page.getByRole('combobox', { name: 'People' }).fill(person.name)
  await page.getByRole('option', { name: new RegExp(person.name) }).click()
  await page.getByRole('radio', { name: 'For a number of days' }).check()
  await page.getByRole('textbox', { name: 'Days to keep messages' }).fill('0')
  await page.getByRole('button', { name: 'Create', exact: true }).click()
  await expect(page.getByText('Must be at least 1.')).toBeVisible()
  await page.getByRole('textbox', { name: 'Days to keep messages' }).fill('30')
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Create', exact: true }).click()

  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail).toContainText('30 days')
  await expect(detail.getByText(`Petra ${process.pid}`)).toBeVisible()
  await expectAccessible(page)
  await detail.getByRole('combobox', { name: `Role of Petra ${process.pid}` }).selectOption('poster')
  await expect(detail.getByRole('link', { name: 'Channel role changed' })).toBeVisible()

  await detail.getByRole('button', { name: 'Edit…' }).click()
  await page.getByRole('textbox', { name: 'Topic' }).fill('Orders of the day')
  const id = new URL(page.url()).searchParams.get('id')
  await asOwner(node, (call) => call('channels.update', { id, retentionDays: 400 }))
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(detail).toContainText('Orders of the day')
  await expect(detail).toContainText('400 days')

  await detail.getByRole('button', { name: `Remove Petra ${process.pid}` }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(detail.getByText(`Petra ${process.pid}`)).toHaveCount(0)

  await detail.getByRole('button', { name: 'Archive…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Archive' }).click()
  await expect(detail.getByRole('button', { name: 'Unarchive' })).toBeVisible()
  await page.getByRole('button', { name: 'Close details' }).click()
  await expect(page.getByRole('button', { name, exact: true })).toHaveCount(0)
  await page.locator('label', { hasText: 'Show archived' }).click()
  await page.getByRole('button', { name, exact: true }).click()
  await detail.getByRole('button', { name: 'Unarchive' }).click()
  await expect(detail.getByRole('button', { name: 'Archive…' })).toBeVisible()
})

test('the actions of a channel with long words stand within the page', async ({ page, context, node }) => {
  const name = `quay-deepening-works-coordination-${process.pid}`
  await signIn(context, node)
  await mutate(context.request, node, 'channels.create', {
    name,
    kind: 'announcement',
    topic: 'Where the dredgers lie, which berths are closed, and until when each of them stays so',
  })
  await page.goto(`${node.url}/channels`)
  const row = page.getByRole('row').filter({ has: page.getByRole('button', { name, exact: true }) })
  await expect(row.getByRole('button').last()).toBeInViewport({ ratio: 1 })
})

test('an owner assigns a channel to a device that an operator has added', async ({ page, context, node }) => {
  const [name, device] = [`yard-${process.pid}`, `panel-${process.pid}`]
  const operator = await addPerson(node, { role: 'operator' })
  await signIn(context, node)
  await mutate(context.request, node, 'channels.create', { name: `guards-${process.pid}`, kind: 'group' })
  await mutate(context.request, node, 'tokens.create', {
    ...{
      name: device,
      channels: [`guards-${process.pid}`],
      can: ['post', 'device'],
      networks: ['192.0.2.7'],
    },
  })
  await signIn(context, node, operator)
  const { id } = await mutate(context.request, node, 'channels.create', {
    name,
    kind: 'group',
    members: [device],
  })
  await signIn(context, node)
  await page.goto(`${node.url}/channels?id=${id}`)
  const row = page.getByRole('row', { name: new RegExp(device) })
  await expect(row).toContainText('Does not use this channel')
  await expectAccessible(page)
  await row.getByRole('button', { name: 'Assign' }).click()
  await expect(row).not.toContainText('Does not use this channel')
})

test('staff create and archive a channel in the chat, and a member manages it', async ({
  page,
  context,
  contexts,
  node,
}) => {
  const name = `pilots-${process.pid}`
  const mia = await addTalker(contexts, node, 'Mia Lund')
  const ola = await addPerson(node, { displayName: 'Ola Berg' })
  const pick = async (on: Page, person: { name: string }, confirm: string) => {
    await on.getByRole('combobox', { name: 'People' }).fill(person.name)
    await on.getByRole('option', { name: new RegExp(`${person.name}$`) }).click()
    await on.getByRole('button', { name: confirm, exact: true }).click()
  }
  await signIn(context, node)
  await page.goto(`${node.url}/messages`)
  await page.getByRole('button', { name: 'New conversation' }).click()
  await page.getByRole('menuitem', { name: 'Create a channel…' }).click()
  await page.getByRole('textbox', { name: 'Name' }).fill(name)
  await pick(page, mia, 'Create')
  await expect(page.getByRole('textbox', { name: `Message ${name}` })).toBeVisible()
  await page.getByRole('button', { name: 'Show 2 members' }).click()
  await page.getByRole('button', { name: 'Manage Mia Lund' }).click()
  await page.getByRole('menuitemradio', { name: 'Manager' }).click()
  await expect(page.getByRole('tabpanel').getByText('Manager')).toHaveCount(2)

  await mia.page.goto(page.url())
  const panel = mia.page.getByRole('tabpanel')
  await panel.getByRole('button', { name: 'Add people or groups' }).click()
  await expect(mia.page.getByRole('dialog')).toContainText('the same earlier messages')
  await pick(mia.page, ola, 'Add')
  await panel.getByRole('button', { name: 'Manage Ola Berg' }).click()
  await mia.page.getByRole('menuitem', { name: 'Remove from channel' }).click()
  await mia.page.getByRole('button', { name: 'Remove', exact: true }).click()
  await expect(panel.getByRole('listitem')).toHaveCount(2)
  await mutate(context.request, node, 'tokens.create', {
    name: `ups-${name}`,
    channels: [name],
    can: ['post'],
    expectEveryMs: 86_400_000,
  })
  await mia.page.reload()
  await expect(panel.getByRole('listitem').filter({ hasText: 'ups-' })).toContainText('Source or program')
  await expect(panel).toContainText('Only an administrator can disconnect it.')
  await panel.getByRole('button', { name: /^Manage ups-/ }).click()
  await expect(mia.page.getByRole('menuitemradio', { name: 'Manager' })).toBeVisible()
  await expect(mia.page.getByRole('menuitem', { name: 'Remove from channel' })).toHaveCount(0)
  await mia.page.keyboard.press('Escape')
  await mia.page.getByRole('tab', { name: 'Members' }).press('ArrowLeft')
  await expect(panel).toContainText('Ask an owner or security officer to archive')
  await panel.getByRole('button', { name: 'Edit topic' }).click()
  await mia.page.getByRole('textbox', { name: 'Topic' }).fill('Boarding times')
  await mia.page.getByRole('button', { name: 'Save', exact: true }).click()
  await expect(page.getByText('Boarding times')).toBeVisible()

  await mia.page.getByRole('tab', { name: 'Files' }).click()
  await expect(panel).toContainText('appear here')
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({ name: 'tides.txt', mimeType: 'text/plain', buffer: Buffer.from('High water 06:12') })
  await page.getByRole('textbox', { name: `Message ${name}` }).press('Enter')
  await panel.getByRole('button', { name: /^tides\.txt/ }).click()
  await expect(mia.page.getByRole('dialog')).toContainText('High water 06:12')

  await mia.page.keyboard.press('Escape')
  const others = mia.page.getByRole('article').filter({ hasText: 'tides.txt' })
  await others.hover()
  await others.getByRole('button', { name: 'More actions' }).click()
  await expect(mia.page.getByRole('menuitem', { name: 'Delete' })).toBeVisible()
  await expect(mia.page.getByRole('menuitem', { name: 'Edit' })).toHaveCount(0)
  await mia.page.getByRole('menuitem', { name: 'Delete' }).click()
  await mia.page.getByRole('button', { name: 'Delete', exact: true }).click()
  await expect(page.getByText('This message was deleted.')).toBeVisible()

  await page.getByRole('tab', { name: 'About' }).click()
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Archive channel' }).click()
  await page.getByRole('button', { name: 'Archive', exact: true }).click()
  await page.getByRole('button', { name: 'Unarchive channel' }).click()
  await expect(page.getByRole('textbox', { name: `Message ${name}` })).toBeVisible()
})
