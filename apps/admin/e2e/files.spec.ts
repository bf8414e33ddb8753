import { randomBytes } from 'node:crypto'
import { mkdir, readFile, truncate, writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { Locator, Page, Route } from '@playwright/test'
import { asOwner } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { storedChunks, storePreviousOutbox } from './message-store.ts'
import { bomb, place, silence, takePhoto } from './sample-files.ts'
import { addChannel, addTalker, chooseAction, message, openChannel, write } from './talk.ts'
import { countTones, playedTones } from './tones.ts'
import { doubleTap, drag } from './touch.ts'

const picture = resolve(import.meta.dirname, '../public/icons/icon-512.png')
const log = {
  name: 'pump.dat',
  mimeType: 'application/octet-stream',
  buffer: Buffer.from('14:02 pressure low\n'),
}
/** Its content comes in a request of its own, which the tests can hold up. */
const longLog = { ...log, buffer: Buffer.alloc(600_000, log.buffer) }

const attach = (page: Page, files: Parameters<ReturnType<Page['locator']>['setInputFiles']>[0]) =>
  page.locator('input[type=file][multiple]').setInputFiles(files)
const attached = (page: Page) => page.getByRole('list', { name: 'Attached files' })
const send = (page: Page) => page.getByRole('button', { name: 'Send', exact: true }).click()

/** Width of the picture in a part of the page, once it can be drawn. */
const widthOf = (part: Locator) =>
  part.locator('img:visible').evaluate(async (image: HTMLImageElement) => {
    await image.decode()
    return image.naturalWidth
  })

/** What the browser saves when a link is followed. */
async function downloaded(link: Locator): Promise<Buffer> {
  const [download] = await Promise.all([link.page().waitForEvent('download'), link.click()])
  return readFile(await download.path())
}

/** Lets the person drop or paste a text file, as their browser would say it. */
async function bring(page: Page, event: 'drop' | 'paste', name: string): Promise<void> {
  await page.evaluate(
    ([type, fileName]) => {
      const data = new DataTransfer()
      data.items.add(new File([`content of ${fileName}`], fileName, { type: 'text/plain' }))
      const options = { bubbles: true, cancelable: true }
      document.activeElement?.dispatchEvent(
        type === 'drop'
          ? new DragEvent('drop', { ...options, dataTransfer: data })
          : new ClipboardEvent('paste', { ...options, clipboardData: data }),
      )
    },
    [event, name] as const,
  )
}

test('files are chosen, dropped and pasted, and everybody in the channel has them', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  await openChannel(ana.page, node, channel)
  await openChannel(ben.page, node, channel)

  await attach(ana.page, [picture])
  await attach(ana.page, [log])
  await bring(ana.page, 'drop', 'dropped.txt')
  await bring(ana.page, 'paste', 'pasted.txt')
  await expect(attached(ana.page).getByRole('listitem')).toHaveCount(4)
  await ana.page.getByRole('button', { name: 'Remove dropped.txt' }).click()

  // A TIFF cannot be cleaned, whatever its name. It is attached only on request, also without a network.
  const scan = { name: 'scan.jpg', mimeType: 'image/jpeg', buffer: Buffer.from(`II*\0${place}`) }
  const question = ana.page.getByRole('dialog', { name: 'Metadata cannot be removed' })
  await attach(ana.page, [scan])
  await expect(question).toContainText('scan.jpg')
  await expect(question.getByRole('button', { name: 'Do not attach' })).toBeFocused()
  await expectAccessible(ana.page)
  await ana.page.keyboard.press('Enter')
  await expect(question).toHaveCount(0)
  await expect(attached(ana.page).getByRole('listitem')).toHaveCount(3)
  await expect(attached(ana.page).getByRole('progressbar')).toHaveCount(0)
  await ana.page.route('**', (route) => route.abort())
  await attach(ana.page, [scan])
  await question.getByRole('button', { name: 'Attach with metadata' }).click()
  await ana.page.getByRole('button', { name: 'Remove scan.jpg' }).click()
  await ana.page.unroute('**')
  await send(ana.page)

  // Nothing was written: the files speak for themselves.
  const got = ben.page.locator('article', { has: ben.page.getByRole('list', { name: 'Files' }) })
  await expect(got.getByRole('listitem')).toHaveCount(3)
  await expect(got).not.toContainText('icon-512.png, pump.dat')
  expect(await widthOf(got.getByRole('button', { name: 'Show icon-512.png' }))).toBe(512)
  const content = await downloaded(got.getByRole('link', { name: /pump\.dat/ }))
  expect(content.toString()).toBe(log.buffer.toString())
  await expect(attached(ana.page)).toHaveCount(0)
  await expectAccessible(ben.page)
})

test(
  'regression: a folder and a file that shrinks are reported, and a proxy’s size limit is met',
  { tag: '@cold' },
  async ({ contexts, node }, info) => {
    const ana = await addTalker(contexts, node, 'Ana Keller')
    const channel = await addChannel(node, { members: [ana.id] })
    const { page } = ana
    await openChannel(page, node, channel)
    const [folder, shrinking] = [info.outputPath('plans'), info.outputPath('rotated.log')]
    await mkdir(folder, { recursive: true })
    await writeFile(shrinking, longLog.buffer)
    const devTools = await page.context().newCDPSession(page)
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await devTools.send('Input.dispatchDragEvent', {
        type,
        x: 600,
        y: 300,
        data: { items: [], files: [folder], dragOperationsMask: 1 },
      })
    await expect(page.getByText('Not attached: plans.')).toBeVisible()

    let rejected = 0
    await page.route('**/files/uploads/*', (route) => {
      if (route.request().method() !== 'PATCH' || rejected === 2) return route.continue()
      rejected += 1
      return route.fulfill({ status: 413, body: 'Request Entity Too Large' })
    })
    await attach(page, [longLog])
    await send(page)
    expect((await downloaded(page.getByRole('link', { name: /pump\.dat/ }))).equals(longLog.buffer)).toBe(
      true,
    )

    await page.route('**/files/uploads', async (route) => {
      await truncate(shrinking)
      await route.continue()
    })
    await attach(page, [shrinking])
    await expect(attached(page)).toContainText('rotated.log changed')
  },
)

test('a message waits for its files, also across a reload, and so do later ones until the sender lets them pass', {
  tag: '@cold',
}, async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  const goOn = Promise.withResolvers<void>()
  await ana.page.route('**/files/uploads/*', async (route) => {
    await goOn.promise
    await route.continue()
  })
  await attach(ana.page, [longLog])
  const box = ana.page.getByRole('textbox', { name: `Message ${channel.name}` })
  await box.fill('The log of the pump')
  await box.press('Enter')
  await expect(ana.page.getByText('Waiting for files to upload…')).toBeVisible()
  await expect(attached(ana.page)).toContainText('pump.dat')
  await box.fill('This one is quicker.')
  await box.press('Enter')
  await expect(ana.page.getByText('Waiting for an earlier message’s files…')).toBeVisible()
  await expectAccessible(ana.page)
  await ana.page.getByRole('button', { name: 'Send now' }).click()
  await expect(message(ana.page, 'This one is quicker.')).toBeVisible()
  goOn.resolve()
  await expect(message(ana.page, 'The log of the pump')).toContainText('pump.dat')
  await expect(ana.page.locator('article').last()).toContainText('The log of the pump')
  const item = message(ana.page, 'The log of the pump').getByRole('listitem')
  const [inner, outer] = [await item.getByRole('link').boundingBox(), await item.boundingBox()]
  expect(outer!.height - inner!.height, 'a hidden button takes no room').toBeLessThan(2)

  await ana.page.unroute('**/files/uploads/*')
  await ana.page.route('**/files/uploads/*', () => {})
  await attach(ana.page, [longLog])
  await box.fill('Never mind')
  await box.press('Enter')
  await ana.page.getByRole('button', { name: 'Cancel' }).click()
  await ana.page.getByRole('dialog').getByRole('button', { name: 'Withdraw' }).click()
  await expect(ana.page.getByText('Never mind')).toHaveCount(0)

  await attach(ana.page, [longLog])
  await box.fill('Sent before the reload')
  await send(ana.page)
  const twoChunks = randomBytes(5_000_000)
  await attach(ana.page, [{ ...log, name: 'attached.dat', buffer: twoChunks }])
  await expect(ana.page.getByRole('listitem').filter({ hasText: 'attached.dat' })).toBeVisible()
  await expect.poll(() => storedChunks(ana.page)).toBe(3)
  await ana.page.unroute('**/files/uploads/*')
  await ana.page.reload()
  await expect(message(ana.page, 'Sent before the reload')).toContainText('pump.dat')
  await expect(attached(ana.page)).toHaveText([/attached\.dat/])
  await send(ana.page)
  const received = await downloaded(
    message(ana.page, 'attached.dat').getByRole('link', { name: /attached\.dat/ }),
  )
  expect(received.equals(twoChunks)).toBe(true)

  await test.step('what earlier versions left unsent is sent whole', async () => {
    await storePreviousOutbox(ana.page, {
      person: ana.id,
      place: channel.id,
      name: 'before.dat',
      text: 'From 0.4.0',
    })
    await ana.page.reload()
    await expect(message(ana.page, 'Queued by 0.5.0')).toBeVisible()
    await expect(ana.page.getByRole('textbox', { name: /^Message/ })).toHaveValue('A draft of 0.4.0')
    await expect(attached(ana.page)).toContainText('before.dat')
    await send(ana.page)
    const link = message(ana.page, 'before.dat').getByRole('link', { name: /before\.dat/ })
    expect(String(await downloaded(link))).toBe('From 0.4.0')
  })
})

test('why a file is not taken stands beside it, and it can be tried again', { tag: '@cold' }, async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  await ana.page.route('**/files/uploads', (route) =>
    route.fulfill({
      status: 507,
      headers: { 'Holdfast-Error': 'disk-full' },
      body: 'There is no room for this file.',
    }),
  )
  await attach(ana.page, [log])
  await expect(attached(ana.page).getByRole('alert')).toContainText('There is no room for this file.')
  await expectAccessible(ana.page)
  await ana.page.unroute('**/files/uploads')
  await attached(ana.page).getByRole('button', { name: 'Try again' }).click()
  await expect(attached(ana.page).getByRole('alert')).toHaveCount(0)
  await send(ana.page)
  await expect(ana.page.locator('article')).toContainText('pump.dat')

  const { page } = ana
  /** Sends a message whose upload waits for the returned function. */
  const queue = async (caption: string) => {
    const held = Promise.withResolvers<Route>()
    await page.route('**/files/uploads', held.resolve, { times: 1 })
    await attach(page, [log])
    await page.locator('textarea').fill(caption)
    await send(page)
    await expect(page.getByText('Waiting for files to upload…')).toBeVisible()
    return await held.promise
  }
  await test.step('a message whose file is refused is marked, and its caption can go alone', async () => {
    const upload = await queue('Crack in the hull')
    await upload.fulfill({ status: 413, headers: { 'Holdfast-Error': 'too-large' }, body: 'Too large.' })
    await expect(page.locator('[data-queued]')).toContainText(/Crack in the hull.*Too large.*Not sent/)
    await expect(page.locator(`button[data-channel="${channel.id}"]`)).toContainText('Unsent')
    await page.getByRole('button', { name: 'Remove pump.dat' }).click()
    await expect(message(page, 'Crack in the hull')).toBeVisible()
  })

  await test.step('a sender who was removed meanwhile still has the text and the reason', async () => {
    const upload = await queue('The valve is closed')
    await asOwner(node, (call) => call('channels.removeMembers', { id: channel.id, members: [ana.id] }))
    await upload.continue()
    await expect(page.getByText('1 message or change was not sent')).toBeVisible()
    await page.reload()
    await page.getByRole('button', { name: 'Review' }).click()
    const list = page.getByRole('list', { name: 'Not sent' })
    await expect(list).toContainText(/The valve is closed.*pump\.dat.*channel/)
    await expectAccessible(page)
    await list.getByRole('button', { name: 'Discard' }).click()
    await expect.poll(() => storedChunks(page)).toBe(0)
  })
})

test('a photo goes without its place, is small in the talk and whole in the viewer, and can be taken back', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  await openChannel(ana.page, node, channel)
  await ben.page.addInitScript(countTones)
  await openChannel(ben.page, node, channel)
  const photo = { name: 'pump.jpg', mimeType: 'image/jpeg', buffer: await takePhoto(ana.page) }
  const notes = {
    name: 'notes.txt',
    mimeType: 'text/plain',
    // As older programs save it.
    buffer: Buffer.from('<b>14:02</b> Druck fällt', 'latin1'),
  }
  await attach(ana.page, [photo, notes, { name: 'noise.wav', mimeType: 'audio/wav', buffer: silence() }])
  await expect(attached(ana.page)).toContainText('Any location and other metadata are removed.')
  await ana.page.getByRole('textbox', { name: `Message ${channel.name}` }).fill('The fault')
  await send(ana.page)

  const got = message(ben.page, 'The fault')
  const small = got.getByRole('button', { name: 'Show pump.jpg' })
  expect(await widthOf(small)).toBe(640)
  await small.click()
  const viewer = ben.page.getByRole('dialog')
  const desktop = await ben.page.evaluate(() => ({ width: innerWidth, height: innerHeight }))
  const shown = (name: string) => viewer.locator('.yarl__slide_current').getByRole('img', { name })
  const box = async (name = 'pump.jpg') => (await shown(name).boundingBox())!
  const width = async () => Math.round((await box()).width)
  await expect(shown('pump.jpg')).toHaveJSProperty('naturalWidth', 1600)
  expect(await viewer.boundingBox()).toEqual({ x: 0, y: 0, ...desktop })
  await expect(viewer).toContainText('Ana Keller')
  const fitted = await width()
  await ben.page.keyboard.press('+')
  await expect.poll(width).toBe(2 * fitted)
  await ben.page.keyboard.press('-')
  await expect.poll(width).toBe(fitted)
  await ben.page.mouse.move(600, 400)
  await ben.page.mouse.wheel(0, -200)
  await expect.poll(width).toBeGreaterThan(fitted)
  const whole = await downloaded(viewer.getByRole('link', { name: 'Download' }))
  expect(whole.includes(place)).toBe(false)
  expect(photo.buffer.includes(whole.subarray(2, 5000))).toBe(true)
  await expectAccessible(ben.page)
  await ben.page.keyboard.press('Escape')
  await expect(small).toBeFocused()
  await got.getByRole('button', { name: /^notes.txt/ }).click()
  await expect(viewer).toContainText('<b>14:02</b> Druck fällt')
  await viewer.getByRole('button', { name: 'Close' }).click()
  await got.getByRole('button', { name: /^noise.wav/ }).click()
  await expect(viewer.locator('audio')).toHaveJSProperty('duration', 1)
  await expect(viewer.locator('audio')).toBeVisible()
  await ben.page.keyboard.press('Escape')
  await expect(viewer).toHaveCount(0)

  await attach(ana.page, [photo])
  await ana.page.getByRole('button', { name: 'Send the original' }).click()
  await expect(attached(ana.page)).toContainText('Its location and other metadata are kept.')
  await send(ana.page)
  await expect(ben.page.locator('article')).toHaveCount(2)
  const second = ben.page.locator('article').last().getByRole('button', { name: 'Show pump.jpg' })
  await second.click()
  expect((await downloaded(viewer.getByRole('link', { name: 'Download' }))).equals(photo.buffer)).toBe(true)
  await ben.page.keyboard.press('Escape')

  await attach(ana.page, [picture])
  await write(ana.page, channel.name, 'The logo')
  const logo = message(ben.page, 'The logo').getByRole('button', { name: 'Show icon-512.png' })

  await test.step('keys and buttons step through the photos, mirrored from right to left', async () => {
    await logo.click()
    await expect(shown('icon-512.png')).toBeVisible()
    await ben.page.keyboard.press('ArrowLeft')
    await expect(shown('pump.jpg')).toBeVisible()
    await viewer.getByRole('button', { name: 'Next photo' }).click()
    await expect(shown('icon-512.png')).toBeVisible()
    await viewer.getByRole('button', { name: 'Previous photo' }).press('Tab')
    await expect(viewer.getByRole('button', { name: 'Zoom in' })).toBeFocused()
    await ben.page.keyboard.press('Escape')
    await ben.page.evaluate(() => document.documentElement.setAttribute('dir', 'rtl'))
    await logo.click()
    await expect(shown('icon-512.png')).toBeVisible()
    await ben.page.keyboard.press('ArrowRight')
    await expect(shown('pump.jpg')).toBeVisible()
    expect((await viewer.getByRole('button', { name: 'Next photo' }).boundingBox())!.x).toBeLessThan(100)
    await ben.page.evaluate(() => document.documentElement.setAttribute('dir', 'ltr'))
  })

  const banner = ben.page.getByRole('alert').filter({ hasText: 'to acknowledge' })
  const raise = async (text: string) => {
    const ack = { withinMs: 600_000, from: 'any' }
    await asOwner(node, (call) => call('messages.post', { channel: channel.id, text, ack }))
    await expect(banner).toContainText(text)
  }

  await test.step('an alarm is seen and heard above the viewer, which gets the focus back', async () => {
    const tones = await playedTones(ben.page)
    await raise('Fire')
    await expect.poll(() => playedTones(ben.page)).toBeGreaterThan(tones)
    await banner.getByRole('button', { name: 'Acknowledge', exact: true }).click()
    await expect(banner).toHaveCount(0)
    await expect(viewer.locator(':focus')).toHaveCount(1)
    await ben.page.keyboard.press('Escape')
    await expect(logo).toBeFocused()
  })

  await test.step('on a phone, fingers swipe, zoom, pan and close, and Back closes', async () => {
    const { page } = ben
    await page.setViewportSize({ width: 390, height: 780 })
    await logo.click()
    await expect(shown('icon-512.png')).toBeVisible()
    await drag(page, [
      [90, 250],
      [350, 250],
    ])
    await expect(shown('pump.jpg')).toBeVisible()
    await expect.poll(box).toMatchObject({ x: expect.closeTo(0, 0), width: expect.closeTo(390, 0) })
    await drag(
      page,
      [
        [170, 300],
        [120, 300],
      ],
      [
        [220, 300],
        [270, 300],
      ],
    )
    await expect.poll(width).toBeGreaterThan(780)
    const { x } = await box()
    await drag(page, [
      [250, 300],
      [150, 300],
    ])
    await expect.poll(async () => (await box()).x).toBeLessThan(x - 50)
    await drag(
      page,
      [
        [100, 300],
        [190, 300],
      ],
      [
        [300, 300],
        [210, 300],
      ],
    )
    await expect.poll(width).toBe(390)
    await drag(page, [
      [200, 200],
      [200, 600],
    ])
    await expect(viewer).toHaveCount(0)
    await logo.click()
    await expect(shown('icon-512.png')).toBeVisible()
    await doubleTap(page, [200, 300])
    await expect.poll(async () => (await box('icon-512.png')).width).toBeGreaterThan(700)
    await raise('Smoke')
    await banner.getByRole('button', { name: 'Acknowledge', exact: true }).press('Enter')
    await expect(viewer.locator(':focus')).toHaveCount(1)
    await page.goBack()
    await expect(viewer).toHaveCount(0)
    await expect(logo).toBeFocused()
    await page.setViewportSize(desktop)
  })

  await test.step('the viewer moves on when its message is deleted', async () => {
    await logo.click()
    await expect(shown('icon-512.png')).toBeVisible()
    await chooseAction(message(ana.page, 'The logo'), 'Delete')
    await ana.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(shown('pump.jpg')).toBeVisible()
    await ben.page.keyboard.press('Escape')
    await expect(ben.page.locator('article:focus')).toContainText('This message was deleted.')
  })

  await chooseAction(message(ana.page, 'The fault'), 'Remove a file')
  await ana.page.getByRole('radio', { name: 'pump.jpg' }).check()
  await ana.page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(small).toHaveCount(0)
  await expect(got).toContainText('notes.txt')

  await chooseAction(message(ana.page, 'The fault'), 'Delete')
  const dialog = ana.page.getByRole('dialog')
  await expect(dialog).toContainText('The text and its files are deleted for everyone')
  await dialog.getByRole('button', { name: 'Delete' }).click()
  await expect(got).toHaveCount(0)
})

test('a picture that no browser can hold is not drawn', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  await attach(ana.page, [{ name: 'bomb.png', mimeType: 'image/png', buffer: bomb() }])
  await send(ana.page)
  await ana.page
    .getByRole('article')
    .getByRole('button', { name: /bomb\.png .*PNG/ })
    .click()
  await expect(ana.page.getByRole('dialog')).toContainText('This browser cannot show the file.')
})
