import type { Browser, BrowserContext, Page } from '@playwright/test'

export interface Visit {
  url: string
  /** A session token. */
  token: string
  /** Factor by which the CPU is slowed down. */
  slowdown: number
  /** The names of other channels with messages. */
  others: readonly string[]
}

export interface Load {
  loadBytes: number
  requests: number
  largestPaintMs: number
}

export interface Figures extends Load {
  secondPaintMs: number
  switchMs: number
  inputMs: number
  frameP50Ms: number
  frameP95Ms: number
}

const scroll = { frames: 300, pixels: 120 }

async function signedIn(browser: Browser, { url, token }: Visit): Promise<BrowserContext> {
  const context = await browser.newContext({ locale: 'en-GB', viewport: { width: 1280, height: 720 } })
  await context.addCookies([
    { name: '__Host-holdfast', value: token, url: new URL(url).origin, secure: true },
  ])
  return context
}

async function open(page: Page, { url, slowdown }: Visit): Promise<Load> {
  const devTools = await page.context().newCDPSession(page)
  const sizes: number[] = []
  devTools.on('Network.loadingFinished', ({ encodedDataLength }) => sizes.push(encodedDataLength))
  await devTools.send('Network.enable')
  await devTools.send('Emulation.setCPUThrottlingRate', { rate: slowdown })
  // Playwright's locators would load their own script into the page during the measurement.
  await page.addInitScript(`window.messagesPainted = new Promise((resolve) => new MutationObserver((_, observer) => {
    if (!document.querySelector('article')) return
    observer.disconnect()
    requestAnimationFrame(() => setTimeout(() => resolve(performance.now())))
  }).observe(document, { childList: true, subtree: true }))`)
  await page.goto(url, { waitUntil: 'networkidle' })
  const messagesMs = await page.evaluate<number>('window.messagesPainted')
  await page.waitForTimeout(1000)
  return {
    loadBytes: sizes.reduce((sum, size) => sum + size, 0),
    requests: sizes.length,
    // The largest element may be part of the frame, which appears before the messages.
    largestPaintMs: Math.max(await largestPaint(page), messagesMs),
  }
}

export async function measureLoad(browser: Browser, visit: Visit): Promise<Load> {
  await using context = await signedIn(browser, visit)
  return await open(await context.newPage(), visit)
}

/** Opens a channel with an empty cache and again in a new tab, writes a message, scrolls back and switches channels. */
export async function measureVisit(browser: Browser, visit: Visit): Promise<Figures> {
  await using context = await signedIn(browser, visit)
  const first = await context.newPage()
  const load = await open(first, visit)
  await first.evaluate('navigator.serviceWorker.ready.then(() => {})')
  await first.close()
  const page = await context.newPage()
  const secondPaintMs = (await open(page, visit)).largestPaintMs
  const inputMs = await slowestInput(page)
  const frames = await frameIntervals(page)
  const switches: number[] = []
  for (const name of visit.others) switches.push(await switchChannel(page, name))
  const [frameP50Ms, frameP95Ms] = [quantile(frames, 0.5), quantile(frames, 0.95)]
  return { ...load, secondPaintMs, inputMs, frameP50Ms, frameP95Ms, switchMs: quantile(switches, 0.5) }
}

export const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? Number.NaN

/** From the click in the sidebar to the paint of the channel's messages, each of which contains its name. */
async function switchChannel(page: Page, name: string): Promise<number> {
  await page.waitForTimeout(1000)
  return page.evaluate<number>(`(async () => {
    const find = (selector) => [...document.querySelectorAll(selector)].find((each) => each.textContent.includes('${name}'))
    const row = find('nav button')
    const start = performance.now()
    row.click()
    do await new Promise(requestAnimationFrame)
    while (!find('article'))
    await new Promise((resolve) => setTimeout(resolve))
    return performance.now() - start
  })()`)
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
