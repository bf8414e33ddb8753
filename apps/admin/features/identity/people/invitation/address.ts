const loopback = /^(localhost|.*\.localhost|127(\.\d+){3}|\[::1\])$/

/**
 * The address on an invitation. The administrator's own address is known to work, whereas the node's name may not be in
 * DNS yet. A loopback address works for nobody else, so the node's name replaces it. A cluster's shared address replaces
 * the address of 1 member.
 */
export function invitationAddress(origin: string, nodeHost: string | null, sharedAddress?: string): string {
  const url = new URL(origin)
  if (sharedAddress !== undefined) url.hostname = sharedAddress
  else if (nodeHost !== null && loopback.test(url.hostname)) url.hostname = nodeHost
  return url.origin
}
