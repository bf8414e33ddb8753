import { createHash } from 'node:crypto'

const ownConnections = "connect-src 'self'"
const attributes = `(?:[^>"']|"[^"]*"|'[^']*')*`
const scriptElement = new RegExp(`<script\\b(${attributes})>([\\s\\S]*?)</script`, 'gi')
const styleElement = new RegExp(`<style\\b(${attributes})>([\\s\\S]*?)</style`, 'gi')

/**
 * The policy of one page: its own inline scripts and style elements by their hash, files from this node, and
 * nothing else. PatternFly positions with style attributes, which take no hash that browsers honour everywhere.
 *
 * @param html the page exactly as it is sent
 * @see https://www.w3.org/TR/CSP3/
 */
export function pagePolicy(html: string): string {
  const scripts = inlineHashes(html, scriptElement)
  const styles = inlineHashes(html, styleElement)
  return [
    "default-src 'none'",
    ["script-src 'self'", ...scripts].join(' '),
    ["style-src 'self'", ...styles].join(' '),
    "style-src-attr 'unsafe-inline'",
    // `blob:` is what this browser has, such as a picture or voice note that is about to be sent.
    "img-src 'self' data: blob:",
    "media-src 'self' blob:",
    "font-src 'self'",
    ownConnections,
    "manifest-src 'self'",
    "worker-src 'self'",
    "frame-src 'self'",
    "frame-ancestors 'none'",
    "base-uri 'none'",
    "form-action 'self'",
  ].join('; ')
}

/** Extends a page's policy, so that the page can fail over to these origins. */
export function withFailoverTargets(policy: string, origins: readonly string[]): string {
  // A policy cannot name an IPv6 address (CSP 3, section 2.3.1), so such a node is allowed by its port.
  const hosts = new Set(origins.map((origin) => origin.replace(/\[.*\]/, '*')))
  const sources = [...hosts].flatMap((origin) => [origin, origin.replace(/^https/, 'wss')])
  return policy.replace(ownConnections, [ownConnections, ...sources].join(' '))
}

/**
 * The frame through which an open page reaches nodes that joined later, and checks the user's other addresses at sign-out.
 * It has no script of its own.
 */
export const failoverFramePolicy = `default-src 'none'; ${ownConnections} https://*:*/healthz; frame-ancestors 'self'; base-uri 'none'; form-action 'none'`

/** A service worker runs under the policy of its own script. It fetches the UI's files and the icons of notifications. */
export const serviceWorkerPolicy = "default-src 'none'; connect-src 'self'; img-src 'self'"

function inlineHashes(html: string, element: RegExp): string[] {
  const hashes = new Set<string>()
  for (const [, attributeText = '', content = ''] of html.matchAll(element)) {
    if (/\ssrc\s*=/i.test(attributeText)) continue
    // HTML turns every line end into LF before the browser hashes the text.
    const text = content.replaceAll(/\r\n?/g, '\n')
    hashes.add(`'sha256-${createHash('sha256').update(text).digest('base64')}'`)
  }
  return [...hashes]
}
