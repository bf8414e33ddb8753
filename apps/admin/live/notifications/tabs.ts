/** Coordination between the tabs of one browser, by Web Locks. Without them, every tab acts as if it were alone. */
const focusLock = 'holdfast focus'

/** Resolves to true in the first tab that asks for `name`, and to false in every tab for the next `holdMs`. */
export function claim(name: string, holdMs: number): Promise<boolean> {
  if (navigator.locks === undefined) return Promise.resolve(true)
  return new Promise((resolve) => {
    const hold = (lock: Lock | null) => {
      resolve(lock !== null)
      return lock && new Promise((release) => setTimeout(release, holdMs))
    }
    navigator.locks.request(`holdfast ${name}`, { ifAvailable: true }, hold).catch(() => resolve(true))
  })
}

/** Tells the other tabs that this one has the focus, until the returned function is called. */
export function announceFocus(): () => void {
  let release = () => {}
  const held = new Promise<void>((resolve) => {
    release = resolve
  })
  navigator.locks?.request(focusLock, { mode: 'shared' }, () => held).catch(() => {})
  return release
}

export async function isAnyTabFocused(): Promise<boolean> {
  if (document.hasFocus()) return true
  const locks = await navigator.locks?.query().catch(() => undefined)
  return locks?.held?.some(({ name }) => name === focusLock) ?? false
}
