/** The browser's storage belongs to 1 user at a time, and is deleted as a whole. Features need no clean-up of their own. */
import { wipeDatabases } from './databases.ts'
import { browserItems, tabItems } from './items.ts'
import { wipePictures } from './picture-cache.ts'
import { closeTabStore } from './tab-store.ts'

const ownerKey = 'holdfast-storage-owner'

/** The ID of the user whose data the browser may hold; null after a wipe. */
export const storageOwner = (): string | null => browserItems.read(ownerKey)

export function setStorageOwner(person: string): void {
  if (storageOwner() !== person) browserItems.write(ownerKey, person)
}

function wipeTab(): void {
  closeTabStore()
  tabItems.wipe()
  wipePictures()
}

async function closeNotifications(): Promise<void> {
  const registration = await navigator.serviceWorker?.getRegistration()
  for (const shown of (await registration?.getNotifications?.()) ?? []) shown.close()
}

/** Web Storage is empty when this returns, and the databases when it resolves. */
export async function wipeStorage(): Promise<void> {
  wipeTab()
  browserItems.wipe()
  await Promise.all([wipeDatabases(), closeNotifications().catch(() => {})])
}

/** Applies another tab's wipe to this one, also in the back/forward cache. Returns the function that stops it. */
export function followWipes(): () => void {
  const listening = new AbortController()
  const { signal } = listening
  const onStorage = ({ key, oldValue }: StorageEvent) => {
    if (key !== ownerKey || oldValue === null) return
    // This tab may have written to a database before it learned of the wipe.
    if (storageOwner() === null) void wipeDatabases()
    wipeTab()
  }
  let ownerWhenHidden: string | null = null
  const onHide = () => {
    ownerWhenHidden = storageOwner()
  }
  const onShow = ({ persisted }: PageTransitionEvent) => {
    // A page that was left without an owner may be in the middle of a sign-out.
    if (!persisted || (ownerWhenHidden !== null && ownerWhenHidden === storageOwner())) return
    document.body.style.display = 'none'
    if (ownerWhenHidden !== null) wipeTab()
    window.location.reload()
  }
  window.addEventListener('storage', onStorage, { signal })
  window.addEventListener('pagehide', onHide, { signal })
  window.addEventListener('pageshow', onShow, { signal })
  return () => listening.abort()
}
