import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import { serverUser, startSshd } from '../../node/test/file-servers.ts'
import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'
import { recordSent } from './queries.ts'

/** What the owner does whose machine is lost: a new one, the backup, the key. */
async function restoreOnNewNode(page: Page, { backup, key }: { backup: string; key: string }) {
  await using node = await startNode({ isSetUp: false })
  await page.goto(node.url)
  await page.getByLabel('Restore from a backup').check()
  await page.getByLabel('Set-up code').fill(node.setupCode ?? '')
  await page.getByRole('button', { name: 'Continue' }).click()
  const chooser = page.locator('input[type=file]').first()
  const typed = page.getByRole('textbox', { name: 'Backup key' })
  // Nothing but the head is read before the restore, so a head without the word is enough for the warning.
  const unsigned = (await readFile(backup, 'latin1')).replace('"signed":true', '"singed":true')
  await chooser.setInputFiles({
    name: 'a.hfbackup',
    mimeType: 'text/plain',
    buffer: Buffer.from(unsigned, 'latin1'),
  })
  await expect(page.getByText('This backup is not signed')).toBeVisible()
  await typed.fill(key)
  await expect(page.getByRole('button', { name: 'Restore' })).toBeDisabled()
  await page.getByLabel('I know where this backup was stored, and I trust it').check()
  await expect(page.getByRole('button', { name: 'Restore' })).toBeEnabled()

  await chooser.setInputFiles(backup)
  await expect(page.getByText('This backup is not signed')).toHaveCount(0)
  await expect(page.getByText('North Harbour')).toBeVisible()
  await typed.fill('AGE-SECRET-KEY-1')
  await page.getByRole('button', { name: 'Restore' }).click()
  await expect(page.getByText(/backup key is mistyped|no backup key/)).toBeVisible()
  await expectAccessible(page)
  await typed.fill(key)
  await page.getByLabel('This is a drill').check()
  await page.getByRole('button', { name: 'Restore' }).click()
  await expect(page).toHaveURL(/\/login/, { timeout: 120_000 })
  await expect(page.getByText('Restored from a backup')).toBeVisible()
  await expectAccessible(page)
  await signIn(page.context(), node)
  await page.goto(`${node.url}/backup`)
  await expect(page.getByText('This node is a restore drill')).toBeVisible()
  await page.getByRole('button', { name: 'End drill…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'End drill' }).click()
  await expect(page.getByText('This node is a restore drill')).toHaveCount(0)
  await page.close()
}

test('a backup key is created in the browser, and backups are encrypted with it', async ({
  page,
  context,
  contexts,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  // The secret must be in nothing that the page sends.
  const sent = recordSent(page)
  await page.goto(`${node.url}/backup`)
  await page.getByRole('button', { name: 'Create new key' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Create new key' }).click()
  const secret = page.getByText(/^AGE-SECRET-KEY-1/).first()
  await expect(secret).toBeVisible()
  const text = (await secret.textContent()) ?? ''
  const downloading = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download key file' }).click()
  const file = await readFile(await (await downloading).path(), 'utf8')
  expect(file).toContain(text.trim())
  await expect(page.getByRole('button', { name: 'Use this key' })).toBeDisabled()
  await expectAccessible(page)
  await page.getByLabel('I have printed or saved the key').check()
  await page.getByRole('button', { name: 'Use this key' }).click()
  await expect(page.getByText(/^AGE-SECRET-KEY-1/)).toHaveCount(0)
  await expect(page.getByText(/^age1/).first()).toBeVisible()
  expect(sent.filter((each) => each.includes('AGE-SECRET-KEY'))).toEqual([])

  await page.getByRole('button', { name: 'Back up now' }).dblclick()
  const table = page.getByRole('grid', { name: 'Backups' })
  // It has the lowest priority: on a busy machine it takes its time.
  await expect(table.getByText('.hfbackup')).toBeVisible({ timeout: 120_000 })
  await expect(table.getByText('never')).toBeVisible()
  await expect(page.getByText('already in progress')).toHaveCount(0)

  await test.step('it is tested: with a mistyped key, with the key file, damaged, and repaired', async () => {
    const dialog = page.getByRole('dialog', { name: 'Test backup' })
    const result = page.getByRole('status', { name: 'Backup test' })
    const start = async (key: string) => {
      await dialog.getByRole('textbox', { name: 'Backup key' }).fill(key)
      await dialog.getByRole('button', { name: 'Start test' }).click()
    }
    await expect(result).toHaveText('No backup has passed a test yet.')
    await table.getByRole('button', { name: 'Test', exact: true }).click()
    await start(text.trim().slice(0, -1))
    await expect(dialog).toContainText('The backup key is mistyped or incomplete.')
    await expectAccessible(page)
    await dialog
      .locator('input[type=file]')
      .setInputFiles({ name: 'holdfast-recovery.key', mimeType: 'text/plain', buffer: Buffer.from(file) })
    await expect(dialog.getByRole('textbox', { name: 'Backup key' })).toHaveValue(/^#/)
    await dialog.getByRole('button', { name: 'Start test' }).click()
    await expect(result).toContainText('Last successful test:', { timeout: 120_000 })
    await expect(table.getByText('never')).toHaveCount(0)

    const folder = join(node.dataDir, 'backups')
    const path = join(folder, (await readdir(folder)).find((name) => name.endsWith('.hfbackup')) ?? '')
    const sound = await readFile(path)
    await writeFile(path, Buffer.from(sound).fill(0, sound.length >> 1, (sound.length >> 1) + 16))
    await table.getByRole('button', { name: 'Test', exact: true }).click()
    await start(text)
    await expect(result).toContainText('The backup is damaged', { timeout: 120_000 })
    await expect(result).toContainText('Last successful test:')
    await expect(table.getByText('Failed')).toBeVisible()
    await table.getByRole('button', { name: 'Download' }).click()
    await expect(page.getByRole('dialog')).toContainText('The backup is damaged')
    await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click()
    const open = (name: string) => page.getByRole('navigation').getByRole('link', { name }).click()
    await open('System health')
    await expect(page.getByRole('grid', { name: 'Open alerts' })).toContainText('The backup is damaged')
    await open('Overview')
    await expect(page.getByText('The backup is damaged')).toHaveCount(1)
    await expect(page.getByRole('region', { name: 'Last backup' })).toContainText('None')
    await open('Audit')
    await expect(page.getByRole('row', { name: /Backup test failed.*\.hfbackup.* Failed/ })).toBeVisible()
    await open('Backups')
    await writeFile(path, sound)
    await table.getByRole('button', { name: 'Test', exact: true }).click()
    await start(text)
    await expect(dialog).toBeHidden()
    await expect(result).toHaveText(/^Last successful test:.*\.hfbackup\)\.$/, { timeout: 120_000 })
  })

  await test.step('it is downloaded, and then known to be elsewhere', async () => {
    await expect(page.getByText('No known backup copy outside this node')).toBeVisible()
    const saving = page.waitForEvent('download')
    await table.getByRole('button', { name: 'Download' }).click()
    const saved = await saving
    expect(saved.suggestedFilename()).toMatch(/^north-harbour-server-room-1-\d{8}T\d{6}Z-\w{12}\.hfbackup$/)
    expect((await readFile(await saved.path())).subarray(0, 17).toString()).toBe('holdfast-backup 1')
    await expect(page.getByText('downloaded by warden')).toBeVisible()
    await restoreOnNewNode(await contexts.openPage(), { backup: await saved.path(), key: text.trim() })
  })

  await expect(page.getByLabel('Daily')).toBeChecked()
  await page.getByLabel('Time of day').fill('25:00')
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('Use a time from 00:00 to 23:59.')).toBeVisible()
  await page.getByLabel('Time of day').fill('03:15')
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('Schedule saved')).toBeVisible()
  await expect(page.getByText('Next backup on this node')).toBeVisible()
  await page.reload()
  await expect(page.getByLabel('Time of day')).toHaveValue('03:15')
  await expectAccessible(page)

  await test.step('an SFTP server is tested, saved and receives the backup', async () => {
    const work = await mkdtemp(join(tmpdir(), 'holdfast-sftp-'))
    await using cleanup = new AsyncDisposableStack()
    cleanup.defer(() => rm(work, { recursive: true }))
    const server = cleanup.use(await startSshd(work))
    await page.getByRole('button', { name: 'Set up target' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('SFTP server').check()
    const fields = { Server: '127.0.0.1', Port: String(server.port), Folder: work, 'User name': serverUser }
    for (const [name, value] of Object.entries(fields))
      await dialog.getByRole('textbox', { name }).fill(value)
    await dialog.getByRole('radio', { name: 'SSH key' }).check()
    const publicKey = dialog.getByRole('textbox', { name: 'Public key' })
    await expect(publicKey).toHaveValue(/^ssh-ed25519 /)
    await dialog.getByRole('button', { name: 'Test connection' }).click()
    await expect(dialog.getByText('rejected the SSH key')).toBeVisible()
    server.authorize(await publicKey.inputValue())
    await dialog.getByRole('button', { name: 'Test connection' }).click()
    await expect(dialog.getByRole('textbox', { name: 'Host key' })).toHaveValue(server.hostKey)
    await dialog.getByRole('button', { name: 'Save' }).click()
    await expect(page.getByText(/Latest backup stored off its node: [^.]*, on sftp:/)).toBeVisible()
    const shownKey = page.getByRole('textbox', { name: 'Public SSH key of the facility' })
    const previousKey = await shownKey.inputValue()
    await page.getByRole('button', { name: 'Replace SSH key…' }).click()
    await dialog.getByRole('button', { name: 'Replace SSH key' }).click()
    await expect(shownKey).not.toHaveValue(previousKey)
  })

  await page.goto(`${node.url}/`)
  await expect(page.getByRole('region', { name: 'Last backup' })).toContainText(/Off-node copy: .*, on sftp:/)
  await expect(page.getByRole('heading', { name: 'Healthy' })).toBeVisible()

  await page.getByRole('region', { name: 'Last backup' }).getByRole('link').click()
  await table.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Delete…' }).click()
  await page.getByRole('button', { name: 'Delete' }).click()
  await expect(page.getByText('No backups yet')).toBeVisible()
  await page.getByRole('navigation').getByRole('link', { name: 'Overview' }).click()
  await expect(page.getByRole('region', { name: 'Last backup' })).toContainText('No node has a backup')
})
