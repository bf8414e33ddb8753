/** Watches browser contexts for faults that fail any test. */
import type { BrowserContext } from '@playwright/test'
import { clusterAddress } from './node.ts'

/** An init script. */
export function reportViolations(): void {
  document.addEventListener('securitypolicyviolation', (event) => {
    console.error(
      `Content Security Policy violated: ${event.violatedDirective} ${event.blockedURI} ${event.sample}`,
    )
  })
}

export class Guard {
  /** Requests to other hosts, violations of the content security policy and uncaught errors. */
  readonly faults: string[] = []
  readonly #domains = ['localhost', clusterAddress]

  /** Lets the test's pages use a domain and its subdomains. playwright.config.ts must map them to the loopback address. */
  allowDomain(domain: string): void {
    this.#domains.push(domain)
  }

  /** The context needs the init script `reportViolations`. */
  watch(context: BrowserContext): void {
    const check = (request: { url(): string }) => {
      const { protocol, hostname, href } = new URL(request.url())
      if (protocol === 'data:' || protocol === 'blob:') return
      if (!this.#domains.some((domain) => `.${hostname}`.endsWith(`.${domain}`)))
        this.faults.push(`request to ${href}`)
    }
    context.on('request', check)
    context.on('page', (page) => page.on('websocket', check))
    context.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) this.faults.push(message.text())
    })
    context.on('weberror', (event) => {
      const { stack, message } = event.error()
      this.faults.push(`uncaught: ${stack || message}`)
    })
  }
}
