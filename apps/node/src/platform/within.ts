/** Waits for the work, but no longer than `timeoutMs`. The work continues. */
export async function within(timeoutMs: number, work: Promise<unknown>): Promise<void> {
  const { promise: timeout, resolve } = Promise.withResolvers<void>()
  const timer = setTimeout(resolve, timeoutMs)
  try {
    await Promise.race([work, timeout])
  } finally {
    clearTimeout(timer)
  }
}
