/** The manual's pictures. `npm run pictures` writes them to docs/images; other runs only check that their subjects are visible. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator, Page } from '@playwright/test'
import { type Contexts, resize } from './contexts.ts'
import { devToolsOf } from './dev-tools.ts'
import { expect } from './expect.ts'

export const makesPictures = process.env.HOLDFAST_SCREENSHOTS === '1'
// Nodes refuse unknown variables with this prefix. Playwright's main process must keep it for the workers.
if (process.env.TEST_WORKER_INDEX !== undefined) delete process.env.HOLDFAST_SCREENSHOTS

const folder = join(import.meta.dirname, '../../../docs/images')
/** Image pixels per CSS pixel. */
const scale = 2
const phoneGap = 24

/** A PNG, which is empty unless `makesPictures`. */
export type Screen = Buffer

/** A page that may show notifications. The headless browser always refuses them, and the chat would say so in every picture. */
export async function openReaderPage(contexts: Contexts): Promise<Page> {
  const page = await contexts.openPage()
  // A story is long, so a missing control must fail it before its own timeout.
  page.setDefaultTimeout(60_000)
  await page.addInitScript(() => void Object.defineProperty(Notification, 'permission', { value: 'granted' }))
  return page
}

export async function usePhone(page: Page): Promise<void> {
  const devTools = await devToolsOf(page)
  await devTools.send('Emulation.setTouchEmulationEnabled', { enabled: true })
  await resize(page, { width: 390, height: 700 })
}

/** The characters that the page draws as the box of a missing glyph. Runs in the browser. */
export function charactersWithoutFont(): string[] {
  const canvas = new OffscreenCanvas(48, 48).getContext('2d', { willReadFrequently: true })
  if (canvas === null) throw new Error('The browser has no canvas.')
  canvas.font = `32px ${getComputedStyle(document.body).fontFamily}`
  const draw = (character: string) => {
    canvas.clearRect(0, 0, 48, 48)
    canvas.fillText(character, 4, 36)
    return canvas.getImageData(0, 0, 48, 48).data.join()
  }
  const box = draw('\u{10fffd}')
  const fields = [...document.querySelectorAll<HTMLInputElement>('input, textarea')]
  // biome-ignore lint/performance/useDomNodeTextContent: only rendered text counts
  const text = document.body.innerText + fields.map((field) => field.value + field.placeholder).join('')
  return [...new Set(text.replace(/[\s\p{Default_Ignorable_Code_Point}]/gu, ''))].filter(
    (character) => draw(character) === box,
  )
}

/** Captures the smallest rectangle around `parts`, or the whole window. */
export async function capture(page: Page, ...parts: Locator[]): Promise<Screen> {
  for (const part of parts) await expect(part).toBeVisible()
  if (!makesPictures) return Buffer.alloc(0)
  await page.mouse.move(0, 0)
  // The toasts of earlier steps would have gone at a person's pace.
  await page
    .getByRole('list', { name: 'Notices', includeHidden: true })
    .evaluateAll((lists) => lists.map((list) => list.style.setProperty('opacity', '0')))
  await page.waitForFunction(() =>
    [...document.images].every((image) => image.complete || image.loading === 'lazy'),
  )
  // Drawers slide, photos decode, and the buttons of an alarm are disabled for a moment after it has moved.
  await page.waitForTimeout(1300)
  expect(await page.evaluate(charactersWithoutFont), 'characters without a font').toEqual([])
  const view = await page.evaluate(() => ({ x: scrollX, y: scrollY, width: innerWidth, height: innerHeight }))
  const found = await Promise.all(parts.map((part) => part.boundingBox()))
  const boxes = parts.length === 0 ? [{ ...view, x: 0, y: 0 }] : found.filter((box) => box !== null)
  // A dialog has its own padding, and its rounded corners would show the page behind it.
  const margin = (await parts[0]?.getAttribute('role')) === 'dialog' ? -5 : 12
  const left = Math.max(0, Math.floor(Math.min(...boxes.map(({ x }) => x))) - margin)
  const top = Math.max(0, Math.floor(Math.min(...boxes.map(({ y }) => y))) - margin)
  const right = Math.min(view.width, Math.ceil(Math.max(...boxes.map(({ x, width }) => x + width))) + margin)
  const bottom = Math.min(
    view.height,
    Math.ceil(Math.max(...boxes.map(({ y, height }) => y + height))) + margin,
  )
  const clip = { x: view.x + left, y: view.y + top, width: right - left, height: bottom - top, scale }
  const { data } = await (await devToolsOf(page)).send('Page.captureScreenshot', { clip })
  return Buffer.from(data, 'base64')
}

/** Draws phone screens side by side, on a transparent background. Runs in the browser. */
async function sideBySide({ screens, gap }: { screens: string[]; gap: number }): Promise<string> {
  const images = await Promise.all(
    screens.map((screen) =>
      createImageBitmap(new Blob([Uint8Array.from(atob(screen), (byte) => byte.charCodeAt(0))])),
    ),
  )
  const [{ width, height }] = images as [ImageBitmap]
  const frame = gap / 4
  const pitch = width + 2 * frame + gap
  const element = document.createElement('canvas')
  Object.assign(element, { width: images.length * pitch - gap, height: height + 2 * frame })
  const canvas = element.getContext('2d')
  if (canvas === null) throw new Error('The browser has no canvas.')
  canvas.fillStyle = '#56616b'
  for (const [index, image] of images.entries()) {
    canvas.save()
    canvas.translate(index * pitch, 0)
    canvas.beginPath()
    canvas.roundRect(0, 0, width + 2 * frame, height + 2 * frame, 3 * frame)
    canvas.fill()
    canvas.beginPath()
    canvas.roundRect(frame, frame, width, height, 2 * frame)
    canvas.clip()
    canvas.drawImage(image, frame, frame)
    canvas.restore()
  }
  return element.toDataURL().replace(/^.*,/, '')
}

/** Writes docs/images/NAME.png with a reduced palette. Several screens must come from phones. */
export async function savePicture(page: Page, name: string, screens: Screen[]): Promise<void> {
  if (!makesPictures) return
  const encoded = { screens: screens.map((screen) => screen.toString('base64')), gap: phoneGap * scale }
  const input =
    screens.length > 1 ? Buffer.from(await page.evaluate(sideBySide, encoded), 'base64') : screens[0]
  const reduced = execFileSync('pngquant', ['--quality=0-95', '--nofs', '--speed=1', '--strip', '-'], {
    input,
  })
  writeFileSync(join(folder, `${name}.png`), reduced)
}
