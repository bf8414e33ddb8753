/**
 * Keeps this tab running in the background, where the browser allows it. Chromium does not freeze a tab that holds a Web Lock, and its
 * Memory Saver does not discard one that has changed its title while hidden. `chrome://discards` lists both reasons.
 * @returns the function that ends this
 */
export function keepRunning(): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  navigator.locks?.request('holdfast alarms', { mode: 'shared' }, () => promise).catch(() => {})
  const touchTitle = () => {
    if (!document.hidden) return
    const { title } = document
    document.title = `${title}\u200b`
    document.title = title
  }
  touchTitle()
  document.addEventListener('visibilitychange', touchTitle)
  return () => {
    resolve()
    document.removeEventListener('visibilitychange', touchTitle)
  }
}
