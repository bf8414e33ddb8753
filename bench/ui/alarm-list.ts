/** The time to open the Alarms page with thousands of active faults, and its cost for the node while they change. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type FaultPage, sumOfCounts } from '@holdfast/api/contract/fault-list'
import type { Browser, Page } from '@playwright/test'
import { operationText } from '../../apps/node/src/state/operations/codec.ts'
import { populate } from '../idle-alarms/populate.ts'
import { BenchError } from '../lib/bench-error.ts'
import { adminName, initHoldfast, type RunningHoldfast, startHoldfast } from '../lib/holdfast.ts'
import { readProcessTree } from '../lib/process-tree.ts'
import { withStoppedNode } from '../lib/stopped-node.ts'
import { Workspace } from '../lib/workspace.ts'
import { quantile } from './measure.ts'

const changesPerSecond = 5
const changeSeconds = 10
/** For the chat to load its unacknowledged alarms. */
const settleMs = 5000
const firstRow = '[aria-busy="false"] > ul > li'

export interface AlarmListFigures {
  /** Medians, in milliseconds: from the click in the sidebar, and from the address in a new browser. */
  openMs: number
  loadMs: number
  /** The node's CPU time during the changes, in percent of 1 core: with 1 tab on a chat, and with that tab on the list. */
  chatCpuPercent: number
  listCpuPercent: number
}

/** A quarter of the faults each is escalated, rings the person on duty, is taken, and is silenced. The CPU is not slowed down. */
export async function measureAlarmList(
  browser: Browser,
  { faults = 5000, rounds = 3 } = {},
): Promise<AlarmListFigures> {
  using workspace = new Workspace()
  const data = initHoldfast(workspace.root)
  const quarter = Math.ceil(faults / 4)
  populate(data.directory, { alarms: 5 * quarter, silences: 50, heartbeats: 0 })
  takeNewest(data.directory, 'waiting', quarter)
  await using node = await startHoldfast(data)
  await awaitEscalations(node, quarter)
  const url = `https://localhost:${node.port}`
  const token = await node.admin.login(adminName, data.adminPassword)
  const inNewBrowser = async <T>(path: string, measure: (page: Page) => Promise<T>): Promise<T> => {
    await using context = await browser.newContext({
      ignoreHTTPSErrors: true,
      serviceWorkers: 'block',
      locale: 'en-GB',
      viewport: { width: 1280, height: 720 },
    })
    await context.addCookies([{ name: '__Host-holdfast', value: token, url, secure: true }])
    const page = await context.newPage()
    await page.goto(url + path, { waitUntil: 'commit' })
    return await measure(page)
  }
  const inChat = <T>(measure: (page: Page) => Promise<T>) =>
    inNewBrowser('/messages', async (page) => {
      await page.getByRole('button', { name: /^Alarms \d/ }).waitFor()
      await sleep(settleMs)
      return await measure(page)
    })
  const [opens, loads]: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    opens.push(await inChat(openList))
    loads.push(await inNewBrowser('/messages?view=alarms', (page) => page.evaluate(paintOf, firstRow)))
  }
  const cpu = await inChat(async (page) => {
    const chatCpuPercent = await cpuDuringChanges(node, 'chat')
    await openList(page)
    return { chatCpuPercent, listCpuPercent: await cpuDuringChanges(node, 'list') }
  })
  return { openMs: quantile(opens, 0.5), loadMs: quantile(loads, 0.5), ...cpu }
}

async function openList(page: Page): Promise<number> {
  const clickedAt = await page.getByRole('button', { name: /^Alarms \d/ }).evaluate((button: HTMLElement) => {
    const now = performance.now()
    button.click()
    return now
  })
  return (await page.evaluate(paintOf, firstRow)) - clickedAt
}

/** Runs in the page. @returns the page's time after the paint of the element */
async function paintOf(selector: string): Promise<number> {
  const timeoutAt = performance.now() + 60_000
  while (!document.querySelector(selector)) {
    if (performance.now() > timeoutAt) throw new Error('The Alarms page shows no rows.')
    await new Promise(requestAnimationFrame)
  }
  await new Promise((resolve) => setTimeout(resolve))
  return performance.now()
}

async function cpuDuringChanges({ admin, pid }: RunningHoldfast, name: string): Promise<number> {
  const [startedAt, before] = [performance.now(), readProcessTree(pid).cpuSeconds]
  for (let n = 0; n < changesPerSecond * changeSeconds; n++) {
    const ack = { withinMs: 3_600_000, from: 'any' }
    await admin.mutate('messages.post', { channel: 'duty', text: `Valve ${n} of ${name} is stuck`, ack })
    await sleep(startedAt + (1000 * (n + 1)) / changesPerSecond - performance.now())
  }
  return (100_000 * (readProcessTree(pid).cpuSeconds - before)) / (performance.now() - startedAt)
}

function takeNewest(dataDirectory: string, name: string, count: number): void {
  withStoppedNode(dataDirectory, ({ directory }, apply) => {
    const { no: channelNo, head } = directory.findChannel(name)!
    const common = { channelNo, personNo: directory.personNamed(adminName)!.no, body: '', priority: 0 }
    const take = (n: number) =>
      operationText({ ...common, name: 'acknowledge', clientId: `take-${n}`, target: head - n })
    apply(Array.from({ length: count }, (_, n) => take(n)))
  })
}

/** @throws BenchError unless the list then has the expected faults */
async function awaitEscalations({ admin }: RunningHoldfast, quarter: number): Promise<void> {
  const escalated = async () =>
    (await admin.query<{ total: number }>('alarms.list', { channel: 'escalations', limit: 1 })).total
  for (let second = 0; second < 120 && (await escalated()) < quarter; second++) await sleep(1000)
  const { counts } = await admin.query<FaultPage>('alarms.faults', { limit: 0 })
  if (sumOfCounts(counts) !== 4 * quarter || counts.taken !== quarter || (await escalated()) !== quarter)
    throw new BenchError(`the list has other faults than expected: ${JSON.stringify(counts)}`)
}
