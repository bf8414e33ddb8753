const loopback = /^(localhost|.*\.localhost|127(\.\d+){3}|\[::1\])$/

/**
 * The address on an invitation. The administrator's own address is known to work, whereas the node's name may not be in
 * DNS yet. A loopback address works for nobody else, so the node's name replaces it.
 */
export function invitationAddress(origin: string, nodeHost: string | null): string {
  const url = new URL(origin)
  if (nodeHost !== null && loopback.test(url.hostname)) url.hostname = nodeHost
  return url.origin
}
