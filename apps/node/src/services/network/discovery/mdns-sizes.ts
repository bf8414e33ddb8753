/**
 * Which packets are read at all. Names that point at each other make the time for one grow with the square of its size: 64 kB hold up
 * the node for half a second, 9 kB for some 30 ms.
 */
import type { Clock } from '../../../platform/clock.ts'
import { RateLimiter } from '../../../trust/rate-limit.ts'

/** RFC 6762 section 17. */
const PACKET_BYTES_MAX = 9000
/** What fits an Ethernet frame; larger packets are rare. */
const USUAL_BYTES_MAX = 1500
const LARGE_PACKETS = { perSecond: 1, burst: 3, maxKeys: 1 }

/** @returns whether a packet of so many bytes is read now */
export function sizeFilter(clock: Pick<Clock, 'monotonic'>): (bytes: number) => boolean {
  const large = new RateLimiter(LARGE_PACKETS, clock)
  return (bytes) => bytes <= USUAL_BYTES_MAX || (bytes <= PACKET_BYTES_MAX && large.take('all'))
}
