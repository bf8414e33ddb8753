import { readFileSync } from 'node:fs'
import { ExportBuilder } from '../../node/test/import/export-builder.ts'
import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner, startNode } from './node.ts'
import { message } from './talk.ts'

test(
  'an export is uploaded, checked and imported, and its messages are marked',
  { tag: '@cold' },
  async ({ page, context }, info) => {
    await using node = await startNode()
    const builder = new ExportBuilder()
      .team()
      .channel('pumps')
      .user(owner.name, ['pumps'])
      .user('bo', ['pumps'])
    builder.post('pumps', 'bo', 'The valve leaks', { attachments: [{ path: 'missing.png' }] })
    builder.post('pumps', 'bo', 'bo joined', { type: 'system_join_channel' })
    // An unused file makes the upload 3 parts long.
    builder.file('filler', Buffer.alloc(1_200_000))
    const path = await builder.writeZip(info.outputPath('plant.zip'), { compress: false })
    await signIn(context, node)
    await page.goto(`${node.url}/settings?tab=import`)
    const main = page.getByRole('main')
    const input = main.locator('input[type=file]')
    const status = main.getByRole('status', { name: 'Status' })
    const click = (name: string) => main.getByRole('button', { name, exact: true }).click()
    const confirm = (name: string) =>
      page.getByRole('dialog').getByRole('button', { name, exact: true }).click()

    await test.step('a file that is no export fails with the reason', async () => {
      await input.setInputFiles({ name: 'notes.txt', mimeType: '', buffer: Buffer.from('shopping list\n') })
      await click('Dry run')
      await expect(main.getByRole('alert')).toContainText(/The dry run failed.*Mattermost/)
    })

    await test.step('an upload is deleted', async () => {
      await input.setInputFiles({ name: 'old.jsonl', mimeType: '', buffer: Buffer.from(builder.jsonl()) })
      await click('Delete upload…')
      await confirm('Delete upload')
      await expect(status).toHaveText('Cancelled')
    })

    await test.step('an upload resumes after a broken connection, and after a pause', async () => {
      const firstBytes = 512 * 1024
      const offsets: number[] = []
      await page.route('**/files/uploads/imports/*', async (route) => {
        const request = route.request()
        if (request.method() !== 'PATCH') return route.continue()
        const attempt = offsets.push(Number(request.headers()['upload-offset']))
        // The connection breaks after the first bytes, and the second attempt hangs until the upload is paused.
        if (attempt === 1) {
          await route.fetch({
            postData: readFileSync(path).subarray(0, firstBytes),
            headers: { ...(await request.allHeaders()), 'content-length': String(firstBytes) },
          })
          await route.abort()
        } else if (attempt > 2) await route.continue()
      })
      await input.setInputFiles(path)
      await expect.poll(() => offsets).toEqual([0, firstBytes])
      await click('Pause upload')
      await expect(status).toHaveText('Upload incomplete')
      await expect(main.getByText('512 KB of')).toBeVisible()
      await click('Continue upload')
      await expect(status).toHaveText('Uploaded')
      expect(offsets).toEqual([0, firstBytes, firstBytes])
    })

    await test.step('the dry run shows counts and the report', async () => {
      await main.getByRole('checkbox', { name: 'Match existing people by name' }).check()
      await click('Dry run')
      await expect(status).toHaveText('Dry run finished')
      await expect(main.getByRole('row', { name: 'People 1 1' })).toBeVisible()
      await expect(main.getByRole('row', { name: /missing\.png.*Skipped/ })).toBeVisible()
      await expectAccessible(page)
      const download = page.waitForEvent('download')
      await click('Export CSV')
      expect(readFileSync(await (await download).path(), 'utf8')).toMatch(/^skipped,\d+,.*missing\.png/m)
    })

    await click('Import…')
    await expect(page.getByRole('dialog')).not.toContainText('No dry run')
    await confirm('Import')
    await expect(main.getByText('The import is complete')).toBeVisible()
    await expect(main.getByRole('row', { name: 'Messages 1 0' })).toBeVisible()
    await expect(
      main.getByText('Messages in the file: 2 = 1 added + 0 already present + 1 skipped'),
    ).toBeVisible()
    await expect(main.getByRole('row', { name: /^System messages.*imported\. 1$/ })).toBeVisible()
    await page.goto(`${node.url}/messages`)
    await page.getByRole('button', { name: /pumps/ }).first().click()
    await expect(message(page, 'The valve leaks')).toContainText('(imported)')
  },
)
