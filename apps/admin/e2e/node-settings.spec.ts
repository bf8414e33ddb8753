import { createSocket } from 'node:dgram'
import { freePort } from '../../node/test/free-ports.ts'
import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'

test('an owner turns on syslog from the token dialog, changes a setting and generates a metrics token', async ({
  page: tokens,
  context,
}) => {
  await using node = await startNode()
  await asOwner(node, (call) => call('channels.create', { name: 'ups-alarms', kind: 'group' }))
  await signIn(context, node)
  await tokens.goto(`${node.url}/equipment`)
  const inputs = tokens.getByLabel('Inputs', { exact: true })
  const opened = context.waitForEvent('page')
  await inputs.getByRole('link', { name: /^Syslog, SNMP, mail and MQTT are off/ }).click({ button: 'middle' })
  const page = await opened
  const dialog = page.getByRole('dialog')

  const port = await freePort()
  const syslog = page.getByRole('region', { name: 'Syslog' })
  await syslog.getByRole('button', { name: 'Turn on…' }).click()
  await dialog.getByRole('textbox', { name: 'Port' }).fill(String(node.port))
  await dialog.getByRole('button', { name: 'Turn on' }).click()
  await expect(dialog.getByText(/already in use/)).toBeVisible()
  await dialog.getByRole('textbox', { name: 'Port' }).fill(String(port))
  await dialog.getByRole('button', { name: 'Turn on' }).click()
  await expect(syslog).toContainText(`Listening on port ${port}`)
  await expect(inputs).toContainText(`Syslog: ${port}`)
  const socket = createSocket('udp4')
  socket.send('<11>On battery', port, '127.0.0.1', () => socket.close())
  await expect(page.getByRole('row', { name: /127\.0\.0\.1/ })).toContainText('Unknown address')
  await expectAccessible(page)

  await page.getByRole('tab', { name: 'Settings' }).click()
  const etcd = page.getByRole('listitem').filter({ hasText: 'etcdPath' })
  await expect(page.getByRole('heading', { name: 'Logging' })).toBeVisible()
  await expect(etcd).toBeHidden()
  await expect(page.getByRole('link', { name: 'Inputs' })).toBeVisible()
  await expect(page.getByRole('button', { name: 'Edit Syslog port' })).toHaveCount(0)
  await page.getByLabel('Search settings').fill('etcdpath')
  await etcd.getByRole('button', { name: 'Locked' }).click()
  await expect(etcd).toContainText('The node runs this program.')
  await page.getByLabel('Search settings').clear()
  await page.getByRole('button', { name: 'Expert settings' }).click()
  await page.getByRole('button', { name: 'Edit Leader election timeout' }).click()
  await dialog.getByLabel('Value').fill('2.5')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('After restart: 2.5 seconds')).toBeVisible()
  await expect(page.getByRole('button', { name: 'Restart service…' })).toBeVisible()
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Reset Leader election timeout' }).click()
  await dialog.getByRole('button', { name: 'Reset' }).click()
  await expect(page.getByText('Restart required')).toBeHidden()

  await page.getByRole('button', { name: 'Generate token…' }).click()
  await dialog.getByRole('button', { name: 'Generate' }).click()
  await dialog.getByRole('button', { name: 'I have copied the token' }).click()
  await page.getByRole('button', { name: 'Revoke token…' }).click()
  await dialog.getByRole('button', { name: 'Revoke' }).click()
  await expect(page.getByText('No token has been generated')).toBeVisible()

  await test.step('a refused sender is allowed, and the flow ends with its first alarm', async () => {
    await using ups = createSocket('udp4')
    await page.getByRole('tab', { name: 'Inputs' }).click()
    await page.getByRole('button', { name: 'Allow 127.0.0.1' }).click()
    await expect(dialog.getByLabel('IP address')).toHaveValue('127.0.0.1')
    await dialog.getByLabel('IP address').fill('127.0.0.2')
    await dialog.getByRole('textbox', { name: 'Name' }).fill('UPS 1')
    await dialog.getByRole('combobox', { name: 'Channel' }).selectOption('ups-alarms')
    const isLog = dialog.getByRole('checkbox', { name: 'This source sends a log' })
    await expect(isLog).not.toBeChecked()
    await isLog.check()
    await dialog.getByRole('button', { name: 'Connect' }).click()
    await expect(dialog).toContainText('Waiting for an alarm')
    ups.send('<11>On battery', port, '127.0.0.1')
    await dialog.getByRole('button', { name: 'Allow 127.0.0.1' }).click()
    await expect(dialog).toContainText('Now allowed')
    ups.send('<14>Self-test', port, '127.0.0.1')
    await expect(dialog).toContainText('Severity below warning')
    await expectAccessible(page)
    ups.send('<11>On battery', port, '127.0.0.1')
    await expect(dialog).toContainText('The alarm arrived')
    await expect(dialog).toContainText('Only you can be rung')
  })

  await test.step('a new connection limit is on trial after the restart, until it is confirmed', async () => {
    await asOwner(node, (call) => call('nodeConfig.set', { key: 'maxConnections', value: '900' }))
    await page.goto(`${node.url}/nodes?tab=settings`)
    await page.getByRole('button', { name: 'Restart service…' }).click()
    await expect(dialog).toContainText('unless you confirm them within')
    await dialog.getByRole('button', { name: 'Restart', exact: true }).click()
    await expect(page.getByText('These settings are on trial: Connection limit.')).toBeVisible({
      timeout: 120_000,
    })
    await expectAccessible(page)
    await page.getByRole('button', { name: 'Keep the new settings' }).click()
    await expect(page.getByText('Confirm the new settings')).toBeHidden()
  })
})
