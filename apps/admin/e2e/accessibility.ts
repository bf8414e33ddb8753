/** Checks pages with axe, in both themes. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { Page } from '@playwright/test'
import type * as Axe from 'axe-core'
import { devToolsOf } from './dev-tools.ts'
import { expect } from './expect.ts'

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

type Test = (node: Element, ...rest: unknown[]) => boolean | undefined
/** In the page. */
declare const axe: typeof Axe & {
  /** Added by `skipRepeatedContrasts`. */
  newlyPassed: number[]
  _audit: { rules: (Axe.Rule & { matches: Test })[]; checks: Record<string, { evaluate: Test }> }
}

/** The text styles whose contrast has passed in this worker. */
const passedStyles = new Set<number>()

/**
 * Runs in the page. Measuring contrast takes most of axe's time, so each text style is measured until it has passed once. A style
 * is a hash of the tags, classes, positioning, fonts and colours of an element and all its ancestors.
 */
function skipRepeatedContrasts(knownJson: string): void {
  const properties = [
    ...['color', '-webkit-text-fill-color', '-webkit-text-stroke', 'text-shadow', 'font-size', 'font-weight'],
    ...['background-color', 'background-image', 'opacity', 'mix-blend-mode', 'position'],
  ]
  const passed = new Set<number>(JSON.parse(knownJson))
  axe.newlyPassed = []
  // 2 multiplicative hashes, joined to 52 bits.
  const hash = (text: string): number => {
    let [high, low] = [1, 1]
    for (let i = 0; i < text.length; i++) {
      high = Math.imul(high ^ text.charCodeAt(i), 2654435761)
      low = Math.imul(low ^ text.charCodeAt(i), 1597334677)
    }
    return (high >>> 12) * 2 ** 32 + (low >>> 0)
  }
  const styleId = (element: Element | null): number => {
    if (element === null) return -1
    // axe builds its virtual nodes anew for each run.
    const virtual: { styleId?: number } = axe.utils.getNodeFromTree(element) ?? {}
    if (virtual.styleId !== undefined) return virtual.styleId
    const style = getComputedStyle(element)
    const key = [
      ...[styleId(element.parentElement), element.tagName, element.getAttribute('class')],
      ...properties.map((name) => style.getPropertyValue(name)),
    ].join('|')
    virtual.styleId = hash(key)
    return virtual.styleId
  }
  const rule = axe._audit.rules.find(({ id }) => id === 'color-contrast')
  const check = axe._audit.checks['color-contrast']
  if (rule === undefined || check === undefined) throw new Error('axe has no rule color-contrast.')
  const [{ matches }, { evaluate }] = [rule, check]
  rule.matches = (node, ...rest) => !passed.has(styleId(node)) && matches.call(rule, node, ...rest)
  check.evaluate = function (node, ...rest) {
    const id = styleId(node)
    if (passed.has(id)) return true
    const result = evaluate.call(this, node, ...rest)
    if (result !== true) return result
    passed.add(id)
    axe.newlyPassed.push(id)
    return true
  }
}

/** Runs in the page. */
async function findViolations(options: Axe.RunOptions): Promise<string[]> {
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
  const { violations } = await axe.run({
    ...options,
    rules,
    selectors: false,
    preload: false,
    resultTypes: ['violations'],
  })
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(
      ({ id, nodes }) => `${id}: ${nodes.map((node) => `${node.html} — ${node.failureSummary}`).join('\n')}`,
    )
}

async function loadAxe(page: Page): Promise<void> {
  if (await page.evaluate(() => typeof axe !== 'undefined')) return
  // `page.evaluate` uses `eval`, whose compiled code V8 does not share among documents.
  const devTools = await devToolsOf(page)
  await devTools.send('Runtime.evaluate', { expression: `${axeSource};undefined` })
  await page.evaluate(skipRepeatedContrasts, JSON.stringify([...passedStyles]))
}

/** Fails when axe finds anything serious or critical (WCAG 2.2, levels A and AA) on the page, whose themes differ in colours only. */
export async function expectAccessible(page: Page): Promise<void> {
  await inBothThemes(page, async (theme) => {
    await loadAxe(page)
    const options = theme === 'dark' ? { runOnly: ['color-contrast'] } : {}
    expect(await page.evaluate(findViolations, options)).toEqual([])
  })
  for (const id of await page.evaluate(() => axe.newlyPassed.splice(0))) passedStyles.add(id)
}

/** Runs `check` in the light and in the dark theme; first in the one that is shown, since a change styles the whole page again. */
export async function inBothThemes(
  page: Page,
  check: (theme: 'light' | 'dark') => Promise<void>,
): Promise<void> {
  const isDark = await page.evaluate(() => matchMedia('(prefers-color-scheme: dark)').matches)
  for (const colorScheme of isDark ? (['dark', 'light'] as const) : (['light', 'dark'] as const)) {
    await page.emulateMedia({ colorScheme })
    const root = colorScheme === 'dark' ? 'html.pf-v6-theme-dark' : 'html:not(.pf-v6-theme-dark)'
    await expect(page.locator(root)).toHaveCount(1)
    await check(colorScheme)
  }
}
