/** Creates a value at its first use. `Intl` objects are slow to create, and most pages need few of them. */
export function once<Value>(create: () => Value): () => Value {
  let value: Value | undefined
  return () => (value ??= create())
}
