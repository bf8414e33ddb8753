import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'

test('an owner sets and removes the heartbeat of a program', async ({ page, context, node }) => {
  const { token } = await asOwner(node, async (call) => {
    const { id } = await call<{ id: string }>('channels.create', { name: 'nightly-jobs', kind: 'group' })
    return await call<{ token: string }>('tokens.create', {
      name: 'nightly-export',
      channels: [id],
      can: ['post'],
    })
  })
  await signIn(context, node)
  await page.goto(`${node.url}/equipment?id=nightly-export&tab=settings`)
  const connection = page.getByLabel('Connection', { exact: true })
  const dialog = page.getByRole('dialog', { name: 'Heartbeat for nightly-export' })
  const open = () => page.getByRole('button', { name: 'Change: Heartbeat' }).click()
  const save = async (count: string, unit = 'hours') => {
    await dialog.getByLabel('Heartbeat interval').fill(count)
    await dialog.getByLabel('Unit').selectOption(unit)
    await dialog.getByRole('button', { name: 'Save' }).click()
  }
  await open()
  await save('5', 'seconds')
  await expect(dialog.getByText('from 10 s to 35 d')).toBeVisible()
  await expectAccessible(page)
  await dialog.getByLabel('Heartbeat interval').fill('1 d 60 min')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(connection).toContainText('Waiting for a beat')
  await expect(connection).toContainText('Interval: 25 h')
  await page.evaluate((path) => fetch(path), `/api/v1/heartbeat/${token}`)
  await page.reload()
  await expect(connection).toContainText('Healthy')

  await open()
  await expect(dialog.getByLabel('Heartbeat interval')).toHaveValue('25')
  await expect(dialog.getByLabel('Unit')).toHaveValue('h')
  await save('')
  await expect(connection).not.toContainText('Healthy')
})
