/** The notification settings of this browser, and its permission. Unlike the preferences, they do not follow the user. */

import { useSyncExternalStore } from 'react'
import { createStore } from 'zustand'
import { browserItems } from '../../lib/storage/items.ts'

const keys = { notifications: 'holdfast-notices', sound: 'holdfast-sound', hint: 'holdfast-notices-hint' }
type Setting = keyof typeof keys
/** Counts the changes by this page, for which the browser has no event. */
const changes = createStore(() => 0)
/** Values that could not be stored; they last until the page is closed. */
const unstored = new Map<Setting, boolean>()

/** Each setting is on until the user turns it off. */
export function isOn(setting: Setting): boolean {
  return unstored.get(setting) ?? browserItems.read(keys[setting]) !== 'off'
}

export function turn(setting: Setting, value: boolean): void {
  if (browserItems.write(keys[setting], value ? 'on' : 'off')) unstored.delete(setting)
  else unstored.set(setting, value)
  changes.setState((count) => count + 1)
}

export type Permission = NotificationPermission | 'unsupported'

/** Safari on an iPhone supports notifications only in an installed app. */
export const permission = (): Permission =>
  'Notification' in window ? Notification.permission : 'unsupported'

/** Opens the browser's prompt unless the user has decided before. Call it from a click. */
export async function requestPermission(): Promise<boolean> {
  if (permission() === 'default') await Notification.requestPermission()
  changes.setState((count) => count + 1)
  return permission() === 'granted'
}

function subscribe(listener: () => void): () => void {
  const unsubscribe = changes.subscribe(listener)
  // The focus returns when the user has changed the permission in the browser's own settings.
  const events = ['storage', 'focus']
  for (const event of events) window.addEventListener(event, listener)
  return () => {
    unsubscribe()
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
