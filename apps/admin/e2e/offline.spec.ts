/** The chat without a connection: a real browser profile that is closed and reopened, and a node that is stopped. */
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { stored } from './message-store.ts'
import { startNode, type TestNode } from './node.ts'
import {
  addChannel,
  chooseAction,
  message,
  openChannel,
  sampleImage,
  sendAll,
  uploadAs,
  write,
} from './talk.ts'

/** A hang guard for the service worker's download of about 200 files, which takes up to 20 s on a busy machine. */
const precache = { timeout: 90_000 }

/** The builds whose chat page is cached. */
const cachedBuilds = (page: Page) =>
  page.evaluate(async () => {
    const builds: string[] = []
    for (const cacheName of await caches.keys())
      if (await caches.match('/messages', { cacheName, ignoreVary: true }))
        builds.push(cacheName.replace('holdfast-ui-', ''))
    return builds
  })

/**
 * Waits until the worker of `build` has cached it and taken over. Chromium can lose a request that reaches the previous worker at the
 * moment of the takeover, and can postpone that moment by minutes, so this repeats the worker's request to take over.
 */
async function takenOver(page: Page, build: string): Promise<void> {
  await expect.poll(() => cachedBuilds(page), precache).toEqual([build])
  const devTools = await page.context().newCDPSession(page)
  await devTools.send('ServiceWorker.enable')
  const state = async () => {
    await devTools.send('ServiceWorker.skipWaiting', { scopeURL: new URL('/', page.url()).href })
    return page.evaluate(async () => {
      const { installing, waiting, active } = await navigator.serviceWorker.ready
      return (installing ?? waiting ?? active)?.state
    })
  }
  await expect.poll(state, precache).toBe('activated')
  await devTools.detach()
}

const buildOf = (page: Page) => page.locator('meta[name="holdfast-build"]').getAttribute('content')
const box = (page: Page, { name }: { name: string }) => page.getByRole('textbox', { name: `Message ${name}` })

async function queue(page: Page, channel: { name: string }, text: string): Promise<void> {
  await box(page, channel).fill(text)
  await box(page, channel).press('Enter')
  await expect(page.getByText(text, { exact: true })).toBeVisible()
}

/** Turns a copy of the UI into another build. */
async function rename(folder: string, from: string, to: string): Promise<void> {
  for (const name of await readdir(folder, { recursive: true })) {
    if (!/(\.html|\.txt|^sw\.js)$/.test(name)) continue
    const path = join(folder, name)
    await writeFile(path, (await readFile(path, 'utf8')).replaceAll(from, to))
  }
}

async function setPolicy(node: TestNode, version: number, browserStorage: boolean): Promise<void> {
  await asOwner(node, (call) => call('settings.update', { version, browserStorage }))
}

test('the chat opens offline, sends its outbox once and in order, and follows the node’s build', async ({
  contexts,
}) => {
  test.slow()
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-offline-'))
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const ui = join(folder, 'ui')
  const filter = (path: string) => !/\.(br|gz)$|\/out\/manual/.test(path)
  await cp(join(import.meta.dirname, '../out'), ui, { recursive: true, filter })
  const node = cleanup.use(await startNode({ env: { HOLDFAST_UI_DIR: ui } }))
  const launch = async () =>
    cleanup.use(await contexts.launch({ profile: join(folder, 'profile'), serviceWorkers: 'allow' }))
  const ana = await addPerson(node, { displayName: 'Ana Keller' })
  const ben = await addPerson(node, { displayName: 'Ben Osei' })
  const pumps = await addChannel(node, { members: [ana.id, ben.id] })
  const gate = await addChannel(node, { members: [ana.id, ben.id] })
  await sendAll(node, { person: ben, channel: gate.id, texts: ['The gate is open.'] })

  let context = await launch()
  await signIn(context, node, ana)
  let page = await context.newPage()
  await openChannel(page, node, pumps)
  await write(page, pumps.name, 'Pump 3 is down.')
  const build = (await buildOf(page)) ?? ''
  await expect.poll(() => cachedBuilds(page), precache).toEqual([build])
  await expect.poll(() => stored(page)).toMatch(/Pump 3 is down.*Ben Osei/)
  const devtools = await context.newCDPSession(page)
  expect((await devtools.send('Page.getAppManifest')).errors).toEqual([])
  // A headless browser shows no notification to click on.
  await context.serviceWorkers()[0]?.evaluate((url) => {
    const notification = { data: { url }, close: () => {} }
    const waitUntil = (work: Promise<void>) => work.catch(() => {})
    dispatchEvent(Object.assign(new Event('notificationclick'), { notification, waitUntil }))
  }, `/messages?id=${gate.id}`)
  await expect(box(page, gate)).toBeVisible()
  await context.close()
  await node.stop()

  await test.step('two tabs write without a connection', async () => {
    context = await launch()
    page = await context.newPage()
    await page.goto(node.url)
    await page.getByRole('button', { name: gate.name }).click()
    await expect(message(page, 'The gate is open.')).toContainText('Ben Osei')
    await expect(page.getByText(/You are offline/)).toBeVisible()
    await openChannel(page, node, pumps)
    const second = await context.newPage()
    await openChannel(second, node, pumps)
    await queue(page, pumps, 'First')
    await queue(second, pumps, 'Second')
    await queue(page, pumps, 'Third')
    await expect(second.getByText('Third', { exact: true })).toBeVisible()
    await box(page, pumps).fill('Half a sentence')
    await expect.poll(() => stored(page)).toContain('Half a sentence')
    await expectAccessible(page)
    await context.close()
  })

  await test.step('after a restart of the browser, an updated node receives each message once', async () => {
    context = await launch()
    page = await context.newPage()
    await openChannel(page, node, pumps)
    await expect(box(page, pumps)).toHaveValue('Half a sentence')
    const second = await context.newPage()
    await openChannel(second, node, pumps)
    await rename(ui, build, 'another-build')
    await node.start()
    for (const tab of [page, second])
      await expect(tab.locator('article')).toHaveText([/Pump 3/, /First/, /Second/, /Third/])
    await second.close()
    await expect(page.getByText('Holdfast was updated')).toBeVisible(precache)
    await takenOver(page, 'another-build')
  })

  await test.step('a rollback replaces the cached UI too', async () => {
    await node.stop()
    await page.reload()
    expect(await buildOf(page)).toBe('another-build')
    await page.goto('about:blank')
    await rename(ui, 'another-build', build)
    await node.start()
    await page.goto(`${node.url}/messages?id=${pumps.id}`, { waitUntil: 'commit' })
    await expect(page.locator('meta[name="holdfast-build"]')).toHaveAttribute('content', build)
    await takenOver(page, build)
  })

  await test.step('a sign-out without a connection deletes the messages and ends the session later', async () => {
    await node.stop()
    await queue(page, pumps, 'Never sent')
    await expect(page.locator(`button[data-channel="${pumps.id}"]`)).toContainText('Unsent')
    await page.getByRole('button', { name: /^Account menu for/ }).click()
    await page.getByRole('menuitem', { name: 'Sign out' }).click()
    const dialog = page.getByRole('dialog', { name: /Sign out and delete unsent messages/ })
    await expect(dialog).toContainText('1 message has not been sent.')
    await dialog.getByRole('button', { name: 'Sign out' }).click()
    await expect(page).toHaveURL(/\/login/)
    await expect(page.getByRole('heading', { name: 'Sign in' })).toBeVisible()
    expect(await stored(page)).toBe('[]')
    await page.goto('about:blank')
    await node.start()
    const status = async (path: string) => (await context.request.get(node.url + path)).status()
    expect([await status('/trpc/auth.me'), await status('/trpc/devices.mine')]).toEqual([200, 401])
    await page.goto(`${node.url}/login`)
    await expect.poll(() => status('/trpc/auth.me')).toBe(401)
  })
})

test('an unsent message is sent when the store opens after the chat has started', async ({
  page,
  context,
  node,
}) => {
  const ana = await addPerson(node)
  const pumps = await addChannel(node, { members: [ana.id] })
  await signIn(context, node, ana)
  await page.routeWebSocket('**/client/v1', (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((frame) => frame.includes('Pump 3') || server.send(frame))
  })
  await openChannel(page, node, pumps)
  await queue(page, pumps, 'Pump 3 is down.')
  await box(page, pumps).fill('Half a sentence')
  await expect.poll(() => stored(page)).toMatch(/Half a sentence.*"frame":.*Pump 3 is down/)
  const next = await context.newPage()
  await page.close()
  await next.addInitScript(() => {
    const open = indexedDB.open.bind(indexedDB)
    indexedDB.open = (name, version) => {
      if (name.startsWith('holdfast-outbox') && !('isUnlocked' in window)) throw new Error('locked')
      return open(name, version)
    }
  })
  await openChannel(next, node, pumps)
  await box(next, pumps).fill('Typed meanwhile')
  await next.evaluate(() => void Object.assign(window, { isUnlocked: true }))
  await expect(message(next, 'Pump 3 is down.')).toBeVisible()
  await expect(box(next, pumps)).toHaveValue('Half a sentence\nTyped meanwhile')
})

test('the stored copy follows deletions, membership, policy, expiry and revocation', {
  tag: '@cold',
}, async ({ page, context }) => {
  await using node = await startNode()
  const ana = await addPerson(node)
  const pumps = await addChannel(node, { members: [ana.id] })
  const gate = await addChannel(node, { members: [ana.id] })
  await sendAll(node, { person: ana, channel: gate.id, texts: ['The gate is open.'] })
  await signIn(context, node, ana)
  await openChannel(page, node, pumps)
  await write(page, pumps.name, 'Pump 3 is down.')
  await write(page, pumps.name, 'The code is 4711.')
  await expect.poll(() => stored(page)).toContain('The code is 4711.')
  expect(await stored(page)).toContain('The gate is open.')

  await page.getByRole('button', { name: 'Search', exact: true }).click()
  await page.getByRole('option', { name: 'Search messages' }).click()
  await page.getByRole('combobox', { name: 'Search messages, files and people' }).fill('the')
  const hits = page.getByRole('region', { name: 'Messages found' }).getByRole('listitem')
  await expect(hits).toHaveCount(2)
  await chooseAction(message(page, 'The code is 4711.'), 'Delete')
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await expect(hits).toHaveText([/The gate is open/])
  await asOwner(node, (call) => call('channels.removeMembers', { id: gate.id, members: [ana.id] }))
  await expect(hits).toHaveCount(0)
  await expect.poll(() => stored(page)).not.toMatch(/The code is|The gate is open/)
  await openChannel(page, node, pumps)

  await test.step('an erasure reaches the conversation, its files and the stored copy', async () => {
    const zoe = await addPerson(node)
    await asOwner(node, (call) => call('channels.addMembers', { id: pumps.id, members: [zoe.id] }))
    const file = { content: Buffer.from('ill'), name: 'sicknote.txt', type: 'text/plain' }
    const options = { files: [await uploadAs(node, zoe, file)] }
    await sendAll(node, { person: zoe, channel: pumps.id, texts: [file.name], options })
    await page.getByRole('heading', { name: pumps.name }).getByText(pumps.name).click()
    await page.getByRole('tab', { name: 'Files' }).click()
    await expect(page.getByRole('tabpanel')).toContainText('sicknote.txt')
    await expect.poll(() => stored(page)).toContain('sicknote.txt')
    await asOwner(node, (call) => call('people.erase', { id: zoe.id }))
    await expect(page.locator('body')).not.toContainText('sicknote')
    await expect(message(page, 'no longer available')).toBeVisible()
    await expect.poll(() => stored(page)).not.toContain('sicknote')
    await openChannel(page, node, pumps)
  })

  await test.step('the stored conversation appears before the node responds', async () => {
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    await page.route('**/trpc/**', (route) => released.then(() => route.continue()))
    let sockets = 0
    page.on('websocket', () => sockets++)
    await page.reload()
    await expect(message(page, 'Pump 3 is down.')).toBeVisible()
    await queue(page, pumps, 'Written at once')
    release()
    await expect(message(page, 'Written at once')).toHaveCount(1)
    expect(sockets).toBe(1)
    await page.unrouteAll({ behavior: 'wait' })
  })

  await test.step('regression: an image that failed during an outage is shown afterwards', async () => {
    const file = { content: sampleImage, name: 'hull.png', type: 'image/png' }
    const options = { files: [await uploadAs(node, ana, file)] }
    await page.route('**/files/*', (route) => route.abort())
    await sendAll(node, { person: ana, channel: pumps.id, texts: ['A crack'], options })
    await expect(message(page, 'A crack')).toContainText('PNG')
    await node.stop()
    await page.unrouteAll({ behavior: 'wait' })
    await node.start()
    await expect(message(page, 'A crack').getByRole('img', { name: file.name })).toBeVisible()
  })

  await test.step('policy', async () => {
    await box(page, pumps).fill('Half a sentence')
    await setPolicy(node, 1, false)
    await page.reload()
    await expect(box(page, pumps)).toHaveValue('Half a sentence')
    await box(page, pumps).fill('Kept in the tab')
    await expect.poll(() => stored(page)).toBe('[]')
    await setPolicy(node, 2, true)
    await page.reload()
    await expect.poll(() => stored(page)).toContain('Pump 3 is down.')
  })

  await test.step('an expired session keeps only its unsent messages', async () => {
    await node.stop()
    await queue(page, pumps, 'Written before the expiry')
    await expect.poll(() => stored(page)).toContain('Written before the expiry')
    await page.evaluate(() => {
      const session = JSON.parse(localStorage.getItem('holdfast-stored-session') ?? '')
      localStorage.setItem('holdfast-stored-session', JSON.stringify({ ...session, until: Date.now() }))
    })
    await page.close()
    await context.clearCookies()
    await node.start()
    page = await context.newPage()
    await page.goto(`${node.url}/messages?id=${pumps.id}`)
    await page.getByLabel('Login name').fill(ana.name)
    await expect.poll(() => stored(page)).not.toContain('Pump 3 is down.')
    await page.getByLabel('Password', { exact: true }).fill(ana.password)
    await page.keyboard.press('Enter')
    await expect(message(page, 'Written before the expiry')).toHaveCount(1)
  })

  await test.step('so does a session that is older than the facility now allows', async () => {
    await node.stop()
    await queue(page, pumps, 'Written before the new limit')
    await expect.poll(() => stored(page)).toContain('Written before the new limit')
    await page.evaluate(() => {
      const session = JSON.parse(localStorage.getItem('holdfast-stored-session') ?? '')
      session.times.createdAt -= 100 * 86_400_000
      localStorage.setItem('holdfast-stored-session', JSON.stringify(session))
    })
    await page.close()
    await node.start()
    await asOwner(node, (call) => call('people.endSessions', { id: ana.id }))
    page = await context.newPage()
    await page.goto(`${node.url}/messages`)
    await expect(page.getByLabel('Login name')).toBeVisible()
    await expect.poll(() => stored(page)).not.toContain('Pump 3 is down.')
    await signIn(context, node, ana)
    await openChannel(page, node, pumps)
    await expect(message(page, 'Written before the new limit')).toHaveCount(1)
  })

  await test.step('an ended session keeps them too, and the sign-in page says so', async () => {
    await node.stop()
    await queue(page, pumps, 'Written before the new password')
    await expect.poll(() => stored(page)).toContain('Written before the new password')
    await page.close()
    await node.start()
    await asOwner(node, (call) => call('people.endSessions', { id: ana.id }))
    for (const _ of ['first start', 'second start']) {
      page = await context.newPage()
      await page.goto(`${node.url}/messages`)
      await expect(page.getByText('1 message or change was not sent')).toBeVisible()
      await expect.poll(() => stored(page)).not.toContain('Pump 3 is down.')
      await page.close()
    }
    await signIn(context, node, ana)
    page = await context.newPage()
    await openChannel(page, node, pumps)
    await expect(message(page, 'Written before the new password')).toHaveCount(1)
  })

  await test.step('a full store is reported and loses nothing', async () => {
    await page.evaluate(() => {
      IDBObjectStore.prototype.put = () => {
        throw new DOMException('The quota is exceeded.', 'QuotaExceededError')
      }
    })
    await write(page, pumps.name, 'Sent with a full store')
    await expect(page.getByText('This browser’s storage is full or unavailable')).toBeVisible()
    await page.reload()
    await expect.poll(() => stored(page)).toContain('Sent with a full store')
  })

  await test.step('a role that does not chat', async () => {
    await asOwner(node, (call) => call('people.setRole', { id: ana.id, role: 'auditor' }))
    await expect.poll(() => stored(page)).toBe('[]')
    await asOwner(node, (call) => call('people.setRole', { id: ana.id, role: 'member' }))
    await signIn(context, node, ana)
    await openChannel(page, node, pumps)
    await expect.poll(() => stored(page)).toContain('Pump 3 is down.')
  })

  await test.step('another person’s sign-in, and revocation', async () => {
    const ben = await addPerson(node, { displayName: 'Ben Osei' })
    await signIn(context, node, ben)
    await page.reload()
    await expect.poll(() => stored(page)).toContain(`"me":{"id":"${ben.id}"`)
    expect(await stored(page)).not.toContain('Pump 3 is down.')
    await asOwner(node, (call) => call('people.endSessions', { id: ben.id }))
    await expect(page.getByText('Your session has ended')).toBeVisible()
    await expect.poll(() => stored(page)).toBe('[]')
  })
})
