/**
 * The source of all browser contexts.
 *
 * Most of the cost of a page load is fetching, parsing and compiling the UI, and only the memory of a renderer process caches
 * that work: the HTTP cache refuses responses with certificate errors. Each worker therefore keeps a pool of warm contexts, in
 * which a blank page keeps the renderer alive. A test gets new pages, so only the state of the context needs a reset.
 *
 * Chromium empties the memory cache when a page intercepts requests, emulates a viewport or takes a screenshot.
 */
import {
  type Browser,
  type BrowserContext,
  type BrowserContextOptions,
  chromium,
  type LaunchOptions,
  type Page,
  type ViewportSize,
} from '@playwright/test'
import { countContext } from '../../node/test/queue/counts.ts'
import { skipAnimations } from './animations.ts'
import { devToolsOf } from './dev-tools.ts'
import { type Guard, reportViolations } from './guard.ts'

async function prepare(context: BrowserContext): Promise<BrowserContext> {
  await context.addInitScript(skipAnimations)
  await context.addInitScript(reportViolations)
  return context
}

const newContext = async (browser: Browser, options?: BrowserContextOptions) =>
  await prepare(await browser.newContext(options))

/** Methods whose effect a reset does not undo. */
const lasting = /^(addInitScript|route|expose|set|close$)/

function forbidLastingChanges(context: BrowserContext): void {
  const forbid = (target: object, pattern: RegExp) => {
    for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(target)).filter((each) =>
      pattern.test(each),
    ))
      Reflect.set(target, name, () => {
        throw new Error(`${name} would affect later tests. Call it on a page, or tag the test @cold.`)
      })
  }
  forbid(context, lasting)
  forbid(context.clock, /^(?!constructor)/)
}

export class WarmContext {
  readonly context: BrowserContext
  readonly #blank: Page
  readonly #origins = new Set<string>()

  static async create(browser: Browser): Promise<WarmContext> {
    const context = await newContext(browser)
    forbidLastingChanges(context)
    return new WarmContext(context, await context.newPage())
  }

  private constructor(context: BrowserContext, blank: Page) {
    this.context = context
    this.#blank = blank
    this.#recordOrigins()
  }

  async reset(): Promise<void> {
    const { context } = this
    await Promise.all(context.pages().map((page) => page === this.#blank || page.close()))
    await context.removeAllListeners(undefined, { behavior: 'ignoreErrors' })
    this.#recordOrigins()
    const devTools = await devToolsOf(this.#blank)
    for (const origin of this.#origins)
      await devTools.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' })
    this.#origins.clear()
    await context.clearCookies()
    await context.clearPermissions()
  }

  #recordOrigins(): void {
    this.context.on('request', (request) => {
      if (request.isNavigationRequest()) this.#origins.add(new URL(request.url()).origin)
    })
  }
}

interface Sources {
  browser: Browser
  launchOptions: LaunchOptions
  /** The warm contexts of the worker; null for a test that must not use them. */
  pool: WarmContext[] | null
  guard: Guard
}

export interface OwnBrowserOptions extends BrowserContextOptions {
  /** A folder that keeps the browser's data. The default is a temporary one. */
  profile?: string
  /** A home folder with an NSS database. The browser then checks certificates against it. */
  trustedHome?: string
}

/** The contexts of 1 test. All are guarded, and are reset or closed when the test ends. */
export class Contexts implements AsyncDisposable {
  readonly #sources: Sources
  readonly #opened: BrowserContext[] = []
  readonly #cleanup = new AsyncDisposableStack()
  #borrowed = 0

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /** A context without cookies or storage. It is warm, unless the test is tagged @cold. */
  async open(): Promise<BrowserContext> {
    const { browser, pool } = this.#sources
    if (pool === null) return await this.openCold()
    const index = this.#borrowed++
    const warm = pool[index] ?? (await WarmContext.create(browser))
    pool[index] = warm
    this.#cleanup.defer(() => warm.reset())
    return this.#watch(warm.context)
  }

  /** The first page of another `open()`. */
  async openPage(): Promise<Page> {
    return await (await this.open()).newPage()
  }

  /** A new context with empty caches. */
  async openCold(options?: BrowserContextOptions): Promise<BrowserContext> {
    countContext()
    return this.#watch(this.#cleanup.use(await newContext(this.#sources.browser, options)))
  }

  /** The context of a new browser process. */
  async launch({ profile = '', trustedHome, ...options }: OwnBrowserOptions): Promise<BrowserContext> {
    const { launchOptions } = this.#sources
    countContext()
    const context = await chromium.launchPersistentContext(profile, {
      ...launchOptions,
      ...options,
      ...(trustedHome !== undefined && {
        args: [...(launchOptions.args ?? []), '--no-proxy-server'].filter(
          (arg) => arg !== '--ignore-certificate-errors',
        ),
        env: { ...process.env, HOME: trustedHome },
        ignoreHTTPSErrors: false,
      }),
    })
    return this.#watch(await prepare(this.#cleanup.use(context)))
  }

  /** The open pages that have loaded anything. */
  pages(): Page[] {
    return this.#opened.flatMap((context) => context.pages()).filter((page) => page.url() !== 'about:blank')
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync()
  }

  #watch(context: BrowserContext): BrowserContext {
    this.#opened.push(context)
    this.#sources.guard.watch(context)
    return context
  }
}

/** Resizes the page's window. Unlike `setViewportSize`, it keeps the memory cache. */
export async function resize(page: Page, size: ViewportSize): Promise<void> {
  const devTools = await devToolsOf(page)
  const { windowId } = await devTools.send('Browser.getWindowForTarget')
  await devTools.send('Browser.setWindowBounds', { windowId, bounds: size })
  await page.waitForFunction(({ width, height }) => innerWidth === width && innerHeight === height, size)
}
