import { MachineRoot } from '../../node/test/machine-root.ts'
import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { nodeName, startNode } from './node.ts'

test('an appliance gets a static address and time servers, and reboots', async ({
  page,
  context,
  contexts,
}) => {
  using machine = new MachineRoot()
  await using node = await startNode({ machineRoot: machine.root })
  const serveAsRoot = async () => {
    await expect.poll(() => machine.hasRequest()).toBe(true)
    await machine.serve()
  }
  await signIn(context, node)
  await page.goto(`${node.url}/nodes?id=${nodeName}&tab=network`)
  await expect(page.getByRole('region', { name: 'eno3' })).toContainText('No link')

  await page.getByRole('button', { name: 'Edit eno1' }).click()
  await page.getByRole('radio', { name: 'Static' }).check()
  await page.getByRole('textbox', { name: 'IP addresses' }).fill('10.0.0.5/24')
  await page.getByRole('textbox', { name: 'Gateway' }).fill('10.0.1.1')
  await page.getByRole('button', { name: 'Apply' }).click()
  await expect(page.getByText('The gateway 10.0.1.1 is not in the network of 10.0.0.5/24.')).toBeVisible()
  await page.getByRole('textbox', { name: 'Gateway' }).fill('10.0.0.1')
  await page.getByRole('button', { name: 'Apply' }).click()
  const serving = serveAsRoot()
  await expect(page.getByRole('timer')).toContainText(/previous settings in \d+ s/)
  await expect(page.getByRole('button', { name: 'Keep the new settings' })).toBeEnabled()
  const link = new URL(
    (await page.getByRole('link', { name: 'Confirm at 10.0.0.5' }).getAttribute('href')) ?? '',
  )
  await expectAccessible(page)

  await test.step('the link confirms without a session, but only with its token', async () => {
    const other = await contexts.openPage()
    await other.goto(`${node.url}${link.pathname}#wrong`)
    await other.getByRole('button', { name: 'Keep the new settings' }).click()
    await expect(other.getByText('This confirmation link is not valid.')).toBeVisible()
    expect(machine.status().network?.state).toBe('pending')
    await other.goto(`${node.url}${link.pathname}${link.hash}`)
    await other.getByRole('button', { name: 'Keep the new settings' }).click()
    await expect(other.getByRole('heading', { name: 'Network settings saved' })).toBeVisible()
    await serving
    expect(machine.savedCards()?.[0]).toMatchObject({ addresses: ['10.0.0.5/24'], gateway: '10.0.0.1' })
    await expect(page.getByRole('timer')).toBeHidden()
  })

  await test.step('a bond shows the state of each member', async () => {
    await page.getByRole('button', { name: 'Edit eno1' }).click()
    await page.getByRole('checkbox', { name: 'eno2' }).check()
    await page.getByRole('checkbox', { name: 'eno3' }).check()
    await page.getByRole('textbox', { name: 'Search domains' }).fill('plant.example')
    await page.getByRole('button', { name: 'Apply' }).click()
    const bonding = serveAsRoot()
    machine.joinBond(['eno1', 'eno2', 'eno3'], 'eno1')
    await page.getByRole('button', { name: 'Keep the new settings' }).click()
    await bonding
    await expect(page.getByRole('region', { name: 'eno1' })).toContainText(/bond0, active.*plant.example/)
    await expect(page.getByRole('region', { name: 'eno2' })).toContainText(/bond0, standby.*Backup for.*eno1/)
    await expect(page.getByRole('button', { name: 'Edit eno2' })).toBeHidden()
    expect(machine.savedCards()?.[0]?.backups).toHaveLength(2)
  })

  await page.getByRole('tab', { name: 'Time' }).click()
  await page.getByRole('textbox', { name: 'Time servers (NTP)' }).fill('10.0.0.2\nntp.example.lan')
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  await serveAsRoot()
  await expect(page.getByText('Time servers saved')).toBeVisible()
  expect(machine.savedTimeServers()).toEqual(['10.0.0.2', 'ntp.example.lan'])

  await page.getByRole('tab', { name: 'Power' }).click()
  await page.getByRole('button', { name: 'Reboot…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Reboot' }).click()
  await serveAsRoot()
  await expect(page.getByText(`${nodeName} is rebooting`)).toBeVisible()
  expect(machine.ran.at(-1)).toBe('systemctl --no-block reboot')
})

test('other platforms say where the network is configured', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/nodes?id=${nodeName}&tab=network`)
  await expect(page.getByText('The network is configured outside Holdfast')).toBeVisible()
  await expect(page.getByRole('button', { name: /^Edit/ })).toHaveCount(0)
})
