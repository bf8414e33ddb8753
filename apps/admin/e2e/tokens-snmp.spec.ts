import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'

test('an owner sets and removes the SNMPv3 user of a device', async ({ page, context, node }) => {
  await asOwner(node, async (call) => {
    const { id } = await call<{ id: string }>('channels.create', { name: 'ups-alarms', kind: 'group' })
    await call('tokens.create', {
      name: 'ups-2',
      channels: [id],
      can: ['post', 'device'],
      networks: ['10.0.1.7'],
    })
  })
  await signIn(context, node)
  await page.goto(`${node.url}/equipment`)
  const row = page.getByRole('grid', { name: 'Programs' }).getByRole('row', { name: /ups-2/ })
  const dialog = page.getByRole('dialog', { name: 'SNMPv3 user for ups-2' })
  const open = async () => {
    await row.getByRole('button').click()
    await page.getByRole('menuitem', { name: 'SNMPv3 user…' }).click()
  }
  await open()
  await dialog.getByLabel('User name').fill('monitor')
  await dialog.getByLabel('Authentication protocol').selectOption('SHA-256')
  await dialog.getByLabel('Authentication password', { exact: true }).fill('auth-secret')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(dialog.getByText('Must have at least 8 characters')).toBeVisible()
  await dialog.getByLabel('Privacy password', { exact: true }).fill('priv-secret')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(row).toContainText('SNMPv3 user monitor')

  await open()
  await expect(dialog.getByLabel('Authentication protocol')).toHaveValue('sha-256')
  await dialog.getByLabel('Security level').selectOption('None: remove the user')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(row).not.toContainText('SNMPv3')
})
