/** The time to open the console's largest tables in a large facility. */
import { randomBytes } from 'node:crypto'
import type { Browser, Page } from '@playwright/test'
import { newId } from '../../apps/node/src/platform/random.ts'
import { newSessionToken } from '../../apps/node/src/trust/tokens.ts'
import { initHoldfast, startHoldfast } from '../lib/holdfast.ts'
import { commandText, withStoppedNode } from '../lib/stopped-node.ts'
import { Workspace } from '../lib/workspace.ts'

const devicesPerPerson = 2
const batchPeople = 250
const dayMs = 86_400_000
const tables = ['people', 'devices', 'presence'] as const

/** Medians, in milliseconds. */
export type TableTimes = Record<(typeof tables)[number], number>

/**
 * Starts a node of its own and times each table from the click in the navigation to the paint of its rows. Each sample has a
 * new browser context, so it includes loading the page's code. The CPU is not slowed down.
 */
export async function measureTables(
  browser: Browser,
  { people = 10_000, rounds = 3 } = {},
): Promise<TableTimes> {
  using workspace = new Workspace()
  const data = initHoldfast(workspace.root)
  const token = populate(data.directory, people)
  await using node = await startHoldfast(data)
  const url = `https://localhost:${node.port}`
  const times: TableTimes = { people: 0, devices: 0, presence: 0 }
  for (const table of tables) {
    const samples: number[] = []
    for (let round = 0; round < rounds; round++) {
      await using context = await browser.newContext({
        ignoreHTTPSErrors: true,
        serviceWorkers: 'block',
        locale: 'en-GB',
        viewport: { width: 1280, height: 720 },
      })
      await context.addCookies([{ name: '__Host-holdfast', value: token, url, secure: true }])
      const page = await context.newPage()
      await page.goto(url)
      await page.getByText('Live', { exact: true }).waitFor()
      samples.push(await openTable(page, `/${table}`))
    }
    times[table] = samples.toSorted((a, b) => a - b)[Math.floor(rounds / 2)]!
  }
  return times
}

const openTable = (page: Page, path: string): Promise<number> =>
  page.evaluate(async (path) => {
    const timeoutMs = 60_000
    const start = performance.now()
    document.querySelector<HTMLElement>(`nav a[href="${path}"]`)?.click()
    while (location.pathname !== path || !document.querySelector('table[aria-busy="false"] td')) {
      if (performance.now() - start > timeoutMs) throw new Error(`${path} shows no rows.`)
      await new Promise(requestAnimationFrame)
    }
    // A task after the animation frame runs after its paint.
    await new Promise((resolve) => setTimeout(resolve))
    return performance.now() - start
  }, path)

/** Adds people with approved devices to a stopped node. @returns a session token of the owner */
function populate(dataDirectory: string, people: number): string {
  return withStoppedNode(dataDirectory, (machine, apply) => {
    const owner = [...machine.directory.people.values()].find(({ role }) => role === 'owner')
    const actor = { id: owner?.id ?? '', name: owner?.name ?? '', remote: '' }
    const enrol = (personId: string, name: string) => {
      const thumbprint = randomBytes(32).toString('base64url')
      const certificate = { pem: '', serial: thumbprint, expiresAt: Date.now() + 365 * dayMs }
      const device = { id: newId('d'), personId, name, platform: 'Android', thumbprint, publicKey: '' }
      return commandText('device.enrol', actor, { ...device, certificate })
    }
    const addPerson = () => {
      const id = newId('p')
      // Random names, so that the lists are not already sorted.
      const name = `crew-${randomBytes(6).toString('hex')}`
      const person = { id, name, displayName: name, role: 'member', kind: 'person', passwordHash: null }
      return [
        commandText('person.add', actor, { ...person, mustChange: false }),
        ...Array.from({ length: devicesPerPerson }, (_, n) => enrol(id, `${name} phone ${n + 1}`)),
      ]
    }
    for (let from = 0; from < people; from += batchPeople) {
      apply(Array.from({ length: Math.min(batchPeople, people - from) }, addPerson).flat())
      // Each enrolment scans the devices in memory. The node loads them from the database when it starts.
      machine.directory.devices.clear()
    }
    const { token, hash } = newSessionToken()
    const session = {
      id: newId('s'),
      personId: actor.id,
      tokenHash: hash,
      deviceId: null,
      userAgent: 'bench',
    }
    apply([
      commandText('session.create', actor, {
        ...session,
        remote: '127.0.0.1',
        expiresAt: Date.now() + dayMs,
      }),
    ])
    return token
  })
}
