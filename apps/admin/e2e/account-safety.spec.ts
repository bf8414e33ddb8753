/** How people notice what somebody else does with their account, and what they can do without an approved device. */
import { approveDevice } from './approve-device.ts'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'
import { addChannel, chooseAccountItem } from './talk.ts'

test('a sign-in from another browser is told, until it was read', async ({
  contexts,
  page,
  context,
  node,
}) => {
  const person = await addPerson(node, { role: 'operator' })
  await signIn(context, node, person)
  const elsewhere = await contexts.open()
  await signIn(elsewhere, node, person)
  await page.goto(node.url)
  await page.getByRole('button', { name: 'Inbox, 1 new' }).click()
  const notices = page.getByRole('list', { name: 'Account notices' })
  await expect(notices.getByRole('listitem')).toHaveCount(1)
  await expect(notices).toContainText('New sign-in')
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Sessions and password' }).click()
  await expect(page.getByRole('heading', { name: 'My account' })).toBeVisible()
  await expect(page.getByRole('button', { name: 'Inbox', exact: true })).toBeVisible()
})

test('where only approved devices are admitted, another browser can enrol itself, and goes on once it is approved', async ({
  contexts,
  page,
  context,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  await page.goto(`${node.url}/messages`)
  await test.step('a refused browser keeps its console current, and reconnects when the policy ends', async () => {
    const refusal = page.getByText('This facility allows only approved devices').first()
    await expect(page.getByRole('navigation', { name: 'Channels' })).toBeVisible()
    await asOwner(node, (call) => call('settings.update', { version: 1, deviceRequired: true }))
    await expect(refusal).toBeVisible()
    const people = await context.newPage()
    await people.goto(`${node.url}/people`)
    await expect(people.getByRole('row')).toHaveCount(2)
    await addPerson(node)
    await expect(people.getByRole('row')).toHaveCount(3)
    await people.close()
    await asOwner(node, (call) => call('settings.update', { version: 2, deviceRequired: false }))
    await expect(refusal).toBeHidden()
    await expect(page.getByRole('navigation', { name: 'Channels' })).toContainText(
      (await addChannel(node, { members: [] })).name,
    )
  })
  await chooseAccountItem(page, 'This browser')
  await page.getByRole('textbox', { name: 'Name of this browser' }).fill('Desk of the owner')
  await page.getByRole('button', { name: 'Enrol this browser' }).click()
  await expect(page.getByRole('dialog', { name: 'This browser as a device' })).toContainText(
    'Waiting for approval',
  )
  await page.goto(`${node.url}/devices`)
  await approveDevice(page, 'Desk of the owner')
  await expect(page.getByText('Desk of the owner approved')).toBeVisible()
  const helper = await addPerson(node, { role: 'helpdesk' })
  await asOwner(node, (call) => call('settings.update', { version: 3, deviceRequired: true }))

  const other = await contexts.open()
  await signIn(other, node, helper)
  const theirs = await other.newPage()
  await theirs.goto(`${node.url}/people`)
  await expect(
    theirs.getByRole('heading', { name: 'This facility allows only approved devices' }),
  ).toBeVisible()
  await expectAccessible(theirs)
  await theirs.getByRole('button', { name: 'Enrol this browser' }).click()
  const dialog = theirs.getByRole('dialog')
  await dialog.getByRole('textbox', { name: 'Name of this browser' }).fill('Desk of the helpdesk')
  await dialog.getByRole('button', { name: 'Enrol this browser' }).click()
  await expect(dialog).toContainText('Waiting for approval')
  await dialog.getByRole('button', { name: 'Close' }).last().click()

  await page.goto(`${node.url}/devices`)
  await approveDevice(page, 'Desk of the helpdesk')
  await expect(theirs.getByRole('heading', { name: 'People & groups', level: 1 })).toBeVisible()
})
