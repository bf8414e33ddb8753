/**
 * Determines the WebAuthn relying party id, and the origins from which passkeys are accepted. Browsers offer a passkey on its relying
 * party's domain and all subdomains: one that is registered for `hall.internal` works at every `NODE.hall.internal`.
 */

/**
 * The relying party id for a page at `host`: the shortest of the node's names that equals `host` or is a parent domain of it. Null if
 * `host` is not one of the node's names, or is an IP address, for which passkeys do not exist.
 */
export function relyingParty(host: string, names: readonly string[]): string | null {
  const page = host.toLowerCase()
  if (!names.includes(page)) return null
  const covering = names.filter((name) => page === name || page.endsWith(`.${name}`))
  return covering.toSorted((a, b) => a.length - b.length)[0] ?? null
}

/**
 * The origin of a WebAuthn response, or null unless it is one of the node's. The port is not compared, because with port forwarding
 * the browser sees a different port than the node.
 */
export function ownOrigin(clientDataJson: string, names: readonly string[]): string | null {
  try {
    const { origin } = JSON.parse(Buffer.from(clientDataJson, 'base64url').toString()) as { origin: string }
    const { protocol, hostname } = new URL(origin)
    return protocol === 'https:' && names.includes(hostname) ? origin : null
  } catch {
    return null
  }
}
