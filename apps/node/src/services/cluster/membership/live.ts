const liveMs = 1000

/** The newest state, then again each second, until the signal aborts. */
export async function* everySecond<T>(look: () => Promise<T>, signal: AbortSignal): AsyncGenerator<T> {
  while (!signal.aborted) {
    yield await look()
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, liveMs)
      signal.addEventListener('abort', () => {
        clearTimeout(timer)
        resolve()
      })
    })
  }
}
