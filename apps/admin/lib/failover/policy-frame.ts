/**
 * A page's content security policy is fixed when it loads, and a reload could cost its permission to play sound. To reach a node that
 * joins later, the page loads an empty frame of its own origin, which has the current policy, and connects from there.
 */
import { frames, type Realm } from './realms.ts'

const framePath = '/failover-frame'
const loadTimeoutMs = 10_000

/** Makes these nodes reachable. Earlier frames stay, because their connections would end with them. */
export async function allowNodes(urls: readonly string[]): Promise<void> {
  const missing = urls.filter((url) => !frames.has(new URL(url).host))
  if (missing.length === 0) return
  // For a reload while the page's node is down.
  navigator.serviceWorker?.controller?.postMessage('refresh-pages')
  const frame = await openPolicyFrame()
  // Behind a load balancer, the frame may come from a node that does not know the newest member yet.
  const allowed = frame.contentDocument?.body?.textContent.split(' ') ?? []
  if (!missing.every((url) => allowed.includes(url))) {
    frame.remove()
    throw new Error(`${framePath} does not allow ${missing.join(', ')}.`)
  }
  for (const url of missing) frames.set(new URL(url).host, frame.contentWindow as unknown as Realm)
}

export async function openPolicyFrame(): Promise<HTMLIFrameElement> {
  const frame = Object.assign(document.createElement('iframe'), { src: framePath, hidden: true })
  await new Promise((resolve) => {
    frame.onload = resolve
    setTimeout(resolve, loadTimeoutMs)
    document.head.append(frame)
  })
  return frame
}
