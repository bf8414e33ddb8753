// biome-ignore-all lint/performance/useDomNodeTextContent: only rendered text counts as shown.
/** A person at the alarm list in Chromium. */
import { type Browser, type BrowserContext, chromium, type Page, type WebSocket } from '@playwright/test'
import { CutLine } from '../cut-line.ts'
import type { Shown } from '../guarantees/ledger.ts'
import { testPassword } from '../harness.ts'
import { countContext } from '../queue/counts.ts'
import type { RunContext } from './run-context.ts'
import { buttonLabels, markersIn, type Script } from './script.ts'
import type { Endpoint } from './setups.ts'

const answerButton = { name: new RegExp(`^(${Object.values(buttonLabels).join('|')})$`) }
const banner = '[role=alert], [role=alertdialog]'
/** The elements that hold an alarm's text together with its buttons. */
const container = `li, ${banner}`
/** The banner's answer buttons do not cover its previews of other alarms. */
const previews = /(Also waiting|Newest):.*/s
export const listPath = '/messages?view=alarms'
export const contextOptions = { locale: 'en-GB', ignoreHTTPSErrors: true, reducedMotion: 'reduce' } as const
const pressesPerLook = 5

interface ScreenOptions {
  run: RunContext
  endpoint: Endpoint
  person: string
  script: Script
}

export function launchBrowser(): Promise<Browser> {
  // These stand for an installed CA, which the service worker needs, and for the permission to play sound.
  const args = ['--ignore-certificate-errors', '--autoplay-policy=no-user-gesture-required']
  return chromium.launch({
    executablePath: '/usr/bin/chromium-headless-shell',
    args: ['--disable-gpu', '--disable-background-networking', ...args],
  })
}

/** Runs in the page. Reports the banner's text for each sound, once the banner has had time to render. */
function reportSounds(selector: string): void {
  const { start } = OscillatorNode.prototype
  let timer: number | undefined
  OscillatorNode.prototype.start = function (when) {
    start.call(this, when)
    clearTimeout(timer)
    timer = window.setTimeout(() => {
      const texts = [...document.querySelectorAll<HTMLElement>(selector)].map(({ innerText }) => innerText)
      Reflect.get(window, 'onSound')(texts.join('\n'))
    }, 100)
  }
}

/** Runs in the page. Reports each text that is shown with an answer button, however briefly. */
function reportAlarms({ container, labels }: { container: string; labels: string[] }): void {
  const reported = new Set<string>()
  new MutationObserver(() => {
    for (const button of document.querySelectorAll('button')) {
      if (!labels.includes(button.textContent.trim()) || !button.checkVisibility()) continue
      const text = button.closest<HTMLElement>(container)?.innerText ?? ''
      if (!reported.has(text)) Reflect.get(window, 'onAlarm')(text)
      reported.add(text)
    }
  }).observe(document, { subtree: true, childList: true, characterData: true })
}

/** Runs in the page. Reports each listed alarm that is not yet stored, and thus has no answer button. */
function reportUnstored(): void {
  const reported = new Set<string>()
  setInterval(() => {
    for (const item of document.querySelectorAll('li')) {
      if (!item.textContent.includes('Not yet stored') || reported.has(item.textContent)) continue
      reported.add(item.textContent)
      if (item.checkVisibility()) Reflect.get(window, 'onUnstored')(item.innerText)
    }
  }, 500)
}

export const signIn = (context: BrowserContext, origin: string, name: string) =>
  context.request.post(`${origin}/trpc/auth.login`, {
    headers: { origin },
    data: { name, password: testPassword, cookie: true },
    failOnStatusCode: true,
  })

/** Reads and clicks in 1 task of the page, so that the ledger has the text at the time of the click. */
function press(page: Page, label: string, markers: string[]) {
  const buttons = page.getByRole('button', { name: label, exact: true, disabled: false })
  return buttons.evaluateAll(
    (all: HTMLElement[], wanted) => {
      for (const button of all) {
        const text =
          button.closest<HTMLElement>(wanted.container)?.innerText.replace(wanted.previews, '') ?? ''
        if (!wanted.markers.every((marker) => text.includes(marker))) continue
        if (button.matches(':disabled, [aria-disabled=true]') || !button.isConnected) continue
        button.click()
        return { text, at: Date.now() }
      }
      return null
    },
    { markers, container, previews },
  )
}

/** A notification that is too long for a phone has no button, so its owner acknowledges that alarm in the browser. */
export async function acknowledgeInBrowser(
  browser: Browser,
  { run, endpoint, person }: ScreenOptions,
  notification: Shown,
): Promise<void> {
  countContext()
  await using context = await browser.newContext({ ...contextOptions, serviceWorkers: 'block' })
  await signIn(context, endpoint.node.url, person)
  const page = await context.newPage()
  await page.goto(endpoint.node.url + listPath)
  await run.waitFor(async () => {
    const pressed = await press(page, buttonLabels.acknowledge, markersIn(notification.text))
    if (pressed === null) return false
    const display = {
      id: run.newId(),
      device: `browser of ${person}`,
      text: pressed.text,
      rings: false,
      hasButton: true,
    }
    run.ledger.record('shown', { ...notification, ...display }, pressed.at)
    run.ledger.record('pressed', { shown: display.id, told: 'unknown' }, pressed.at)
    // The page needs time to send the answer.
    await run.sleep(3000)
    return true
  }, 15_000)
}

export class Screen {
  readonly name = 'screen'
  isConnected = false
  readonly #o: ScreenOptions
  readonly #page: Page
  readonly #wifi: CutLine | undefined
  /** The person answers each text only once, so an answer that the browser loses leaves its alarm open. */
  readonly #answered = new Set<string>()
  readonly #listed = new Set<string>()
  /** The WebSocket that signed in last. A page that fails over may close older ones afterwards. */
  #socket: WebSocket | undefined
  #isAway = false
  #looking: Promise<void> = Promise.resolve()

  private constructor(options: ScreenOptions, page: Page, wifi: CutLine | undefined) {
    this.#o = options
    this.#page = page
    this.#wifi = wifi
  }

  /** @param nodeUrl a node to open directly. Without it, the page reaches its endpoint through a proxy that `goOffline` cuts. */
  static async open(browser: Browser, options: ScreenOptions, nodeUrl?: string): Promise<Screen> {
    const { run, endpoint, person } = options
    const port = () => Number(new URL(endpoint.node.url).port)
    const wifi = nodeUrl === undefined ? run.cleanup.use(await CutLine.open(port)) : undefined
    const origin = nodeUrl ?? `https://127.0.0.1:${wifi?.port}`
    countContext()
    const context = run.cleanup.use(await browser.newContext(contextOptions))
    context.setDefaultTimeout(120_000)
    await signIn(context, origin, person)
    const screen = new Screen(options, await context.newPage(), wifi)
    await screen.#start(origin)
    return screen
  }

  /** Lets alarms gather, loses the connection, answers them, and reloads the page before the connection returns. */
  async goOffline(durationMs: number): Promise<void> {
    const { run } = this.#o
    this.#isAway = true
    await this.#looking
    await run.sleep(5000)
    this.#wifi?.cut()
    await this.#look()
    await run.sleep(durationMs / 2)
    await this.#page.reload()
    this.#isAway = false
    await run.sleep(durationMs / 2)
    this.#wifi?.repair()
  }

  /** Opens the page at this node's own address, unless it is connected to that address already. */
  async moveTo(nodeUrl: string): Promise<void> {
    const { run, person } = this.#o
    if (this.isConnected && new URL(this.#socket?.url() ?? '').host === new URL(nodeUrl).host) return
    this.#isAway = true
    await this.#looking
    await signIn(this.#page.context(), nodeUrl, person)
    // Unsent answers would stay behind at the previous origin.
    await run.sleep(2000)
    this.#socket = undefined
    this.#setConnected(false)
    await this.#load(nodeUrl)
    this.#isAway = false
    if (!(await run.waitFor(() => this.isConnected, 60_000)))
      throw new Error(`The screen did not connect to ${nodeUrl}.`)
  }

  async #load(origin: string): Promise<void> {
    const page = this.#page
    await page.goto(origin + listPath)
    await page.getByRole('heading', { name: 'Alarms', exact: true }).click()
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, { polling: 500 })
  }

  async #start(origin: string): Promise<void> {
    const { run, person } = this.#o
    const page = this.#page
    page.on('pageerror', (error) => run.errors.push(`Uncaught error on the screen: ${error.message}`))
    page.on('websocket', (socket) => {
      socket.on('framereceived', ({ payload }) => {
        if (payload.includes('"t":"ready"')) {
          run.note(`screen connected to ${socket.url()}`)
          this.#socket = socket
          this.#setConnected(true)
        }
        if (payload.includes('"t":"error"')) run.note(`screen received ${payload}`)
      })
      socket.on(
        'framesent',
        ({ payload }) => payload.includes('"acknowledge"') && run.note(`screen sent ${payload}`),
      )
      socket.on('close', () => socket === this.#socket && this.#setConnected(false))
    })
    await page.exposeFunction('onSound', (text: string) =>
      this.#record(text.replace(previews, ''), 'reminder'),
    )
    await page.exposeFunction('onAlarm', (text: string) => this.#recordOnce(text.replace(previews, '')))
    await page.exposeFunction('onUnstored', (text: string) => this.#record(text, 'list', false))
    await page.addInitScript(reportUnstored)
    await page.addInitScript(reportSounds, banner)
    await page.addInitScript(reportAlarms, { container, labels: Object.values(buttonLabels) })
    await this.#load(origin)
    run.repeat(person, 1000, () => {
      if (!this.#isAway) this.#looking = this.#look()
      return this.#looking
    })
  }

  #setConnected(isConnected: boolean): void {
    const { run, person, endpoint } = this.#o
    if (isConnected === this.isConnected) return
    this.isConnected = isConnected
    run.ledger.record('device', { device: this.name, person, isConnected, place: endpoint.place })
  }

  /** A sound does not tell whether its alarm is new, so it is recorded as a reminder. */
  #record(text: string, kind: 'reminder' | 'list', hasButton = kind === 'list'): string {
    const { run, person } = this.#o
    const rings = kind === 'reminder'
    return run.ledger.record('shown', {
      id: run.newId(),
      person,
      device: this.name,
      text,
      kind,
      rings,
      hasButton,
    }).id
  }

  #recordOnce(text: string): void {
    const key = markersIn(text).join()
    if (!this.#listed.has(key)) this.#record(text, 'list')
    this.#listed.add(key)
  }

  async #look(): Promise<void> {
    const { person, script } = this.#o
    const buttons = await this.#page.getByRole('button', answerButton).evaluateAll(
      (all: HTMLElement[], selector) =>
        all.map((each) => ({
          label: each.innerText.trim(),
          text: each.closest<HTMLElement>(selector)?.innerText ?? '',
        })),
      container,
    )
    let presses = 0
    for (const { label, text: withPreviews } of buttons) {
      const text = withPreviews.replace(previews, '')
      const key = markersIn(text).join()
      const choice = script.choose(person, text, [label])
      if (choice === undefined || this.#answered.has(key) || ++presses > pressesPerLook) continue
      const pressed = await press(this.#page, choice.label, markersIn(text))
      if (pressed === null) continue
      this.#answered.add(key)
      const shown = this.#record(pressed.text, 'list')
      this.#o.run.ledger.record('pressed', { shown, told: 'unknown', answer: choice.answer }, pressed.at)
    }
  }
}
