/** The notification settings of this browser, and its permission. Unlike the preferences, they do not follow the user. */

import { useSyncExternalStore } from 'react'
import { browserItems } from '../../lib/storage/items.ts'

const keys = { notifications: 'holdfast-notices', sound: 'holdfast-sound', hint: 'holdfast-notices-hint' }
type Setting = keyof typeof keys
const listeners = new Set<() => void>()
/** Values that could not be stored; they last until the page is closed. */
const unstored = new Map<Setting, boolean>()

/** Each setting is on until the user turns it off. */
export function isOn(setting: Setting): boolean {
  return unstored.get(setting) ?? browserItems.read(keys[setting]) !== 'off'
}

export function turn(setting: Setting, value: boolean): void {
  if (browserItems.write(keys[setting], value ? 'on' : 'off')) unstored.delete(setting)
  else unstored.set(setting, value)
  for (const listener of listeners) listener()
}

export type Permission = NotificationPermission | 'unsupported'

/** Safari on an iPhone supports notifications only in an installed app. */
export const permission = (): Permission =>
  'Notification' in window ? Notification.permission : 'unsupported'

/** Opens the browser's prompt unless the user has decided before. Call it from a click. */
export async function requestPermission(): Promise<boolean> {
  if (permission() === 'default') await Notification.requestPermission()
  for (const listener of listeners) listener()
  return permission() === 'granted'
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  // The focus returns when the user has changed the permission in the browser's own settings.
  const events = ['storage', 'focus']
  for (const event of events) window.addEventListener(event, listener)
  return () => {
    listeners.delete(listener)
    for (const event of events) window.removeEventListener(event, listener)
  }
}

export const useIsOn = (setting: Setting): boolean =>
  useSyncExternalStore(
    subscribe,
    () => isOn(setting),
    () => false,
  )

export const usePermission = (): Permission =>
  useSyncExternalStore(subscribe, permission, () => 'unsupported')
