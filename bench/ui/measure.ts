import type { Browser, Page } from '@playwright/test'

export interface Visit {
  url: string
  /** A session token. */
  token: string
  /** Factor by which the CPU is slowed down. */
  slowdown: number
}

export interface Figures {
  loadBytes: number
  requests: number
  largestPaintMs: number
  inputMs: number
  frameP50Ms: number
  frameP95Ms: number
}

const scroll = { frames: 300, pixels: 120 }

/** Opens a channel with an empty cache, writes a message and scrolls back. */
export async function measureVisit(browser: Browser, { url, token, slowdown }: Visit): Promise<Figures> {
  await using context = await browser.newContext({
    ignoreHTTPSErrors: true,
    serviceWorkers: 'block',
    viewport: { width: 1280, height: 720 },
  })
  await context.addCookies([
    { name: '__Host-holdfast', value: token, url: new URL(url).origin, secure: true },
  ])
  const page = await context.newPage()
  const devTools = await context.newCDPSession(page)
  const sizes: number[] = []
  devTools.on('Network.loadingFinished', ({ encodedDataLength }) => sizes.push(encodedDataLength))
  await devTools.send('Network.enable')
  await devTools.send('Emulation.setCPUThrottlingRate', { rate: slowdown })
  await page.goto(url)
  await page.locator('article').last().waitFor()
  await page.waitForLoadState('networkidle')
  const load = { loadBytes: sizes.reduce((sum, size) => sum + size, 0), requests: sizes.length }
  const largestPaintMs = await largestPaint(page)
  const inputMs = await slowestInput(page)
  const frames = (await frameIntervals(page)).toSorted((a, b) => a - b)
  const at = (share: number): number => frames[Math.floor(frames.length * share)] ?? 0
  return { ...load, largestPaintMs, inputMs, frameP50Ms: at(0.5), frameP95Ms: at(0.95) }
}

function largestPaint(page: Page): Promise<number> {
  return page.evaluate<number>(`new Promise((resolve) =>
    new PerformanceObserver((list) => resolve(list.getEntries().at(-1).startTime))
      .observe({ type: 'largest-contentful-paint', buffered: true }))`)
}

/** Event Timing reports nothing below 16 ms. */
async function slowestInput(page: Page): Promise<number> {
  await page.evaluate(`window.slowestMs = 16
    new PerformanceObserver((list) => {
      for (const { interactionId, duration } of list.getEntries())
        if (interactionId) window.slowestMs = Math.max(window.slowestMs, duration)
    }).observe({ type: 'event', durationThreshold: 16 })`)
  const text = `The gate is open, check ${Date.now()}`
  await page.locator('textarea').click()
  await page.keyboard.type(text, { delay: 100 })
  await page.keyboard.press('Enter')
  await page.locator('article', { hasText: text }).waitFor()
  await page.waitForTimeout(500)
  return page.evaluate<number>('window.slowestMs')
}

function frameIntervals(page: Page): Promise<number[]> {
  return page.evaluate<number[]>(`(async () => {
    let list = document.querySelector('article')
    while (!/auto|scroll/.test(getComputedStyle(list).overflowY)) list = list.parentElement
    const frame = () => new Promise(requestAnimationFrame)
    const intervals = []
    for (let before = await frame(); intervals.length < ${scroll.frames}; ) {
      list.scrollBy(0, -${scroll.pixels})
      const now = await frame()
      intervals.push(now - before)
      before = now
    }
    return intervals
  })()`)
}
