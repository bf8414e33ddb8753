/** Exponential backoff: the delay doubles with each consecutive failure. */
export interface Backoff {
  firstMs: number
  maxMs: number
}

/** @param failures consecutive failures so far, at least 1 */
export const backoffMs = ({ firstMs, maxMs }: Backoff, failures: number): number =>
  Math.min(maxMs, firstMs * 2 ** Math.min(failures - 1, 30))
