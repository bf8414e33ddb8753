import { readFile } from 'node:fs/promises'
import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { facility, startNode } from './node.ts'

test('all matching people are exported, grouped and suspended, and a failed row stays selected', async ({
  page,
  context,
}) => {
  await using node = await startNode()
  const crew = `crew-${process.pid}`
  const ids = await asOwner(node, async (call) => {
    await call('groups.create', { name: crew })
    const added: string[] = []
    for (let number = 10; number < 32; number++) {
      const person = { name: `${crew}-${number}`, displayName: `=Deckhand ${number}` }
      added.push((await call<{ id: string }>('people.add', person)).id)
    }
    return added
  })
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('textbox', { name: 'Search people' }).fill(crew)
  await expect(page.getByText('22 people')).toBeVisible()
  await page.getByRole('combobox', { name: 'Rows per page' }).selectOption('20')
  await page.getByRole('button', { name: 'Next page' }).click()
  await expect(page.getByText('21–22 of 22')).toBeVisible()
  await page.getByRole('button', { name: 'First page' }).click()
  await expect(page.getByRole('checkbox', { name: 'Select row' })).toHaveCount(20)

  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Export CSV' }).click()
  const lines = (await readFile(await (await download).path(), 'utf8')).trimEnd().split('\r\n')
  expect(lines).toHaveLength(23)
  expect(lines[22]).toContain(`${crew}-31,"'=Deckhand 31",member,active`)

  const bar = page.getByRole('region', { name: 'Selection' })
  const dialog = page.getByRole('dialog')
  const selectAll = async () => {
    await page.getByRole('checkbox', { name: 'Select this page' }).check()
    await bar.getByRole('button', { name: 'Select all 22' }).click()
    await expect(bar).toContainText('22 selected')
  }
  await selectAll()
  await expect(bar).toBeInViewport()
  await expectAccessible(page)
  await bar.getByRole('button', { name: 'Add to group' }).click()
  await dialog.getByRole('combobox', { name: 'Group' }).selectOption({ label: crew })
  await dialog.getByRole('button', { name: 'Add to group' }).click()
  await expect(dialog).toContainText('22 done')
  await dialog.getByRole('button', { name: 'Done' }).click()

  await selectAll()
  await bar.getByRole('button', { name: 'Suspend' }).click()
  await asOwner(node, (call) => call('people.erase', { id: ids[21] }))
  await dialog.getByRole('button', { name: 'Suspend' }).click()
  await expect(dialog).toContainText('1 failed, 21 done')
  await expect(dialog.getByRole('row', { name: 'Deckhand 31' })).toContainText('Failed')
  await dialog.getByRole('button', { name: 'Done' }).click()
  await expect(bar).toContainText('1 selected')
  await expect(page.getByRole('gridcell', { name: 'Suspended' })).toHaveCount(20)

  await page.getByRole('textbox', { name: 'Search people' }).fill('warden')
  await expect(bar).toBeHidden()
  await page.getByRole('tab', { name: 'Groups' }).click()
  await expect(
    page.getByRole('row', { name: crew }).getByRole('gridcell', { name: '21', exact: true }),
  ).toBeVisible()
})

test('an import prints one invitation per person', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('button', { name: 'Import…' }).click()
  const name = `invited-${process.pid}`
  const password = 'copper basin violet ladder'
  await page
    .getByRole('textbox', { name: 'CSV' })
    .fill(`name,password\n${name}-a,${password}\n${name}-b,${password} two`)
  await expect(page.getByText('2 people will be added')).toBeVisible()
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^Import/ })
    .click()
  await page.getByRole('button', { name: 'Print invitations' }).click()
  await page.emulateMedia({ media: 'print' })
  const sheet = page.locator('article', { hasText: `${name}-a` })
  for (const text of [facility, password, node.caFingerprint, `:${node.port}/trust`])
    await expect(sheet).toContainText(text)
  await expect(sheet.locator('svg').first()).toBeVisible()
  await expect(page.getByRole('dialog')).toBeHidden()
  expect((await page.pdf()).toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(2)
})

test('programs are listed apart from people', async ({ page, context, node }) => {
  const name = `sensor-${process.pid}`
  await asOwner(node, async (call) => {
    const channel = await call<{ id: string }>('channels.create', { name, kind: 'group' })
    await call('tokens.create', { name, channels: [channel.id], can: ['post'] })
  })
  await signIn(context, node)
  await page.goto(`${node.url}/people`)
  await page.getByRole('textbox', { name: 'Search people' }).fill(name)
  await expect(page.getByText('No results')).toBeVisible()
  await page.getByRole('link', { name: 'Equipment' }).click()
  await expect(page.getByRole('link', { name, exact: true })).toBeVisible()
  // She is named only as its owner.
  await expect(page.getByRole('link', { name: 'Wanda Warden' })).toHaveCount(0)
})
