/** The measured clients. Each is new for its round, and passes on every text that it receives or renders. */
import type { Browser, WebSocket } from '@playwright/test'
import { AndroidSubscription } from '../../apps/node/test/drill/android-subscription.ts'
import { contextOptions, listPath, signIn } from '../../apps/node/test/drill/screen.ts'
import type { Person } from '../../apps/node/test/harness.ts'
import { LabServer } from '../../apps/node/test/lab/lab-server.ts'
import type { Credential } from '../../apps/node/test/pager-client.ts'
import type { ClientName } from './goals.ts'

export interface ClientOptions {
  cleanup: AsyncDisposableStack
  browser: Browser
  shared: LabServer
  /** The own address of the node that will fail. */
  nodeUrl: string
  person: Person
  credential: Credential
  onText(text: string): void
  onDisconnect(): void
  /** For the report's trace. */
  note(text: string): void
}

/** Runs in the page. */
function reportText(): void {
  new MutationObserver(() => Reflect.get(window, 'onText')(document.body.textContent)).observe(
    document.body,
    {
      subtree: true,
      childList: true,
      characterData: true,
    },
  )
}

async function openPage(
  { cleanup, browser, person, onText, onDisconnect, note }: ClientOptions,
  origin: string,
): Promise<void> {
  const context = cleanup.use(await browser.newContext(contextOptions))
  context.setDefaultTimeout(120_000)
  await signIn(context, origin, person.name)
  const page = await context.newPage()
  let current: WebSocket | undefined
  page.on('websocket', (socket) => {
    note(`connecting to ${socket.url()}`)
    socket.on('framereceived', ({ payload }) => {
      if (!payload.includes('"t":"ready"')) return
      note(`ready at ${socket.url()}`)
      current = socket
    })
    socket.on('close', () => {
      note(`closed ${socket.url()}`)
      if (socket === current) onDisconnect()
    })
  })
  page.on('request', (request) => note(`requesting ${request.url().split('?')[0]}`))
  await page.exposeFunction('onText', onText)
  await page.goto(origin + listPath)
  await page.getByRole('heading', { name: 'Alarms', exact: true }).click()
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, { polling: 500 })
  await page.evaluate(reportText)
}

/** Each resolves when its client can receive an alarm. */
export const openClient: Record<ClientName, (options: ClientOptions) => Promise<void>> = {
  async sdk({ cleanup, shared, nodeUrl, person, onText, onDisconnect }) {
    const client = cleanup.use(new LabServer(nodeUrl, shared.ca)).sdk(person)
    client.on('entry', ({ body }) => onText(body))
    await client.live()
    client.on('state', onDisconnect)
  },
  'browser-own': (options) => openPage(options, options.nodeUrl),
  'browser-shared': (options) => openPage(options, options.shared.url),
  async pager({ cleanup, shared, credential, onText, onDisconnect, note }) {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    cleanup.use(
      new AndroidSubscription(shared, credential, {
        onEvent: ({ event, title, message }) =>
          event === 'open' ? resolve() : onText(`${title} ${message}`),
        onEnd: (reason, delayMs) => {
          note(`${reason}; next attempt in ${delayMs} ms`)
          onDisconnect()
          reject(new Error(`The pager could not connect: ${reason}`))
        },
      }),
    )
    await promise
  },
}
