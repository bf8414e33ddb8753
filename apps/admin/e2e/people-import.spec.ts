import { readFile } from 'node:fs/promises'
import { workbook } from '@holdfast/api/client/people-import/workbook-fixture'
import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'

test('a workbook is previewed, and imported once its login names are chosen', { tag: '@cold' }, async ({
  page,
  context,
  node,
}) => {
  const present = await addPerson(node)
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('button', { name: 'Import…' }).click()
  const dialog = page.getByRole('dialog')
  const confirm = dialog.getByRole('button', { name: 'Import', exact: true })
  const choose = (name: string, bytes: Uint8Array) =>
    dialog.locator('input[type=file]').setInputFiles({ name, mimeType: '', buffer: Buffer.from(bytes) })

  await choose('old.xls', Uint8Array.of(0xd0, 0xcf, 0x11, 0xe0))
  await expect(dialog.getByText('Excel 97-2003 workbook (.xls)')).toBeVisible()
  await choose('quote.csv', Buffer.from('name,note\nanna,"Big" crane\nben,\n'))
  await expect(dialog.getByText('Line 2: a quote')).toBeVisible()
  await expect(confirm).toBeDisabled()

  await choose('roles.csv', Buffer.from('Login;Rolle\nkroth;Operator\n'))
  await expect(dialog.getByText('would grant a staff role')).toBeVisible()
  await expect(confirm).toBeDisabled()
  const role = dialog.getByRole('combobox', { name: 'Role' })
  await expect(role.locator('option:checked')).toHaveText('Choose…')
  await role.selectOption({ label: 'Rolle' })
  await expect(dialog.getByText('Add as operator')).toBeVisible()

  const name = `x.boehm-${process.pid}`
  const staff = [
    ['Personalliste'],
    ['Name', 'Vorname', 'E-Mail', 'Aktiv'],
    ['Böhm', 'Xenia', `${name}@site.example`, 'ja'],
    ['Ahl', 'Xaver', `${present.name}@site.example`, 'ja'],
    ['Alt', 'Otto', 'o.alt@site.example', 'nein'],
  ]
  // A large part, which the library would unpack in a worker that the content security policy forbids.
  const filler = { 'docProps/filler.xml': Array.from({ length: 100_000 }, (_, i) => i * 7919).join() }
  await choose('staff.xlsx', workbook({ Personal: staff, Gäste: [['name'], ['guest']] }, filler))
  await dialog.getByRole('combobox', { name: 'Worksheet' }).selectOption('Personal')
  await expect(dialog.getByText('has personal names such as "Böhm"')).toBeVisible()
  await expect(confirm).toBeDisabled()

  await dialog.getByRole('combobox', { name: 'Login name' }).selectOption({ label: 'E-Mail' })
  await expect(dialog.getByText('1 person will be added, 1 line refused, 2 lines skipped')).toBeVisible()
  await expect(dialog.getByRole('grid', { name: 'Preview' }).getByRole('row')).toContainText([
    'Login name',
    `The name ${present.name} is taken`,
    `${name}Xenia BöhmAdd as member`,
    'above the header',
    'a disabled account',
  ])
  await expectAccessible(page)
  // The first request is lost.
  await page.route('**/people.addMany*', (route) => route.abort(), { times: 1 })
  const saved = page.waitForEvent('download')
  await confirm.click()
  // The person who already has an account gets no password.
  const sheet = await readFile(await (await saved).path(), 'utf8')
  expect(sheet.trimEnd().split('\r\n').slice(1)).toEqual([expect.stringContaining(name)])
  await expect(dialog.getByText('1 person added, 1 line refused, 2 skipped')).toBeVisible()
  await dialog.getByRole('button', { name: 'Done' }).click()
  await page.getByRole('textbox', { name: 'Search people' }).fill(name)
  await expect(page.getByRole('button', { name: 'Xenia Böhm', exact: true })).toBeVisible()
})
