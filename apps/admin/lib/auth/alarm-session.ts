/**
 * The ID of the session through which alarms last reached this browser. All tabs share it, and it survives a restart of the PC.
 * Signing out removes it, so a refused session that finds it has ended against the user's will.
 */
const key = 'holdfast-alarm-session'

export function alarmSession(): string | null {
  try {
    return localStorage.getItem(key)
  } catch {
    return null
  }
}

export function setAlarmSession(sessionId: string | null): void {
  try {
    if (sessionId === null) localStorage.removeItem(key)
    else localStorage.setItem(key, sessionId)
  } catch {
    // Without storage, the sign-in page still says that the session has ended.
  }
}

/** Calls `listener` when another tab changes it. Returns the function that ends this. */
export function onAlarmSession(listener: (sessionId: string | null) => void): () => void {
  const onStorage = (event: StorageEvent) => event.key === key && listener(event.newValue)
  window.addEventListener('storage', onStorage)
  return () => window.removeEventListener('storage', onStorage)
}
