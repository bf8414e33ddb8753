/**
 * The ID of the session through which alarms last reached this browser. All tabs share it, and it survives a restart of the PC.
 * Signing out removes it, so a refused session that finds it has ended against the user's will.
 */
import { browserItems } from '../storage/items.ts'

const key = 'holdfast-alarm-session'

export const alarmSession = (): string | null => browserItems.read(key)

export const setAlarmSession = (sessionId: string | null): void => void browserItems.write(key, sessionId)

/** Calls `listener` when another tab changes it. Returns the function that ends this. */
export function onAlarmSession(listener: (sessionId: string | null) => void): () => void {
  const onStorage = (event: StorageEvent) => event.key === key && listener(event.newValue)
  window.addEventListener('storage', onStorage)
  return () => window.removeEventListener('storage', onStorage)
}
