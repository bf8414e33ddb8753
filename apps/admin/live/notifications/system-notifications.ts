/** Notifications of the operating system. They never contain a message's text, because others may see the screen. */
import { enableSound, playChime } from './alarm-sound.ts'
import { isOn, permission } from './browser-settings.ts'
import { claim, isAnyTabFocused } from './tabs.ts'

/** Longer than the timers of two tabs differ. A channel notifies at most once in this time. */
const claimMs = 3_000

export interface SystemNotification {
  title: string
  text: string
  /** A later notification with the same tag replaces this one. */
  tag: string
  /** The service worker opens this address on a click. Without one, the page calls `onOpen`. */
  url: string
  onOpen: () => void
  /** Stays until it is closed. */
  isUrgent?: boolean
}

/** Resolves to false if the browser cannot show it. */
export async function showNotification(notification: SystemNotification, silent: boolean): Promise<boolean> {
  const { title, text: body, tag, url, onOpen, isUrgent: requireInteraction = false } = notification
  if (permission() !== 'granted') return false
  const options = { body, tag, requireInteraction, silent, renotify: true, icon: '/icons/icon-192.png' }
  try {
    // Android has no `Notification` constructor.
    const registration = await navigator.serviceWorker?.getRegistration().catch(() => undefined)
    if (registration?.active) await registration.showNotification(title, { ...options, data: { url } })
    else {
      const shown = new Notification(title, options)
      shown.onclick = () => {
        window.focus()
        shown.close()
        onOpen()
      }
    }
    return true
  } catch {
    return false
  }
}

/** On Android the system's notification sound is used, because it respects the ringer mode and the page's sound does not. */
export const hasOwnSound = (): boolean => !/Android/.test(navigator.userAgent)

/** Plays the sound for a new message, and shows the notification unless the user is in one of the tabs. Only one tab does this. */
export async function announceMessage(notification: SystemNotification): Promise<void> {
  const hasSound = isOn('sound')
  // A tab whose sound is blocked waits here, so a tab that can play it claims first.
  const chimes = hasSound && hasOwnSound() && (await enableSound())
  const shows = isOn('notifications') && !(await isAnyTabFocused())
  // Separate claims, so that a chime just before the user left the window does not suppress the next notification.
  if (!(await claim(`${shows ? 'notification' : 'chime'} ${notification.tag}`, claimMs))) return
  if (chimes) playChime()
  if (shows) await showNotification(notification, chimes || !hasSound)
}

/** Alarms and urgent messages have their own sound, and ignore the sound setting. */
export async function announceUrgent(notification: SystemNotification): Promise<void> {
  if (!isOn('notifications') || (await isAnyTabFocused())) return
  if (await claim(`notification ${notification.tag}`, claimMs))
    await showNotification({ ...notification, isUrgent: true }, false)
}

/** Removes the service worker's notifications with this tag. One that the page has shown stays until the user closes it. */
export async function closeNotifications(tag: string): Promise<void> {
  const registration = await navigator.serviceWorker?.getRegistration().catch(() => undefined)
  for (const shown of (await registration?.getNotifications?.({ tag })) ?? []) shown.close()
}
