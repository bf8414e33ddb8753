import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { runHoldfast, startNode } from './node.ts'
import { makeVendor } from './vendor.ts'

const slow = { timeout: 60_000 }

test('an owner sends a bundle to the sites, cancels it at one and installs it at the other', async ({
  page,
  context,
}) => {
  test.setTimeout(400_000)
  await using vendor = await makeVendor({ runs: '0.1.0', brings: '0.2.0' })
  const { machineRoot } = vendor
  await using core = await startNode({ machineRoot })
  const startSite = async (name: string, isRelay: boolean, options: { machineRoot?: string }) => {
    const { code } = await asOwner(core, (call) => call<{ code: string }>('edges.invite', { name, isRelay }))
    const dataDir = test.info().outputPath(name)
    await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', name])
    return await startNode({ dataDir, isSetUp: false, ...options })
  }
  await using _pier = await startSite('pier', false, { machineRoot })
  await using _gate = await startSite('gate', true, { machineRoot })
  await using _dock = await startSite('dock', false, {})
  await signIn(context, core)
  await page.goto(`${core.url}/updates`)
  const row = (name: string) =>
    page.getByRole('grid', { name: 'Edge nodes and relays' }).getByRole('row').filter({ hasText: name })
  const confirm = (name: string) =>
    page.getByRole('dialog').getByRole('button', { name, exact: true }).click()
  await expect(row('dock')).toContainText('Only the appliance and the Debian package', slow)
  for (const name of ['pier', 'gate']) await expect(row(name)).toContainText('0.1.0', slow)

  await page.locator('input[type=file]').last().setInputFiles(vendor.bundle)
  await page.getByRole('button', { name: 'Upload for the sites' }).click()
  await expect(row('pier')).toContainText('0.2.0 has not been sent', slow)
  await page.getByRole('button', { name: 'Send to all sites…' }).click()
  await confirm('Send')
  for (const name of ['pier', 'gate'])
    await expect(row(name)).toContainText('0.2.0 is ready to install', slow)
  await expectAccessible(page)

  await row('gate').getByRole('button').click()
  await page.getByRole('menuitem', { name: 'Cancel update…' }).click()
  await confirm('Cancel update')
  await expect(row('gate')).toContainText('0.2.0 has not been sent', slow)
  await page.getByRole('button', { name: 'Install at all ready sites…' }).click()
  await expect(page.getByRole('dialog')).toContainText('installed now at pier.')
  await confirm('Install')
  await expect(row('pier')).toContainText('Installing 0.2.0', slow)
})
