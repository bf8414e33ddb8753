import type { ServerResponse } from 'node:http'

/** For answers that are not pages: nothing in them may run or be framed. */
export const inertPolicy = "default-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'"

/** Features of the browser that the UI does not use and that nothing injected into it should get. */
const refusedFeatures = [
  'accelerometer',
  'camera',
  'display-capture',
  'geolocation',
  'gyroscope',
  'hid',
  'magnetometer',
  'midi',
  'payment',
  'serial',
  'usb',
]

const always: readonly (readonly [string, string])[] = [
  ['X-Content-Type-Options', 'nosniff'],
  ['Referrer-Policy', 'no-referrer'],
  ['Cross-Origin-Opener-Policy', 'same-origin'],
  ['Cross-Origin-Resource-Policy', 'same-origin'],
  // Voice notes need the microphone; the browser still asks the user.
  [
    'Permissions-Policy',
    [...refusedFeatures.map((feature) => `${feature}=()`), 'microphone=(self)'].join(', '),
  ],
  ['Content-Security-Policy', inertPolicy],
  ['Cache-Control', 'no-store'],
]

const yearSeconds = 365 * 86_400

/**
 * For how long a browser is to refuse this host without a valid certificate; by default only names in the facility's domain, so
 * that an address always leads to the CA. A browser that does not trust the CA yet ignores it (RFC 6797, section 8.1).
 * @param setting `hstsSeconds`
 */
export function hstsSecondsFor(
  host: string | undefined,
  setting: number | null,
  domain: string | null,
): number {
  if (setting !== null) return setting
  const name = host?.replace(/:\d+$/, '').toLowerCase()
  return domain !== null && name?.endsWith(`.${domain}`) ? yearSeconds : 0
}

/**
 * Drops the headers that act only on documents, for a script, style sheet or font. The remaining policy still confines a
 * script that is started as a worker.
 */
export function setSubresourceHeaders(response: ServerResponse): void {
  for (const name of ['Cross-Origin-Opener-Policy', 'Permissions-Policy']) response.removeHeader(name)
  response.setHeader('Content-Security-Policy', "default-src 'none'")
}

/** Headers of every answer. A page then puts its own policy and caching over them. */
export function setSecurityHeaders(response: ServerResponse, hstsSeconds: number): void {
  for (const [name, value] of always) response.setHeader(name, value)
  if (hstsSeconds > 0) response.setHeader('Strict-Transport-Security', `max-age=${hstsSeconds}`)
}
