/** Each tab names its unsent messages in a Web Lock, so that a sign-out in another tab can ask before it deletes them. */
const prefix = 'holdfast-unsent '

/** Returns the function that sets this tab's IDs. An empty list releases the lock. */
export function unsentAnnouncer(): (ids: readonly string[]) => void {
  let announced = ''
  let release = () => {}
  return (ids) => {
    const list = ids.join(' ')
    if (list === announced) return
    announced = list
    release()
    if (list === '') return
    const { promise, resolve } = Promise.withResolvers<void>()
    release = resolve
    void navigator.locks?.request(prefix + list, { mode: 'shared' }, () => promise).catch(() => {})
  }
}

/** The number of unsent messages in all open tabs, together with those of `known`. */
export async function countUnsentInTabs(known: readonly string[]): Promise<number> {
  const { held = [] } = (await navigator.locks?.query().catch(() => undefined)) ?? {}
  const announced = held.flatMap(({ name }) =>
    name?.startsWith(prefix) ? name.slice(prefix.length).split(' ') : [],
  )
  return new Set([...known, ...announced]).size
}
