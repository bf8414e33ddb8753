import { readFile } from 'node:fs/promises'
import { addPerson, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'

const unique = (word: string) => `${word}-${process.pid}-${Math.floor(performance.now())}`

test('a person is added with a password that is shown once, and can sign in with it', async ({
  page,
  context,
  node,
  contexts,
}) => {
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  const name = unique('nadia')
  await page.getByRole('button', { name: 'Add a person' }).click()
  await page.getByRole('textbox', { name: 'Login name' }).fill('Not A Name!')
  await page.getByRole('button', { name: 'Add', exact: true }).click()
  await expect(page.getByText(/Use letters, digits/)).toBeVisible()
  await page.getByRole('textbox', { name: 'Login name' }).fill(name)
  await page.getByRole('textbox', { name: 'Display name' }).fill(`Nadia ${name}`)
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Add', exact: true }).click()
  const shown = page.getByRole('dialog', { name: `Password for ${name}` })
  const password = (await shown.locator('.hf-code', { hasText: /^\w{5}(-\w{5}){3}$/ }).textContent()) ?? ''
  await expect(shown.getByText(new RegExp(`^https://.+:${node.port}$`))).toBeVisible()
  // Regression: Escape closed it, and the password was gone.
  await page.keyboard.press('Escape')
  await expect(shown.getByRole('button', { name: 'Close' })).toHaveCount(0)
  await shown.getByRole('button', { name: 'I have shared the password' }).click()

  const other = await contexts.open()
  await signIn(other, node, { name, password })
  await page.getByRole('textbox', { name: 'Search people' }).fill(name)
  await page.getByRole('button', { name: `Nadia ${name}`, exact: true }).click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail).toContainText('Must be changed at next sign-in')
  await expect(detail.getByRole('link', { name: 'Person added' })).toBeVisible()
  await expectAccessible(page)

  await detail.getByRole('button', { name: 'Change role…' }).click()
  await page.getByRole('combobox', { name: 'Role', exact: true }).last().selectOption('operator')
  await page.getByRole('dialog').getByRole('button', { name: 'Change role' }).click()
  await expect(detail).toContainText('Operator')

  await detail.getByRole('button', { name: 'Suspend…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Suspend' }).click()
  await expect(detail.getByText('No active sessions.')).toBeVisible()
  await expect(signIn(other, node, { name, password })).rejects.toThrow(/auth\.login: 40[13]/)
  await detail.getByRole('button', { name: 'Resume' }).click()
  await expect(detail.getByRole('button', { name: 'Suspend…' })).toBeVisible()

  await detail.getByRole('button', { name: 'Erase…' }).click()
  const erase = page.getByRole('dialog', { name: `Permanently erase Nadia ${name}?` })
  await expect(erase.getByRole('button', { name: 'Erase' })).toBeDisabled()
  await erase.getByRole('textbox').fill(name)
  await erase.getByRole('button', { name: 'Erase' }).click()
  await expect(page.getByText(`Nadia ${name} erased`)).toBeVisible()
})

test('regression: a taken name is said at its field, in sight', async ({ page, context, node }) => {
  const { name } = await addPerson(node)
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('button', { name: 'Add a person' }).click()
  const field = page.getByRole('textbox', { name: 'Login name' })
  await field.fill(name)
  await page.getByRole('textbox', { name: 'Display name' }).fill('Somebody else')
  await page.getByRole('button', { name: 'Add', exact: true }).click()
  await expect(page.getByText(`The name ${name} is taken`)).toBeInViewport({ ratio: 1 })
  await expect(field).toBeFocused()
  await expect(page.getByRole('textbox', { name: 'Display name' })).toHaveValue('Somebody else')
})

test('a list of people is imported, with what was refused by line', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('button', { name: 'Import…' }).click()
  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download a template' }).click()
  const template = await readFile(await (await download).path(), 'utf8')
  expect(template.split('\r\n')[0]).toBe('\uFEFFname,displayName,role,password')
  const name = unique('import')
  await page
    .getByRole('textbox', { name: 'CSV' })
    .fill(
      `name,displayName,role,password\n${name},"Import, One",member,\nbad/name,x,member,\n${name}-2,y,king,`,
    )
  await expect(page.getByText('1 person will be added, 2 lines refused')).toBeVisible()
  const saved = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Import', exact: true }).click()
  const sheet = await readFile(await (await saved).path(), 'utf8')
  await expect(page.getByText('1 person added, 2 lines refused')).toBeVisible()
  await expect(page.getByRole('grid', { name: 'Lines not imported' }).getByRole('row')).toHaveCount(3)
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Done' }).click()

  // The file of passwords goes on with an import that was cut off, and adds nobody twice.
  await page.getByRole('button', { name: 'Import…' }).click()
  await page.getByRole('textbox', { name: 'CSV' }).fill(sheet)
  await page.getByRole('button', { name: 'Import', exact: true }).click()
  await expect(page.getByText('1 person added, 0 lines refused')).toBeVisible()
})

test('a group is made, filled, emptied and removed', async ({ page, context, node }) => {
  const person = await addPerson(node, { displayName: unique('Grace') })
  const shown = person.name
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('tab', { name: 'Groups' }).click()
  const name = unique('shift')
  await page.getByRole('button', { name: 'Create group' }).first().click()
  await page.getByRole('textbox', { name: 'Name' }).fill(name)
  await page.getByRole('combobox', { name: 'People' }).fill(shown)
  await page.getByRole('option', { name: new RegExp(shown) }).click()
  await page.getByRole('button', { name: 'Create', exact: true }).click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail.getByText('1 person', { exact: true })).toBeVisible()
  await expectAccessible(page)
  await detail.getByRole('button', { name: /^Remove Grace/ }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(detail.getByText('No members')).toBeVisible()
  await detail.getByRole('button', { name: 'Remove…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(page.getByRole('button', { name })).toHaveCount(0)
})

test('the helpdesk is offered what it may do to members and nothing about others @full', async ({
  page,
  context,
  node,
}) => {
  const member = await addPerson(node, { displayName: unique('Member') })
  await signIn(context, node, await addPerson(node, { role: 'helpdesk' }))
  await page.goto(`${node.url}/people?id=${member.id}`)
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail.getByRole('button', { name: 'Set password…' })).toBeVisible()
  await expect(detail.getByRole('button', { name: 'Erase…' })).toHaveCount(0)
  await expect(detail.getByRole('button', { name: 'Change role…' })).toHaveCount(0)
  await expect(page.getByRole('button', { name: 'Import…' })).toHaveCount(0)
  await page.getByRole('button', { name: 'Close details' }).click()
  await page.getByRole('textbox', { name: 'Search people' }).fill('warden')
  await page.getByRole('button', { name: 'Wanda Warden' }).click()
  await expect(detail.getByText('warden', { exact: true })).toBeVisible()
  await expect(detail.getByRole('button', { name: 'Set password…' })).toHaveCount(0)
})

test('older messages are opened for the password that was asked about, not for a later one @full', async ({
  page,
  context,
  node,
  contexts,
}) => {
  const { id, name } = await addPerson(node)
  const [desk, own] = [await contexts.open(), await contexts.open()]
  await signIn(desk, node, await addPerson(node, { role: 'helpdesk' }))
  const reset = async (next: string) => {
    const given = `${next} given`
    await mutate(desk.request, node, 'people.setPassword', { id, password: given })
    await signIn(own, node, { name, password: given })
    await mutate(own.request, node, 'auth.changePassword', { current: given, next })
  }
  await reset('granite otter mild window')
  await signIn(context, node)
  await page.goto(`${node.url}/people?id=${id}`)
  const open = page.getByRole('button', { name: 'Restore access…' })
  const dialog = page.getByRole('dialog', { name: /choose the current password/ })
  await open.click()
  await expect(dialog).toBeVisible()
  await reset('seven lanterns over kelp')
  await dialog.getByRole('button', { name: 'Restore access' }).click()
  await expect(dialog.getByRole('alert')).toContainText('The account has changed')
  await expectAccessible(page)

  // Regression: it asked about the account as the page had loaded it, and was refused again and again.
  await dialog.getByRole('button', { name: 'Cancel' }).click()
  await resize(page, { width: 390, height: 760 })
  await open.click()
  // Regression: on a phone the question was cut off.
  const title = dialog.getByRole('heading')
  expect(await title.evaluate((text) => text.scrollWidth - text.clientWidth)).toBe(0)
  await dialog.getByRole('button', { name: 'Restore access' }).click()
  await expect(page.getByRole('link', { name: 'Person confirmed' })).toBeVisible()
  await expect(open).toHaveCount(0)
})
