/** Addresses of a node: `https://host:port`, with or without a slash at the end. */
import { HoldfastError } from '../contract/errors.ts'

/** Path of the client protocol, version 1. */
export const clientPath = '/client/v1'
export const trpcPath = '/trpc'

/** They need the interface too (`fe80::1%eth0`), for which URLs have no place (RFC 4291, section 2.5.6). */
const linkLocal = /^\w+:\/\/\[fe[89ab][0-9a-f]:/i

/** `URL.parse`, which the oldest supported browsers lack. */
export function parseUrl(address: string, base?: string): URL | null {
  try {
    return new URL(address, base)
  } catch {
    return null
  }
}

/**
 * The origin of a node's address.
 * @throws HoldfastError `bad-request` when it is not an https (or, for a node behind a local proxy, http) address.
 */
export function nodeOrigin(address: string): string {
  if (linkLocal.test(address))
    throw new HoldfastError(
      'bad-request',
      `"${address}" is a link-local address, which cannot be used in a URL. Use the node's name or another address.`,
    )
  const url = parseUrl(address)
  const schemes: Record<string, string> = {
    'https:': 'https:',
    'wss:': 'https:',
    'http:': 'http:',
    'ws:': 'http:',
  }
  const scheme = url ? schemes[url.protocol] : undefined
  if (!url || !scheme || url.host === '')
    throw new HoldfastError(
      'bad-request',
      `"${address}" is not a valid node address. Use the form https://NAME-OR-ADDRESS:7443.`,
    )
  return `${scheme}//${url.host}`
}

/** The WebSocket address of the client protocol. */
export function clientUrl(address: string): string {
  return `${nodeOrigin(address).replace(/^http/, 'ws')}${clientPath}`
}

/** What a DPoP proof names as its target (`htu`) when it authenticates a client connection. */
export function clientProofTarget(address: string): string {
  return `${nodeOrigin(address)}${clientPath}`
}
