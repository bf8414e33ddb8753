import { browserItems } from './items.ts'

const askedKey = 'holdfast-persistence-asked'
/** Firefox asks the user each time. Chromium and Safari decide by how much the site is used, so a later request may succeed. */
const askAgainMs = 7 * 86_400_000

/** Asks the browser not to evict the device key and the outbox when it is short of space, or after weeks without use. */
export function requestPersistence(): void {
  if (Date.now() - Number(browserItems.read(askedKey)) < askAgainMs) return
  browserItems.write(askedKey, String(Date.now()))
  navigator.storage?.persist?.().catch(() => {})
}
