/** `Promise.withResolvers`, which the oldest supported browsers lack. */
export function deferred<T>(): PromiseWithResolvers<T> {
  let ends: Omit<PromiseWithResolvers<T>, 'promise'> | undefined
  const promise = new Promise<T>((resolve, reject) => {
    ends = { resolve, reject }
  })
  return { promise, ...ends! }
}
