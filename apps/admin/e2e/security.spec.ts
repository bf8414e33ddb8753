import { readFile } from 'node:fs/promises'
import type { Page } from '@playwright/test'
import { EncryptedMachine } from '../../node/test/encrypted-machine.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner, startNode } from './node.ts'

async function download(page: Page): Promise<string> {
  const downloading = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download as text' }).click()
  return await readFile(await (await downloading).path(), 'utf8')
}

test('an owner saves the disk recovery key, updates the boot loader and prints the report', async ({
  page,
}) => {
  using machine = new EncryptedMachine()
  await using node = await startNode({ isSetUp: false, machineRoot: machine.root })
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
  const row = (name: string) => page.getByRole('listitem', { name, exact: true })

  let keyRequests = 0
  page.on('request', (request) => {
    if (request.url().includes('security.diskKeys')) keyRequests++
  })

  await test.step('the kit of the set-up has the key', async () => {
    await page.goto(`${node.url}/setup`)
    await page.getByLabel('Set-up code').fill(node.setupCode ?? '')
    await click('Continue')
    await page.getByRole('textbox', { name: 'Facility' }).fill('North Harbour')
    await page.getByLabel('Node name').fill('tower-1')
    await click('Continue')
    await page.getByLabel('Login name').fill(owner.name)
    await page.getByRole('textbox', { name: 'Password', exact: true }).fill(owner.password)
    await page.getByRole('textbox', { name: 'Confirm password' }).fill(owner.password)
    await click('Set up the node')
    expect(await download(page)).toContain(`tower-1:  ${machine.recoveryKey}`)
    expect(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage]))).not.toContain(
      machine.recoveryKey,
    )
    await page.getByLabel('I have printed or saved').check()
    await click('Open the overview')
    await page.getByRole('link', { name: 'Security', exact: true }).click()
    await expect(row('Disk recovery key')).toContainText('An owner has saved')
    await expect(row('Second factors of staff')).toContainText(owner.name)
    expect(keyRequests).toBe(1)
    await expectAccessible(page)
  })

  await test.step('a new key is saved later, and prints without the report', async () => {
    machine.createKey()
    await click('Refresh')
    await expect(row('Disk recovery key')).toContainText('No owner has saved')
    await click('Show key…')
    expect(await download(page)).toContain(machine.recoveryKey)
    await page.emulateMedia({ media: 'print' })
    await expect(page.getByText(machine.recoveryKey)).toBeVisible()
    await expect(page.getByText('Secure Boot is off.')).toBeHidden()
    await page.emulateMedia({ media: null })
    await page.getByLabel('I have printed or saved the keys').check()
    await click('Mark as saved')
    await expect(row('Disk recovery key')).toContainText('An owner has saved')
  })

  await click('Update…')
  await click('Update boot loader')
  await expect.poll(() => machine.answer()).toBe('boot-loader')
  await expect(row('Boot loader').getByRole('button', { name: 'Reboot…' })).toBeVisible()

  await page.emulateMedia({ media: 'print' })
  await expect(page.getByRole('heading', { name: 'Holdfast security report' })).toBeVisible()
  await expect(page.getByRole('button')).toHaveCount(0)
  await expect(page.getByText(/North Harbour · .* (UTC|[A-Z]{2,4}T)\S* · \d+ warning/)).toBeVisible()
  await expect(row('Facility CA').locator('bdi').last().locator('wbr')).toHaveCount(32)
  await page.emulateMedia({ media: null })

  await page.goto(`${node.url}/account`)
  await page.getByRole('textbox', { name: 'Your password' }).fill(owner.password)
  await click('Create new recovery codes')
  expect(await download(page)).toContain(machine.recoveryKey)
})
