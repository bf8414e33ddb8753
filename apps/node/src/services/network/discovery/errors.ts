/** A socket of discovery could not be opened. Discovery goes on without it and tries again at the next scan. */
export class DiscoverySocketError extends Error {
  /** The operating system's code, for example `EADDRINUSE`. */
  readonly code: string

  constructor(what: string, cause: unknown) {
    const code = errorCode(cause)
    super(`${what}: ${code}. ${remedies[code] ?? 'Retrying within 30 s.'}`, { cause })
    this.name = 'DiscoverySocketError'
    this.code = code
  }
}

const remedies: Record<string, string> = {
  EADDRINUSE:
    'Another program has exclusive use of the port. Find it with "ss -ulpn", then stop it or configure it to share the port.',
  EACCES: "Permission denied. Allow this UDP port in the service's sandbox and in the firewall.",
  EADDRNOTAVAIL: 'The address is no longer on this machine; the interfaces are scanned again within 30 s.',
  ENODEV:
    'The interface is missing or does not support multicast; the interfaces are scanned again within 30 s.',
  EAFNOSUPPORT: 'This IP version is disabled on this system; only the other version is used.',
}

/** The stable part of an operating system error; `UNKNOWN` when there is none. */
export function errorCode(error: unknown): string {
  const code = (error as NodeJS.ErrnoException | undefined)?.code
  return typeof code === 'string' ? code : 'UNKNOWN'
}
