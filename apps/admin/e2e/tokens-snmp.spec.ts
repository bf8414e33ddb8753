import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'

test('an owner changes the SNMPv3 user, channels and encoding of a source', async ({
  page,
  context,
  node,
}) => {
  await asOwner(node, async (call) => {
    const { id } = await call<{ id: string }>('channels.create', { name: 'ups-alarms', kind: 'group' })
    await call('channels.create', { name: 'ups-room', kind: 'group' })
    await call('tokens.create', {
      name: 'ups-2',
      channels: [id],
      can: ['post', 'device'],
      networks: ['10.0.1.7'],
    })
  })
  await signIn(context, node)
  await page.goto(`${node.url}/equipment`)
  await page.getByRole('link', { name: 'ups-2' }).click()
  await page.getByRole('tab', { name: 'Settings' }).click()
  const connection = page.getByLabel('Connection', { exact: true })
  const dialog = page.getByRole('dialog', { name: 'SNMPv3 user for ups-2' })
  const open = () => page.getByRole('button', { name: 'Change: SNMPv3 user' }).click()
  await open()
  await dialog.getByLabel('User name').fill('monitor')
  await dialog.getByLabel('Authentication protocol').selectOption('SHA-256')
  await dialog.getByLabel('Authentication password', { exact: true }).fill('auth-secret')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(dialog.getByText('Must have at least 8 characters')).toBeVisible()
  await dialog.getByLabel('Privacy password', { exact: true }).fill('priv-secret')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(connection).toContainText('SNMPv3 usermonitor')

  await open()
  await expect(dialog.getByLabel('Authentication protocol')).toHaveValue('sha-256')
  await dialog.getByLabel('Security level').selectOption('None: remove the user')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(connection).toContainText('SNMPv3 userNone')

  await page.getByRole('button', { name: 'Change: Channels' }).click()
  await page.getByRole('checkbox', { name: 'ups-alarms', exact: true }).uncheck()
  await page.getByRole('checkbox', { name: 'ups-room' }).check()
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(connection).toContainText('Channelsups-roomChange')
  await page.getByLabel('Encoding').selectOption('Japanese (Shift_JIS)')
  const rules = () => asOwner(node, (call) => call('equipment.setRules', { source: 'ups-2' }))
  await expect.poll(rules).toMatchObject({ encoding: 'shift_jis' })
  await page.reload()
  await expect(page.getByLabel('Encoding')).toHaveValue('shift_jis')
  await expectAccessible(page)
})
