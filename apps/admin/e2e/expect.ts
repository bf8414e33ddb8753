/** Playwright's `expect` with a cheaper `toBeVisible`. */
import { expect as base, type Locator } from '@playwright/test'

export const expect = base.extend({
  /** The built-in matcher computes the page's whole accessibility tree after each unsuccessful attempt. `waitFor` does not. */
  async toBeVisible(locator: Locator, options: { timeout?: number; visible?: boolean } = {}) {
    const { timeout = this.timeout, visible = true } = options
    try {
      await locator.waitFor({ state: visible === Boolean(this.isNot) ? 'hidden' : 'visible', timeout })
      return { pass: !this.isNot, message: () => '' }
    } catch (error) {
      return { pass: Boolean(this.isNot), message: () => String(error) }
    }
  },
})
