/** What every spec stands on: a node that is set up, and a guard that watches the browser for what must never happen. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { type BrowserContext, test as base, type Page } from '@playwright/test'
import type * as Axe from 'axe-core'
import { forgetEnded, nodeLogs } from '../../node/test/node-logs.ts'
import { skipAnimations } from './animations.ts'
import { expect } from './expect.ts'
import { clusterAddress, startNode, type TestNode } from './node.ts'

export { expect }

interface TestFixtures {
  /** When the test fails, prints how each of its nodes ended, and the end of its log. */
  logs: undefined
  /** Fails the test on a request to another host, a violated content security policy or an uncaught error. */
  guard: undefined
}

interface WorkerFixtures {
  /** Shared by the specs of a worker: those that change the whole node start their own. */
  node: TestNode
}

export const test = base.extend<TestFixtures, WorkerFixtures>({
  node: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the names of the fixtures from the pattern
    async ({}, use) => {
      await using node = await startNode()
      await use(node)
    },
    { scope: 'worker' },
  ],
  // Before the guard, so that it ends after it and knows of its failure too.
  logs: [
    // biome-ignore lint/correctness/noEmptyPattern: as above
    async ({}, use, info) => {
      await use(undefined)
      if (info.status !== info.expectedStatus) console.error(`Nodes of "${info.title}":\n${nodeLogs()}`)
      forgetEnded()
    },
    { auto: true },
  ],
  guard: [
    async ({ browser, context }, use) => {
      const faults = await watch(context)
      await use(undefined)
      // Pages of other people that a test leaves open would go on asking the node, beside all later tests.
      for (const other of browser.contexts()) if (other !== context) await other.close()
      expect(faults, 'requests to other hosts, policy violations and uncaught errors').toEqual([])
    },
    { auto: true },
  ],
})

const violationMark = 'Content Security Policy violated:'

/** Collects what the pages of `context` do wrong, from now on, and turns off their animations. */
export async function watch(context: BrowserContext): Promise<string[]> {
  const faults: string[] = []
  await context.addInitScript(skipAnimations)
  await context.addInitScript((mark) => {
    document.addEventListener('securitypolicyviolation', (event) => {
      console.error(`${mark} ${event.violatedDirective} ${event.blockedURI} ${event.sample}`)
    })
  }, violationMark)
  context.on('request', (request) => {
    const url = new URL(request.url())
    if (url.protocol === 'data:' || url.protocol === 'blob:') return
    if (!['localhost', clusterAddress].includes(url.hostname)) faults.push(`request to ${url.href}`)
  })
  context.on('console', (message) => {
    if (message.text().includes('Content Security Policy')) faults.push(message.text())
  })
  context.on('weberror', (error) => faults.push(`uncaught: ${error.error().stack ?? error.error().message}`))
  return faults
}

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
/** In the page. */
declare const axe: typeof Axe & { _audit: { rules: Axe.Rule[] } }

/** Fails when axe finds anything serious or critical (WCAG 2.2, levels A and AA) on the page, whose themes differ in colours only. */
export async function expectAccessible(page: Page): Promise<void> {
  await inBothThemes(page, async (theme) => {
    // Once for each document: loading it takes as long as a check.
    if (await page.evaluate(() => typeof axe === 'undefined')) await page.evaluate(`${axeSource};undefined`)
    const violations = await page.evaluate(
      async (options) => {
        // Contrast is measured on the final colours, not during a transition or fade-in. Spinners never end.
        const running = () =>
          document
            .getAnimations()
            .filter((each) => each.playState === 'running')
            .filter((each) => Number.isFinite(each.effect?.getComputedTiming().endTime))
        // The end of one can begin another, of a colour that is inherited.
        for (let left = running(); left.length > 0; left = running()) for (const each of left) each.finish()
        // A violation has the impact of its rule, so these rules could not fail the check.
        const rules = Object.fromEntries(
          axe._audit.rules
            .filter(({ impact }) => impact === 'minor' || impact === 'moderate')
            .map(({ id }) => [id, { enabled: false }]),
        )
        // Without `preload` it does not copy every style sheet, which only rules that are off or not grave would read.
        return (
          await axe.run({ ...options, rules, selectors: false, preload: false, resultTypes: ['violations'] })
        ).violations
      },
      theme === 'dark' ? { runOnly: ['color-contrast'] } : {},
    )
    const grave = violations
      .filter((violation) => violation.impact === 'serious' || violation.impact === 'critical')
      .map(
        (violation) =>
          `${violation.id}: ${violation.nodes.map((node) => `${node.html} — ${node.failureSummary}`).join('\n')}`,
      )
    expect(grave).toEqual([])
  })
}

/** Runs `check` in the light and in the dark theme; first in the one that is shown, since a change styles the whole page again. */
export async function inBothThemes(
  page: Page,
  check: (theme: 'light' | 'dark') => Promise<void>,
): Promise<void> {
  const isDark = await page.evaluate(() => matchMedia('(prefers-color-scheme: dark)').matches)
  for (const colorScheme of isDark ? (['dark', 'light'] as const) : (['light', 'dark'] as const)) {
    await page.emulateMedia({ colorScheme })
    await expect(page.locator('html')).toHaveClass(
      colorScheme === 'dark' ? /pf-v6-theme-dark/ : /^(?!.*theme-dark)/,
    )
    await check(colorScheme)
  }
}
