import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { addPerson, asOwner } from '../calls.ts'
import { expect, test } from '../fixtures.ts'
import { formCluster } from '../form-cluster.ts'
import { readStore } from '../message-store.ts'
import { startNode } from '../node.ts'
import { addChannel } from '../talk.ts'
import type { Driver } from './driver.ts'
import { launchFirefox } from './firefox.ts'
import { launchReducedChromium } from './reduced-chromium.ts'
import { launchWebKit } from './webkit.ts'

const browsers = {
  'Firefox ESR': launchFirefox,
  WebKitGTK: launchWebKit,
  'Chromium without newer APIs': launchReducedChromium,
}

/** Runs in the page. The centre of a matching element that is enabled and not covered. */
function centreOf(selector: string, text: string): string {
  for (const element of document.querySelectorAll(selector)) {
    if (!element.textContent.includes(text) || element.matches(':disabled, [aria-disabled=true]')) continue
    const { x, y, width, height } = element.getBoundingClientRect()
    const centre = [Math.round(x + width / 2), Math.round(y + height / 2)] as const
    if (element.contains(document.elementFromPoint(...centre))) return JSON.stringify(centre)
  }
  throw new Error(`No visible ${selector} with "${text}" in: ${document.querySelector('main')?.textContent}`)
}

const retry = (step: () => Promise<unknown>) => expect(step).toPass({ timeout: 45_000 })

function userOf(driver: Driver) {
  const find = async (selector: string, text: string): Promise<[number, number]> =>
    JSON.parse(String(await driver.evaluate(`(${centreOf})(...${JSON.stringify([selector, text])})`)))
  const click = (selector: string, text = '') =>
    retry(async () => driver.click(...(await find(selector, text))))
  return {
    click,
    see: (selector: string, text = '') => retry(() => find(selector, text)),
    enter: (selector: string, text: string) => click(selector).then(() => driver.type(text)),
  }
}

for (const [name, launch] of Object.entries(browsers))
  test(`${name}: sign in, send, file, alarm, offline, reload`, async ({ request, contexts }) => {
    await using cleanup = new AsyncDisposableStack()
    const folder = await mkdtemp(join(tmpdir(), 'holdfast-browser-'))
    cleanup.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }))
    const node = cleanup.use(await startNode())
    const ana = await addPerson(node, { displayName: 'Ana Keller' })
    const channel = await addChannel(node, { members: [ana.id] })
    const [caFile, file] = [join(folder, 'ca.pem'), join(folder, 'tides.txt')]
    await writeFile(caFile, await (await request.get(`${node.url}/ca.pem`)).text())
    await writeFile(file, 'High water 06:12')
    const driver = await launch({ folder, caFile, cleanup }, contexts)
    const { see, click, enter } = userOf(driver)
    const load = () => driver.goto(`${node.url}/messages?id=${channel.id}`)

    await test.step('sign in and send', async () => {
      await load()
      await enter('[autocomplete=username]', ana.name)
      await enter('[type=password]', `${ana.password}\n`)
      await enter('textarea', 'pump 3 is down\n')
      await see('article', 'pump 3 is down')
    })

    await test.step('send and open a file', async () => {
      await driver.attach('input[type=file]', file)
      await see('li', 'tides.txt')
      await enter('textarea', 'for today\n')
      await click('article button', 'tides.txt')
      await see('[role=dialog]', 'High water 06:12')
      await click('[role=dialog] [aria-label=Close]')
    })

    await test.step('use a menu and a panel', async () => {
      await click('[aria-label="Channel menu"]')
      await click('[role=menuitem]', 'Channel details')
      await click('[role=tab]', 'Files')
      await see('[role=tabpanel]', 'tides.txt')
      await click('[aria-label="Close panel"]')
    })

    await test.step('acknowledge an alarm', async () => {
      await asOwner(node, (call) =>
        call('messages.post', {
          channel: channel.id,
          text: 'Evacuate berth 4',
          priority: 'urgent',
          ack: { withinMs: 600_000, from: 'all' },
        }),
      )
      await see('[role=alert]', 'Evacuate berth 4')
      await click('[role=alert] button', 'Acknowledge')
      await see('article', 'Acknowledged at')
    })

    await test.step('write and reload offline', async () => {
      await expect
        .poll(() => driver.evaluate('navigator.serviceWorker.ready.then((each) => each.active.state)'))
        .toBe('activated')
      await node.stop()
      await enter('textarea', 'berth 4 is clear\n')
      await see('main', 'berth 4 is clear')
      await expect.poll(() => driver.evaluate(`(${readStore})()`)).toContain('berth 4 is clear')
      await load()
      await see('main', 'pump 3 is down')
      await see('main', 'berth 4 is clear')
    })

    await test.step('reconnect and reload', async () => {
      await node.start()
      await see('article', 'berth 4 is clear')
      await load()
      await see('article', 'berth 4 is clear')
      const texts = await driver.evaluate(
        `[...document.querySelectorAll('article')].map((each) => each.textContent).join()`,
      )
      expect(String(texts).match(/pump 3 is down|berth 4 is clear/g)).toEqual([
        'pump 3 is down',
        'berth 4 is clear',
      ])
    })
  })

for (const [name, launch] of Object.entries(browsers))
  test(`${name}: failover to nodes that joined after the page was loaded`, async ({ request, contexts }) => {
    test.setTimeout(600_000)
    await using cleanup = new AsyncDisposableStack()
    const folder = await mkdtemp(join(tmpdir(), 'holdfast-browser-'))
    cleanup.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }))
    const first = cleanup.use(await startNode({ inCluster: true }))
    const second = cleanup.use(await startNode({ inCluster: true, isSetUp: false }))
    const third = cleanup.use(await startNode({ inCluster: true, isSetUp: false }))
    const ana = await addPerson(first)
    const channel = await addChannel(first, { members: [ana.id] })
    const [caFile, file] = [join(folder, 'ca.pem'), join(folder, 'tides.txt')]
    await writeFile(caFile, await (await request.get(`${first.url}/ca.pem`)).text())
    await writeFile(file, 'High water 06:12')
    const driver = await launch({ folder, caFile, cleanup }, contexts)
    const { see, enter } = userOf(driver)
    await driver.goto(`${first.url}/messages?id=${channel.id}`)
    await enter('[autocomplete=username]', ana.name)
    await enter('[type=password]', `${ana.password}\n`)
    await see('textarea')

    await formCluster(first, [second, third])
    const allowed = `[...document.querySelectorAll('iframe')].at(-1)?.contentDocument?.body?.textContent ?? ''`
    await expect.poll(() => driver.evaluate(allowed), { timeout: 120_000 }).toContain(`:${third.port}`)
    await driver.attach('input[type=file]', file)
    await see('li', 'tides.txt')
    first.signal('SIGKILL')
    const post = { channel: channel.id, id: 'after', text: 'berth 4 is clear' }
    await retry(() => asOwner(second, (call) => call('messages.post', post)))
    await see('article', post.text)
    await enter('textarea', 'tide table\n')
    await see('article button', 'tides.txt')
  })
