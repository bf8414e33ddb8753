import type { Page } from '@playwright/test'
import { chatTraffic } from '../../node/test/chat-traffic.ts'
import { addPerson, asOwner, mutate } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { addChannel, addTalker, message, sendAll } from './talk.ts'

type Frame = { t: string; path?: string; hidden?: boolean }

/** Records the page's frames. While `isHeld`, the node gets none of them. */
async function tap(page: Page) {
  const tapped = { sent: [] as Frame[], received: [] as Frame[], isHeld: false, release: () => {} }
  await page.routeWebSocket('**/client/v1', (socket) => {
    const node = socket.connectToServer()
    const held: (string | Buffer)[] = []
    tapped.release = () => {
      for (const text of held.splice(0)) node.send(text)
    }
    socket.onMessage((text) => {
      const frames: Frame[] = [JSON.parse(String(text))].flat()
      tapped.sent.push(...frames)
      if (tapped.isHeld && !frames.every(({ t }) => t === 'auth' || t === 'ping')) held.push(text)
      else node.send(text)
    })
    node.onMessage((text) => {
      tapped.received.push(...[JSON.parse(String(text))].flat())
      socket.send(text)
    })
  })
  return tapped
}

const pathsOf = (frames: Frame[]) => [...new Set(frames.flatMap(({ path }) => path ?? []))].sort()

const setHidden = (page: Page, hidden: boolean) =>
  page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true })
    document.dispatchEvent(new Event('visibilitychange'))
  }, hidden)

test('the chat starts with 1 round trip, makes no calls while idle, and is told what changed', {
  tag: '@cold',
}, async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addPerson(node, { displayName: 'Ben Osei' })
  const cai = await addPerson(node, { displayName: 'Cai Lund' })
  const channel = await addChannel(node, { members: [ana.id, ben.id, cai.id] })
  await sendAll(node, { person: cai, channel: channel.id, texts: ['Moored.'] })
  await sendAll(node, { person: ben, channel: channel.id, texts: ['Gangway down.'] })
  const { page } = ana
  await mutate(page.context().request, node, 'channels.direct', { person: ben.id })
  const calls: string[] = []
  page.on('request', (request) => calls.push(...(/\/trpc\/([\w.]+)/.exec(request.url())?.slice(1) ?? [])))
  const tapped = await tap(page)
  await page.clock.install()

  // The page asks for everything before it has any answer, and needs nothing more.
  tapped.isHeld = true
  await page.goto(`${node.url}/messages?id=${channel.id}`)
  await expect
    .poll(() => pathsOf(tapped.sent))
    .toEqual([...new Set(Object.values(chatTraffic).flat())].sort())
  await expect.poll(() => tapped.sent.map(({ t }) => t)).toContain('history')
  tapped.release()
  await expect(message(page, 'Moored.')).toContainText('Cai Lund')
  await expect(message(page, 'Gangway down.')).toContainText('Ben Osei')
  expect(calls.sort()).toEqual(['auth.me', 'devices.mine'])
  tapped.isHeld = false
  tapped.release()

  tapped.sent.length = 0
  await page.clock.fastForward('20:00')
  await asOwner(node, (call) => call('people.update', { id: cai.id, displayName: 'Cai Berg' }))
  await expect(message(page, 'Moored.')).toContainText('Cai Berg')
  expect(pathsOf(tapped.sent)).toEqual([])

  await setHidden(page, true)
  await expect.poll(() => tapped.sent).toContainEqual({ t: 'visibility', hidden: true })
  await asOwner(node, (call) => call('people.update', { id: cai.id, displayName: 'Cai Holm' }))
  await sendAll(node, { person: ben, channel: channel.id, texts: ['Lines fast.'] })
  await expect(message(page, 'Lines fast.')).toBeAttached()
  await expect(message(page, 'Moored.')).toContainText('Cai Berg')
  await setHidden(page, false)
  await expect(message(page, 'Moored.')).toContainText('Cai Holm')

  await page
    .getByRole('navigation', { name: 'Channels' })
    .getByRole('button', { name: /^(offline|online) Ben Osei/ })
    .click()
  await expect.poll(() => pathsOf(tapped.sent)).toEqual([...chatTraffic.conversation])
  expect(calls).toHaveLength(2)
  expect(tapped.received.map(({ t }) => t)).not.toContain('presence')
})
