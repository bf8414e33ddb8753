/** A member of the traffic's channel, with the chat page open in Chromium and a pager. Both use only the Service's address. */
import type { Page } from '@playwright/test'
import { expect, onTestFinished } from 'vitest'
import { AndroidSubscription } from '../../../apps/node/test/drill/android-subscription.ts'
import { contextOptions, launchBrowser, signIn } from '../../../apps/node/test/drill/screen.ts'
import { testPassword } from '../../../apps/node/test/harness.ts'
import { type Credential, type NtfyEvent, Phone, visibleAfter } from '../../../apps/node/test/pager-client.ts'
import { type Installation, serviceUrl } from './installation.ts'
import { isAlarm, isConfirmed, markersIn, type Sent, type Traffic } from './traffic.ts'
import { until, waitMs } from './until.ts'

const name = 'dispatcher'
const lookMs = 1000

export class Recipient {
  /** The page keeps only its latest rows, so the markers are collected while they are rendered. */
  readonly #onPage = new Set<string>()
  readonly #pagerEvents: NtfyEvent[] = []

  /** Returns when both are connected. They disconnect when the test ends. */
  static async connect(installation: Installation, { channelId }: Traffic): Promise<Recipient> {
    const owner = await installation.api()
    await owner.people.add.mutate({ name, role: 'member', password: testPassword })
    await owner.channels.addMembers.mutate({ id: channelId, members: [name] })
    const credential = await (await installation.api(name)).pagers.add.mutate({ name: 'Phone' })
    await owner.devices.approve.mutate({ id: credential.id })
    const recipient = new Recipient()
    await recipient.#openPage(channelId)
    await recipient.#connectPager(installation.ca, credential)
    return recipient
  }

  /** Waits until the page has shown all confirmed messages and alarms, and the pager all confirmed alarms. */
  async expectShown(sent: Sent[]): Promise<void> {
    const confirmed = sent.filter(isConfirmed)
    const alarms = confirmed.filter(isAlarm)
    const absent = (wanted: Sent[], shown: Set<string>) =>
      wanted.map(({ marker }) => marker).filter((marker) => !shown.has(marker))
    const missing = () => ({
      page: absent(confirmed, this.#onPage),
      pager: absent(
        alarms,
        new Set(this.#pagerEvents.flatMap(({ title, message }) => markersIn(`${title} ${message}`))),
      ),
    })
    await expect.poll(missing, { timeout: waitMs, interval: lookMs }).toEqual({ page: [], pager: [] })
    console.log(
      `The page showed all ${confirmed.length} confirmed texts, and the pager all ${alarms.length} alarms.`,
    )
  }

  async #openPage(channelId: string): Promise<void> {
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const context = await browser.newContext(contextOptions)
    context.setDefaultTimeout(waitMs)
    await signIn(context, serviceUrl, name)
    const page = await context.newPage()
    await page.goto(`${serviceUrl}/messages?id=${channelId}`)
    await page.getByRole('textbox', { name: 'Message traffic' }).waitFor()
    everyLook(() => this.#readPage(page))
  }

  async #readPage(page: Page): Promise<void> {
    const texts = await page.locator('article').allTextContents()
    for (const marker of markersIn(texts.join('\n'))) this.#onPage.add(marker)
  }

  /** The person acknowledges each alarm on the pager, because it holds back new alarms while its tray is full. */
  async #connectPager(ca: string, credential: Credential): Promise<void> {
    const server = { url: serviceUrl, ca }
    const subscription = new AndroidSubscription(server, credential, {
      onEvent: (event) => this.#pagerEvents.push(event),
      onEnd: (reason, delayMs) => console.log(`The pager reconnects in ${delayMs / 1000} s after: ${reason}`),
    })
    onTestFinished(() => subscription[Symbol.dispose]())
    await until('the pager to connect', () => this.#pagerEvents.some(({ event }) => event === 'open'))
    const phone = new Phone(server, credential)
    const pressed = new Set<NtfyEvent>()
    const press = async (notification: NtfyEvent) => {
      pressed.add(notification)
      const reply = await phone.press(notification).catch(() => undefined)
      if (reply === undefined || reply.status >= 500) pressed.delete(notification)
    }
    everyLook(() =>
      Promise.all(
        visibleAfter(this.#pagerEvents)
          .filter((each) => each.actions?.length && !pressed.has(each))
          .map(press),
      ),
    )
  }
}

/** A failed look, such as during a reload of the page, is repeated by the next one. */
function everyLook(look: () => Promise<unknown>): void {
  const timer = setInterval(() => look().catch(() => {}), lookMs)
  onTestFinished(() => clearInterval(timer))
}
