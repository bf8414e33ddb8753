import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { formCluster } from './form-cluster.ts'
import { clusterAddress, startNode } from './node.ts'

/** A hang guard. */
const slow = { timeout: 120_000 }

test('a dead node is replaced from its row or its alert', { tag: '@full' }, async ({ page, context }) => {
  test.setTimeout(600_000)
  const empty = { inCluster: true, isSetUp: false }
  await using first = await startNode({ inCluster: true })
  await using second = await startNode(empty)
  await using dead = await startNode(empty)
  await formCluster(first, [second, dead])
  dead.signal('SIGKILL')
  await using fresh = await startNode(empty)
  await signIn(context, first)
  await page.goto(`${first.url}/nodes`)
  const dialog = page.getByRole('dialog')
  const button = (name: string) => dialog.getByRole('button', { name, exact: true })
  const preparation = dialog.getByText('Keep the failed machine turned off.')
  const row = page.getByRole('row').filter({ hasText: 'server-room-3' })
  await expect(row.getByText('Unreachable')).toBeVisible(slow)

  await test.step('adding a node first leads to the replacement', async () => {
    await page.getByRole('button', { name: 'Add node or site' }).click(slow)
    await page.getByRole('menuitem', { name: 'Add node' }).click()
    await expect(button('Add node')).toBeDisabled()
    await button('Replace server-room-3…').click()
    await expect(preparation).toBeVisible()
    await button('Cancel').click()
  })

  await test.step('so does the row', async () => {
    await row.getByRole('button', { name: 'Actions', exact: true }).click()
    await page.getByRole('menuitem', { name: 'Replace…' }).click()
    await expect(preparation).toBeVisible()
    await expectAccessible(page)
    await button('Cancel').click()
  })

  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('link', { name: 'Check or replace node' }).click(slow)
  await button('Continue').click()
  await dialog.getByRole('textbox').fill('server-room-3')
  await button('Remove').click()
  await expect(dialog.getByLabel('Node name')).toHaveValue('server-room-3', slow)
  const other = dialog.getByLabel('Another node, by address')
  if (await other.isVisible()) await other.check()
  await dialog.getByLabel('Set-up code').fill(fresh.setupCode ?? '')
  await dialog.getByLabel('Address', { exact: false }).last().fill(`${clusterAddress}:${dead.port}`)
  await button('Add node').click(slow)
  await expect(dialog.getByText('Check the address and the port')).toBeVisible()
  await expectAccessible(page)
  await dialog.getByLabel('Address', { exact: false }).last().fill(`${clusterAddress}:${fresh.port}`)
  await button('Add node').click()
  await expect(dialog.getByText('server-room-3 has joined the cluster')).toBeVisible(slow)
  await expect(dialog.getByText('turn on the inputs')).toBeVisible()
})
