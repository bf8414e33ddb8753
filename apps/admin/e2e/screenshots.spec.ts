/**
 * The pictures of the documentation, taken from the demo in both themes. They are written to docs/images when
 * HOLDFAST_SCREENSHOTS=1 is set. Otherwise two of them go beside the test's other results: each page has tests of its own.
 */
import { mkdir, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { Page } from '@playwright/test'
import { mutate } from './calls.ts'
import { type DemoNode, startDemo } from './demo-node.ts'
import { expect, inBothThemes, test } from './fixtures.ts'
import { startNode } from './node.ts'

const forDocs = process.env.HOLDFAST_SCREENSHOTS === '1'
const images = resolve(import.meta.dirname, '../../../docs/images')
/** Larger ones make a clone heavy. */
const maxImageBytes = 200_000

test.beforeAll(() => {
  // The nodes started from here take variables with this prefix for their settings, and refuse unknown ones.
  delete process.env.HOLDFAST_SCREENSHOTS
})

async function take(page: Page, name: string): Promise<void> {
  const folder = forDocs ? images : test.info().outputPath()
  await mkdir(folder, { recursive: true })
  await inBothThemes(page, async (theme) => {
    const path = join(folder, `${name}${theme === 'dark' ? '-dark' : ''}.png`)
    await page.screenshot({ path, animations: 'disabled' })
    expect((await stat(path)).size).toBeLessThan(maxImageBytes)
  })
}

let demo: DemoNode

test.describe('a facility full of people', { tag: '@cold' }, () => {
  test.beforeAll(async () => {
    demo = await startDemo()
  })
  test.afterAll(async () => {
    await demo[Symbol.asyncDispose]()
  })
  test.beforeEach(async ({ context }) => {
    const { name, password, url } = demo
    await mutate(context.request, { url } as never, 'auth.login', { name, password, cookie: true })
  })

  test('overview', async ({ page }) => {
    await page.goto(demo.url)
    await expect(page.getByText('Port of Kaldvik').first()).toBeVisible()
    await expect(page.getByText('Live', { exact: true })).toBeVisible()
    await expect(page.getByRole('region', { name: 'Last backup' })).toBeVisible()
    await take(page, 'overview')
  })

  test('messages', async ({ page }) => {
    await page.goto(`${demo.url}/messages`)
    await page.getByRole('button', { name: /^traffic/ }).click()
    await expect(page.getByText(/pilot/i).first()).toBeVisible()
    await page.getByRole('button', { name: 'Not now' }).click()
    await page.getByRole('button', { name: 'Dismiss hint' }).click()
    await page.getByRole('navigation', { name: 'Channels' }).evaluate((list) => list.scrollTo(0, 0))
    await page.mouse.move(0, 0)
    await take(page, 'messages')
  })

  const others = [
    ['presence', 'Sigrid Nygård'],
    // The first of them: while people enrol more, the last ones go to the next page.
    ['devices', 'Berth desk'],
    ['people', 'Κατερίνα Παπαδοπούλου'],
    ['channels', 'safety-alerts'],
    ['audit', 'Signed in'],
  ] as const
  for (const [path, known] of forDocs ? others : []) {
    test(path, async ({ page }) => {
      await page.goto(`${demo.url}/${path}`)
      await expect(page.getByText(known).first()).toBeVisible()
      await take(page, path)
    })
  }
})

if (forDocs)
  test('setup', async ({ page }) => {
    await using node = await startNode({ isSetUp: false })
    await page.goto(node.url)
    await expect(page.getByRole('textbox').first()).toBeVisible()
    await take(page, 'setup')
  })
