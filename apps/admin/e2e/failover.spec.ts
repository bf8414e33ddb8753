/** An open chat on a cluster of 3, whose nodes freeze and die. */

import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { formCluster } from './form-cluster.ts'
import { clusterAddress, startNode, type TestNode } from './node.ts'
import { nextResult, queryOverHttp } from './queries.ts'
import { renewSession } from './renew-session.ts'
import { addChannel, chooseAccountItem, message, openChannel, write } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

/** Hang guards. */
const testTimeoutMs = 900_000
const slow = { timeout: 120_000 }

const picture = resolve(import.meta.dirname, '../public/icons/icon-512.png')
const log = {
  name: 'pump 3 – Ölstand.dat',
  mimeType: 'application/octet-stream',
  buffer: Buffer.from('14:02 low\n'),
}

/** The port of the messaging connection that the page uses. */
function followPort(page: Page): () => number {
  let port = 0
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => {
      if (payload.includes('"t":"sync"')) port = Number(new URL(socket.url()).port)
    }),
  )
  return () => port
}

test('a chat continues at another node, returns, and warns when no node is left', async ({ contexts }) => {
  test.setTimeout(testTimeoutMs)
  await using first = await startNode({ inCluster: true })
  await using second = await startNode({ inCluster: true, isSetUp: false })
  await using third = await startNode({ inCluster: true, isSetUp: false })
  const ana = await addPerson(first, { displayName: 'Ana Keller' })
  const quay = await addChannel(first, { members: [ana.id] })
  const post = (node: TestNode, body: string, more = {}) =>
    expect(() =>
      asOwner(node, (call) =>
        call('messages.post', { channel: quay.id, id: body.replaceAll(' ', '-'), text: body, ...more }),
      ),
    ).toPass(slow)

  const context = await contexts.openCold({ serviceWorkers: 'allow' })
  await signIn(context, first, ana)
  const page = await context.newPage()
  await page.addInitScript(countTones)
  const port = followPort(page)
  await openChannel(page, first, quay)
  const isCached = async () =>
    (await caches.match('/messages', { ignoreVary: true })) !== undefined &&
    navigator.serviceWorker.controller !== null
  await expect.poll(() => page.evaluate(isCached), slow).toBe(true)
  const box = page.getByRole('textbox', { name: `Message ${quay.name}` })
  const warning = page.getByRole('alert').filter({ hasText: 'Alarms cannot reach you' })

  await test.step('the cluster is formed while the page is open', async () => {
    await formCluster(first, [second, third])
    const policies = async () => {
      // Saves the wait for the page's periodic session check.
      window.dispatchEvent(new Event('visibilitychange'))
      const cached = await caches.match('/messages', { ignoreVary: true })
      const frame = [...document.querySelectorAll('iframe')].at(-1)?.contentDocument
      return [
        frame?.readyState === 'complete' && frame.body.textContent,
        cached?.headers.get('content-security-policy'),
      ]
    }
    const newest = expect.stringContaining(`:${third.port}`)
    await expect.poll(() => page.evaluate(policies), slow).toEqual([newest, newest])
  })

  await test.step('a frozen node: the unsent message, its files and an alarm', async () => {
    let uploads = 0
    page.on('response', (answer) => {
      if (answer.url().endsWith('/files/uploads') && answer.status() === 201) uploads++
    })
    // Only the node that is about to freeze has this file.
    await page.locator('input[type=file][multiple]').setInputFiles(log)
    await expect.poll(() => uploads).toBe(1)
    first.signal('SIGSTOP')
    await page.locator('input[type=file][multiple]').setInputFiles(picture)
    await box.fill('Pump 3 is leaking')
    await box.press('Enter')
    await post(second, 'Evacuate berth 4', { ack: { withinMs: 600_000, from: 'any' } })

    const alarm = page.getByRole('alert').filter({ hasText: 'to acknowledge' })
    await expect(alarm).toContainText('Evacuate berth 4', slow)
    await alarm.getByRole('button', { name: 'Acknowledge', exact: true }).press('Enter')
    await expect(alarm).toHaveCount(0)
    await expect(message(page, 'Pump 3 is leaking')).toHaveCount(1, slow)
    const image = page.locator('article').getByRole('img', { name: 'icon-512.png' })
    await expect
      .poll(() => image.evaluate((each: HTMLImageElement) => each.naturalWidth), slow)
      .toBeGreaterThan(0)
    const saving = page.waitForEvent('download')
    await page.locator('article').getByRole('link', { name: log.name }).click()
    const download = await saving
    expect(download.suggestedFilename()).toBe(log.name)
    expect(await readFile(await download.path())).toEqual(log.buffer)
    expect(page.url()).toContain(first.url)
  })

  await test.step('the page returns to its own node', async () => {
    first.signal('SIGCONT')
    await expect.poll(port, slow).toBe(first.port)
    await write(page, quay.name, 'Back again')
    await expect(message(page, 'Pump 3 is leaking')).toHaveCount(1)
  })

  await test.step('another tab renews the session, and the page gets a failover token for the new one', async () => {
    await using tab = await context.newPage()
    await tab.goto(`${first.url}/account`)
    const renewed = nextResult(page, 'auth.failover')
    await renewSession(tab, async (dialog) => {
      await dialog.getByRole('textbox', { name: 'Your password' }).fill(ana.password)
      await dialog.getByRole('button', { name: 'Renew session' }).click()
    })
    await renewed
    await write(page, quay.name, 'Still signed in')
  })

  // Without a service worker, lazy code is lost with the page's node.
  const ownerContext = await contexts.openCold()
  await signIn(ownerContext, first)

  await test.step('the Nodes page warns about the shared address', async () => {
    const data = {
      address: '192.0.2.50/24',
      url: null,
      holders: [],
      nodes: [],
      problems: ['No holder.'],
      tests: [],
    }
    // A route of its WebSocket would last as long as the page.
    await using tab = await ownerContext.newPage()
    await queryOverHttp(tab, 'sharedAddress.get')
    await tab.route('**/trpc/sharedAddress.get*', (route) => route.fulfill({ json: { result: { data } } }))
    await tab.goto(`${first.url}/nodes?view=availability`)
    await expect(tab.getByRole('heading', { name: 'Problems with the shared address' })).toBeVisible(slow)
    await tab.getByRole('button', { name: 'Change…', exact: true }).click()
    await expect(tab.getByRole('dialog')).toContainText('their alarms are lost')
  })

  const admin = await ownerContext.newPage()
  const issued = nextResult(admin, 'auth.failover')
  await admin.goto(`${first.url}/nodes?view=availability`)
  await issued
  const overview = await ownerContext.newPage()
  const overviewIssued = nextResult(overview, 'auth.failover')
  await overview.goto(first.url)
  await overviewIssued
  await expect(overview.getByText(/^server-room-1 · version/)).toBeVisible(slow)

  await test.step('a killed node, and a reload while it is down', async () => {
    first.signal('SIGKILL')
    await post(second, 'Berth 4 is clear')
    await expect(message(page, 'Berth 4 is clear')).toBeVisible(slow)
    await page.reload()
    await post(third, 'Work resumes at noon')
    await expect(message(page, 'Work resumes at noon')).toBeVisible(slow)
    await write(page, quay.name, 'Understood')

    await page.getByRole('button', { name: /^Account menu for/ }).click()
    await expect(page.getByRole('menu')).toContainText(`server-room-${port() === second.port ? 2 : 3}`)
    const opening = context.waitForEvent('page')
    await page.getByRole('menuitem', { name: 'My account' }).click()
    const tab = await opening
    await tab.waitForURL((url) => url.port === String(port()))
    await tab.close()
    await expect(box).toBeVisible()
  })

  await test.step('regression: the Overview stays live at another node, and reports the killed one', async () => {
    await expect(overview.getByText(/^server-room-[23] · version/)).toBeVisible(slow)
    await expect(overview.getByRole('region', { name: 'Nodes', exact: true })).toContainText(
      '2 of 3 online',
      slow,
    )
    await expect(overview.getByText('Live', { exact: true })).toBeVisible(slow)
    // Longer than a result takes to become stale, and than the interval at which the status is loaded.
    const stale = overview
      .getByRole('heading', { name: 'No response from the node' })
      .waitFor({ timeout: 12_000 })
    await expect(stale).rejects.toThrow('Timeout')
    await overview.close()
  })

  const [used, last] = port() === second.port ? [second, third] : [third, second]

  await test.step('a second failure leaves a read-only node', async () => {
    used.signal('SIGKILL')
    await expect.poll(port, slow).toBe(last.port)
    await expect(page.getByText(/^Read-only:/)).toBeVisible(slow)
  })

  await test.step('code that is lost with its node does not ask for a reload', async () => {
    // An owner's read-only banner has a lazy part.
    const toasts = admin.getByRole('list', { name: 'Notices' })
    await expect(toasts).toContainText('node cannot be reached. Keep this tab open', slow)
    await expect(toasts.locator(`a[href*=":${last.port}/nodes"]`)).toHaveAttribute('target', '_blank')
    await expect(admin.getByRole('button', { name: 'Reload' })).toHaveCount(0)
  })

  await test.step('a read-only node refuses a sign-in, and links to the nodes that the browser knows', async () => {
    await ownerContext.clearCookies()
    const known = JSON.stringify([{ name: 'gatehouse', url: first.url }])
    await admin.addInitScript((nodes) => localStorage.setItem('holdfast-nodes', nodes), known)
    await admin.goto(`${last.url}/login`)
    await admin.getByLabel('Login name').fill(ana.name)
    await admin.locator('input[type=password]').fill(ana.password)
    await admin.getByRole('button', { name: 'Sign in', exact: true }).click()
    const refusal = admin.getByRole('alert').filter({ hasText: 'Sign-in is currently unavailable' })
    await expect(refusal.getByRole('link', { name: 'gatehouse' })).toBeVisible(slow)
    await expect(refusal).not.toContainText('you can read')
    await ownerContext.close()
  })

  await test.step('a warning once no node is left', async () => {
    const tones = await playedTones(page)
    last.signal('SIGKILL')
    await expect(warning).toBeVisible(slow)
    await expect.poll(() => playedTones(page)).toBeGreaterThan(tones)
    await expectAccessible(page)
    await Promise.all([second.start(), third.start()])
    await expect(warning).toHaveCount(0, slow)
    await post(second, 'Power is back')
    await expect(message(page, 'Power is back')).toBeVisible(slow)
  })

  await test.step('a sign-out at another node ends the session, and a second one at that node', async () => {
    const opening = context.waitForEvent('page')
    await chooseAccountItem(page, 'My account')
    const tab = await opening
    await tab.getByLabel('Login name').fill(ana.name)
    await tab.getByLabel('Password', { exact: true }).fill(ana.password)
    await tab.keyboard.press('Enter')
    await expect(tab.getByRole('heading', { name: 'My account', level: 1 })).toBeVisible(slow)
    const { origin } = new URL(tab.url())
    const sessionId = await page.evaluate(() => localStorage.getItem('holdfast-alarm-session'))
    expect(await tab.evaluate(() => localStorage.getItem('holdfast-linked-sessions'))).toBe(
      `["${sessionId}"]`,
    )
    await tab.close()

    await chooseAccountItem(page, 'Sign out')
    await expect(page).toHaveURL(new RegExp(`^https://${clusterAddress}:\\d+/login`), slow)
    // The cookie is for all ports of localhost.
    const me = await context.request.get(`${second.url}/trpc/auth.me`)
    expect(await me.text()).toContain('session-ended')
    expect((await context.request.get(`${origin}/trpc/auth.me`)).status()).toBe(401)
  })

  await test.step('after the sign-out, the pages of a silent node link to the others', async () => {
    await first.start()
    first.signal('SIGSTOP')
    for (const path of ['/messages', '/login']) {
      await page.goto(first.url + path, { waitUntil: 'commit' })
      await expect(page.getByText('The node has not responded')).toBeVisible(slow)
      await expect(page.getByRole('link', { name: /^server-room-[23]$/ })).toHaveCount(2)
    }
    first.signal('SIGKILL')
  })
})
