/** A shared computer: after a sign-out, no file of a real browser profile contains a message, attachment, draft or search. */
import { randomBytes } from 'node:crypto'
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { type Page, request } from '@playwright/test'
import { addPerson, asOwner, mutate } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { stored, storedChunks } from './message-store.ts'
import { startNode, type TestNode } from './node.ts'
import { addChannel, chooseAccountItem, message, openChannel, sampleImage, write } from './talk.ts'
import { trust } from './trusted-home.ts'

const kinds = [
  'message',
  'search',
  'photoName',
  'photoBytes',
  'draft',
  'closedTabDraft',
  'uploadName',
  'uploadBytes',
  'unsent',
  'otherAddressDraft',
] as const
type Markers = Record<(typeof kinds)[number], string>

/** Snappy, which compresses LevelDB tables and large IndexedDB values, leaves random text intact. A block boundary can split 1 half. */
const needlesOf = (marker: string) =>
  [marker.slice(0, 16), marker.slice(16)].flatMap((half) => [Buffer.from(half), Buffer.from(half, 'utf16le')])

/** Lists `KIND in FILE` for each marker in each file of the folder. */
async function search(folder: string, markers: Markers): Promise<string[]> {
  const found: string[] = []
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue
    const path = join(entry.parentPath, entry.name)
    // A running browser removes files.
    const bytes = await readFile(path).catch(() => Buffer.alloc(0))
    for (const kind of kinds)
      if (needlesOf(markers[kind]).some((needle) => bytes.includes(needle)))
        found.push(`${kind} in ${relative(folder, path)}`)
  }
  return found
}

const attach = (page: Page, name: string, marker: string) =>
  page
    .locator('input[type=file][multiple]')
    .setInputFiles({ name, mimeType: 'image/png', buffer: Buffer.concat([sampleImage, Buffer.from(marker)]) })

test('a sign-out leaves no content in the browser profile, and no session at any address', async ({
  contexts,
}) => {
  test.slow()
  await using node = await startNode()
  // Another origin with its own cookies and storage, as another node has.
  const otherAddress = { ...node, url: `https://127.0.0.1:${node.port}` }
  await using home = await mkdtempDisposable(join(tmpdir(), 'holdfast-sign-out-'))
  // The HTTP cache stores nothing from a node whose certificate the browser does not trust.
  await trust(home.path, node)

  for (const browserStorage of [true, false])
    await test.step(`browserStorage is ${browserStorage}`, async () => {
      if (!browserStorage)
        await asOwner(node, (call) => call('settings.update', { version: 1, browserStorage }))
      const markers = Object.fromEntries(
        kinds.map((kind) => [kind, randomBytes(16).toString('hex')]),
      ) as Markers
      const ana = await addPerson(node)
      const ward = await addChannel(node, { members: [ana.id] })
      const other = await addChannel(node, { members: [ana.id] })
      const box = (page: Page) => page.getByRole('textbox', { name: `Message ${ward.name}` })
      const profile = join(home.path, `profile-${browserStorage}`)
      const context = await contexts.launch({ profile, trustedHome: home.path, serviceWorkers: 'allow' })
      await context.routeWebSocket('**/client/v1', (socket) => {
        const server = socket.connectToServer()
        socket.onMessage((frame) => frame.includes(markers.unsent) || server.send(frame))
      })
      const sendInVain = async (tab: Page) => {
        await box(tab).fill(markers.unsent)
        await box(tab).press('Enter')
      }
      const signInAt = async (at: TestNode) => {
        const tab = await context.newPage()
        await tab.goto(`${at.url}/login?next=${encodeURIComponent(`/messages?id=${ward.id}`)}`)
        await tab.getByLabel('Login name').fill(ana.name)
        await tab.getByLabel('Password', { exact: true }).fill(ana.password)
        await tab.keyboard.press('Enter')
        await expect(box(tab)).toBeVisible()
        return tab
      }
      const newTab = async () => {
        const tab = await context.newPage()
        await openChannel(tab, node, ward)
        return tab
      }

      const page = await signInAt(node)
      await attach(page, `${markers.photoName}.png`, markers.photoBytes)
      // A character outside Latin-1 makes the browser store the text as UTF-16.
      await write(page, ward.name, `${markers.message} ✓`)
      const photo = page.locator('article').getByRole('img', { name: markers.photoName })
      await expect
        .poll(() => photo.evaluate((image: HTMLImageElement) => image.naturalWidth))
        .toBeGreaterThan(0)
      const { files } = await page.evaluate(
        async (input) => {
          const answer = await fetch(`/trpc/messages.page?input=${JSON.stringify(input)}`)
          return (await answer.json()).result.data.entries.at(-1)
        },
        { channel: ward.id },
      )
      const fileUrl = `${node.url}/files/${files[0].id}`
      await test.step('a photo that is shown again is not downloaded again', async () => {
        const downloads: string[] = []
        page.on(
          'request',
          (sent) => sent.url().startsWith(`${node.url}/files/`) && downloads.push(sent.url()),
        )
        await page.getByRole('button', { name: other.name }).click()
        await expect(photo).toHaveCount(0)
        await page.getByRole('button', { name: ward.name }).first().click()
        await expect(photo).toBeVisible()
        expect(downloads).toEqual([])
      })
      await page.keyboard.press('Control+k')
      await page.getByRole('dialog', { name: 'Quick switcher' }).getByRole('combobox').fill(markers.search)
      await page.getByRole('option', { name: 'Search messages for' }).click()
      await expect(page.getByText('No messages found')).toBeVisible()
      const photoTab = await context.newPage()
      await photoTab.goto(fileUrl)
      await photoTab.goto(`${node.url}/trust`)

      const closedTab = await newTab()
      await attach(closedTab, `${markers.uploadName}.png`, markers.uploadBytes)
      await box(closedTab).fill(markers.closedTabDraft)
      await expect.poll(() => storedChunks(closedTab)).toBe(1)
      await expect(closedTab.getByText(`${markers.uploadName}.png`).first()).toBeVisible()
      await closedTab.reload()
      await expect(box(closedTab)).toHaveValue(markers.closedTabDraft)
      await expect(closedTab.getByText(`${markers.uploadName}.png`).first()).toBeVisible()

      const otherTab = await signInAt(otherAddress)
      await expect(message(otherTab, markers.message)).toBeVisible()
      await sendInVain(otherTab)
      await box(otherTab).fill(markers.otherAddressDraft)
      if (browserStorage)
        await expect.poll(() => stored(otherTab)).toMatch(new RegExp(`${markers.message}.*${markers.unsent}`))

      // Chromium keeps the file of a stored Blob while an open tab has a handle to it.
      const openTab = await newTab()
      await openTab.route('**/files/uploads', () => {})
      await openTab.getByRole('button', { name: other.name }).click()
      await expect(openTab.getByRole('textbox', { name: `Message ${other.name}` })).toBeVisible()
      await attach(openTab, `${markers.uploadName}.png`, markers.uploadBytes)
      await expect.poll(() => storedChunks(openTab)).toBe(2)
      await openChannel(openTab, node, ward)
      await sendInVain(openTab)
      await box(page).fill(markers.draft)
      await closedTab.close()
      await otherTab.close()

      // Shows that the search can find content, and that the policy keeps it off the disk.
      if (browserStorage)
        await expect.poll(async () => (await search(profile, markers)).join()).toContain('message in')
      else expect.soft(await search(profile, markers)).toEqual([])

      // The same user in another browser on this computer.
      await using elsewhere = await request.newContext({
        ignoreHTTPSErrors: true,
        userAgent: await page.evaluate(() => navigator.userAgent),
      })
      await mutate(elsewhere, otherAddress, 'auth.login', {
        name: ana.name,
        password: ana.password,
        cookie: true,
      })

      await chooseAccountItem(page, 'Sign out')
      const question = page.getByRole('dialog', { name: /Sign out and delete unsent messages/ })
      const signInPage = page.getByRole('heading', { name: 'Sign in' })
      await expect(question).toContainText('1 message has not been sent.')
      await question.getByRole('button', { name: 'Sign out' }).click()
      if (browserStorage) {
        await page.waitForURL(({ origin }) => origin === otherAddress.url)
        await expect(question).toContainText('1 message has not been sent.')
        await question.getByRole('button', { name: 'Sign out' }).click()
      }
      await expect(signInPage).toBeVisible()
      await expect(page).toHaveURL(`${node.url}/login`)
      await expect(openTab.getByRole('heading', { name: 'Sign in' })).toBeVisible()

      expect.soft((await photoTab.goBack())?.status(), 'Back to the photo').toBe(401)
      expect
        .soft((await photoTab.goto(`${otherAddress.url}/trpc/auth.me`))?.status(), 'the other address')
        .toBe(401)
      expect((await elsewhere.get(`${otherAddress.url}/trpc/auth.me`)).status()).toBe(200)
      await context.close()
      expect.soft(await search(profile, markers)).toEqual([])
    })
})
