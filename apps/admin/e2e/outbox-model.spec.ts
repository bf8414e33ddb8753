/**
 * Random actions from 2 tabs meet outages, reloads, closed pages and a colleague's changes. The browser has a real profile, trusts the
 * facility's CA and runs the service worker. Afterwards the node holds exactly what was done, in order, and each view equals a fresh page's.
 */
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import { CutLine } from '../../node/test/cut-line.ts'
import { cases } from '../../node/test/effort.ts'
import { seededRandom } from '../../node/test/lab/schedule.ts'
import { seedOr } from '../../node/test/seed.ts'
import { addPerson, signIn } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { addChannel, chooseAction, connectAs, openChannel, pressTool } from './talk.ts'
import { trust } from './trusted-home.ts'

/** Every kind of action occurs in each round, in a random order. */
const rounds = cases(4, 2)

test.use({ actionTimeout: 30_000 })

const box = (tab: Page) => tab.locator('textarea')
const rows = (tab: Page) => tab.getByRole('main').locator('article, [data-queued]')
const row = (tab: Page, { text }) => rows(tab).filter({ hasText: text })
const warnsOnUnload = (tab: Page) =>
  tab.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })))

async function search(tab: Page, words: string): Promise<void> {
  await tab.getByRole('button', { name: 'Search', exact: true }).click()
  await tab.getByRole('option', { name: 'Search messages' }).click()
  await tab.getByRole('combobox', { name: 'Search messages, files and people' }).fill(words)
}

/** What a page shows, without the parts that depend on the pointer, or on where its unread line was. */
async function viewsOf(tab: Page) {
  const texts = (selector: string) =>
    tab.locator(selector).evaluateAll((elements) =>
      elements.map((element) => {
        const previews = [...element.querySelectorAll('[data-text]')].map((each) =>
          each.getAttribute('data-text'),
        )
        const copy = element.cloneNode(true) as Element
        for (const each of copy.querySelectorAll('header, time, button:not(li > button)')) each.remove()
        return [copy.textContent, ...previews].join(' ')
      }),
    )
  return {
    title: await tab.title(),
    conversation: await texts('article, [data-queued]'),
    sidebar: await texts('button[data-channel]'),
    found: await texts('[aria-label="Messages found"] li'),
    pins: await tab.getByRole('button', { name: /^Show \d+ pinned/ }).allTextContents(),
  }
}

test('the node holds what 2 tabs did through outages and restarts, and their views equal a fresh page’s', async ({
  contexts,
  node,
}) => {
  test.slow()
  // With this seed, the browser restarts offline after a connection that lasted under a second.
  const random = seededRandom(seedOr(4))
  const pick = (items) => items[Math.floor(random() * items.length)]
  await using cleanup = new AsyncDisposableStack()
  const home = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'holdfast-model-'))).path
  await trust(home, node)
  const line = cleanup.use(await CutLine.open(() => node.port))
  const viaLine = { ...node, url: `https://localhost:${line.port}` }
  const ana = await addPerson(node, { displayName: 'Ana Keller' })
  const ben = await addPerson(node, { displayName: 'Ben Osei' })
  const pumps = await addChannel(node, { members: [ana.id, ben.id] })
  const unopened = await addChannel(node, { members: [ana.id, ben.id] })
  const colleague = cleanup.adopt(await connectAs(node, ben), (client) => client.close())

  const launch = async () =>
    cleanup.use(
      await contexts.launch({ profile: join(home, 'profile'), trustedHome: home, serviceWorkers: 'allow' }),
    )
  let context = await launch()
  const openTab = async () => {
    const tab = await context.newPage()
    await openChannel(tab, viaLine, pumps)
    return tab
  }
  const first = await context.newPage()
  await first.goto(`${viaLine.url}/login?next=${encodeURIComponent(`/messages?id=${pumps.id}`)}`)
  await first.getByLabel('Login name').fill(ana.name)
  await first.getByLabel('Password', { exact: true }).fill(ana.password)
  await first.keyboard.press('Enter')
  await expect(box(first)).toBeVisible()
  const isCached = () =>
    first.evaluate(async () => Boolean(await caches.match('/messages', { ignoreVary: true })))
  await expect.poll(isCached, { timeout: 90_000 }).toBe(true)
  await first.evaluate(async () => void (await navigator.serviceWorker.ready))
  const tabs = [first, await openTab()]

  // The model: Ana's messages in the order of writing, and Ben's.
  const own = []
  const others = []
  let isFavourite = false
  let made = 0
  const nextText = (kind: string) => `${kind}-${String(++made).padStart(3, '0')}`
  const standing = (messages) => messages.filter(({ isDeleted }) => !isDeleted)
  const inBoth = (check: (tab: Page) => Promise<unknown>) => Promise.all(tabs.map(check))
  const isSafeToClose = () => inBoth((tab) => expect.poll(() => warnsOnUnload(tab)).toBe(false))
  const repair = async () => {
    line.repair()
    await inBoth((tab) => tab.evaluate(() => dispatchEvent(new Event('online'))))
  }
  const write = async (tab: Page, file?: { name: string; buffer: Buffer }) => {
    const message = { text: nextText('own'), file }
    if (file) {
      await tab.locator('input[type=file][multiple]').setInputFiles({ ...file, mimeType: 'text/plain' })
      await expect(tab.getByRole('button', { name: `Remove ${file.name}` })).toBeVisible()
    }
    await box(tab).fill(message.text)
    await box(tab).press('Enter')
    own.push(message)
    return message
  }
  const shown = (message) => inBoth((tab) => expect(row(tab, message)).toHaveCount(1))
  const allStored = () =>
    inBoth(async (tab) => {
      await expect(tab.locator('article', { hasText: /(own|edited)-\d/ })).toHaveCount(standing(own).length)
      await expect(tab.getByText(/queued/i)).toHaveCount(0)
    })
  const withFile = () => ({ name: `${nextText('file')}.txt`, buffer: Buffer.alloc(300_000, `${made} `) })
  /** A row is replaced when the node stores its message, so the connection is either down or has nothing to do. */
  const onOwn = (act: (tab: Page, message) => Promise<void>) => async (tab: Page) => {
    if (standing(own).length === 0) await shown(await write(tab))
    if (!line.isCut) await allStored()
    // A new page may show its queued messages after the stored ones, which then move.
    await shown(standing(own).at(-1))
    await act(tab, pick(standing(own).slice(-4)))
  }
  const post = async (channel, kind = 'other') => {
    const [text, isMention] = [nextText(kind), random() < 0.5]
    const { seq } = await colleague.send(channel.id, isMention ? `@${ana.name} ${text}` : text)
    others.push({ channel, seq, text, isMention })
    return others.at(-1)
  }
  const withdraw = async (message) => {
    await colleague.delete(message.channel.id, message.seq)
    message.isDeleted = true
  }

  const actions = {
    text: async (tab) => shown(await write(tab)),
    file: async (tab) => shown(await write(tab, withFile())),
    edit: onOwn(async (tab, message) => {
      await chooseAction(row(tab, message), 'Edit')
      Object.assign(message, { text: nextText('edited') })
      await box(tab).fill(message.text)
      await box(tab).press('Enter')
      await shown(message)
    }),
    delete: onOwn(async (tab, message) => {
      const name = (await row(tab, message).getAttribute('data-queued')) === null ? 'Delete' : 'Withdraw'
      await chooseAction(row(tab, message), name)
      await tab.getByRole('dialog').getByRole('button', { name }).click()
      message.isDeleted = true
      await inBoth((each) => expect(row(each, message)).toHaveCount(0))
    }),
    react: onOwn(async (tab, message) => {
      await pressTool(row(tab, message), 'Add a reaction')
      await tab.getByRole('dialog', { name: 'Choose a reaction' }).getByRole('button', { name: '👍' }).click()
      message.isLiked = !message.isLiked
      const like = (each: Page) => row(each, message).getByRole('button', { name: '👍 1' })
      await inBoth((each) => expect(like(each)).toHaveCount(message.isLiked ? 1 : 0))
    }),
    pin: onOwn(async (tab, message) => {
      await chooseAction(row(tab, message), message.isPinned ? 'Unpin' : 'Pin')
      message.isPinned = !message.isPinned
      const count = standing(own).filter(({ isPinned }) => isPinned).length
      const pins = (each: Page) => each.getByRole('button', { name: /^Show \d+ pinned/ })
      await inBoth((each) => expect(pins(each)).toHaveText(count === 0 ? [] : [String(count)]))
    }),
    async favourite(tab) {
      await tab.getByRole('button', { name: 'Channel menu' }).click()
      await tab.getByRole('menuitem', { name: /favourites$/ }).click()
      isFavourite = !isFavourite
      await inBoth((each) =>
        expect(each.getByText('Favourites', { exact: true })).toHaveCount(isFavourite ? 1 : 0),
      )
    },
    /** One tab writes it, and the other sends it. */
    async draft(tab) {
      const other = tabs.find((each) => each !== tab)
      const message = { text: nextText('own') }
      await box(tab).fill(message.text)
      await expect(box(other)).toHaveValue(message.text)
      await box(other).press('Enter')
      own.push(message)
      await shown(message)
      await expect(box(tab)).toHaveValue('')
    },
    /** The line breaks in the middle of a frame, an upload or an acknowledgement. */
    async brokenSend(tab) {
      const wasCut = line.isCut
      await repair()
      const file = random() < 0.5 ? withFile() : undefined
      line.cutAfter(Math.floor(random() * (file ? 400_000 : 600)))
      const message = await write(tab, file)
      await expect.poll(async () => line.isCut || !(await warnsOnUnload(tab))).toBe(true)
      await repair()
      await shown(message)
      if (wasCut) await actions.outage()
    },
    async outage() {
      // A tab that loads during an outage cannot show a stored message whose entry has not arrived.
      if (!line.isCut) await allStored()
      line.cut()
    },
    recovery: repair,
    async reload(tab) {
      await isSafeToClose()
      await tab.reload()
      await expect(box(tab)).toBeVisible()
    },
    async closeTab(tab) {
      await isSafeToClose()
      await tab.close()
      tabs[tabs.indexOf(tab)] = await openTab()
    },
    async closeBrowser() {
      await isSafeToClose()
      await context.close()
      context = await launch()
      for (const index of tabs.keys()) tabs[index] = await openTab()
    },
    colleagueWrites: () => post(pumps),
    colleagueWritesElsewhere: () => post(unopened),
    async colleagueDeletes() {
      await post(pick([pumps, unopened]))
      await withdraw(pick(standing(others)))
    },
  }
  const deck = [...Object.keys(actions), 'text', 'file', 'outage', 'outage']
  for (let round = 0; round < rounds; round += 1) {
    const shuffled = deck.map((name) => ({ name, rank: random() })).sort((a, b) => a.rank - b.rank)
    for (const { name } of shuffled) {
      const tab = pick(tabs)
      await test.step(`${name}${line.isCut ? ', offline' : ''}`, () => actions[name](tab))
    }
  }
  await repair()

  await test.step('the node holds what was done, once and in order', async () => {
    const pins = () => colleague.channels.get(pumps.id)?.pins ?? []
    const held = async () =>
      (await colleague.history(pumps.id, { limit: 200 })).entries
        .filter(({ from, kind, deleted }) => from === ana.id && kind === 'text' && !deleted)
        .map(({ body, files = [], reactions = [], seq }) => ({
          text: body,
          files: files.map(({ name, size }) => [name, size]),
          isLiked: reactions.length > 0,
          isPinned: pins().includes(seq),
        }))
    await expect.poll(held).toEqual(
      standing(own).map(({ text, file, isLiked = false, isPinned = false }) => ({
        ...{ text, isLiked, isPinned },
        files: file ? [[file.name, file.buffer.length]] : [],
      })),
    )
  })

  await test.step('messages change under open search results, with and without a connection', async () => {
    const late = []
    for (const channel of [pumps, pumps, unopened, unopened, unopened]) late.push(await post(channel, 'late'))
    await inBoth((tab) => expect(row(tab, late[1])).toBeVisible())
    const hits = (tab: Page) => tab.getByRole('region', { name: 'Messages found' }).getByRole('listitem')
    for (const tab of tabs) await search(tab, 'late')
    await inBoth((tab) => expect(hits(tab)).toHaveCount(late.length))
    await withdraw(late[0])
    await withdraw(late[2])
    line.cut()
    await withdraw(late[3])
    await colleague.edit(pumps.id, late[1].seq, 'late and corrected')
    await repair()
  })

  await test.step('every view and count equals a fresh page’s', async () => {
    const fresh = await contexts.openPage()
    await signIn(fresh.context(), node, ana)
    await openChannel(fresh, node, pumps)
    await search(fresh, 'late')
    await expect.poll(async () => (await viewsOf(fresh)).found.length).toBe(2)
    await expect(fresh.getByText('Favourites', { exact: true })).toHaveCount(isFavourite ? 1 : 0)
    const unseen = standing(others).filter(({ channel }) => channel === unopened)
    const mentions = unseen.filter(({ isMention }) => isMention).length
    const badge = fresh.locator(`button[data-channel="${unopened.id}"]`)
    await expect(badge.getByText(/unread message/).locator('..')).toHaveText(
      unseen.length === 0 ? [] : [new RegExp(`^${unseen.length} `)],
    )
    await expect(badge).toHaveText(mentions === 0 ? /^[^@]*$/ : new RegExp(`@${mentions}`))
    const { entries } = await colleague.history(pumps.id, { limit: 200 })
    for (const { file } of standing(own).filter(({ file }) => file)) {
      const { id } = entries.flatMap(({ files = [] }) => files).find(({ name }) => name === file.name)
      expect((await (await fresh.request.get(`${node.url}/files/${id}`)).body()).equals(file.buffer)).toBe(
        true,
      )
    }
    for (const tab of tabs)
      await expect(async () => expect(await viewsOf(tab)).toEqual(await viewsOf(fresh))).toPass()
  })
})
