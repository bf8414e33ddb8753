/**
 * Small values in Web Storage: IDs and settings, never content. A removed value stays readable in the browser's log files,
 * so content belongs in `databases.ts` or `tab-store.ts`.
 */

/** A sign-out removes every key that does not begin with one of these. */
const keptPrefixes = [
  // Settings of the browser, and the hints that were dismissed in it.
  'holdfast-theme',
  'holdfast-account-language',
  'holdfast-notices',
  'holdfast-sound',
  'holdfast-no-factor-',
  'holdfast-steps-done',
  // The sign-in page offers the other nodes, and finishes a sign-out.
  'holdfast-nodes',
  'holdfast-origins',
  'holdfast-signed-out',
  'holdfast-linked-sessions',
  // A sign-in or a set-up that is under way.
  'holdfast.sso',
  'holdfast-setup-draft',
  'holdfast-recovery-kit',
]

export interface Items {
  /** Null if the item is absent or the storage is blocked. */
  read(key: string): string | null
  /** Null removes the item. @returns false if the storage is full or blocked */
  write(key: string, value: string | null): boolean
}

/** @param storage throws in a browser that blocks storage */
function itemsOf(storage: () => Storage) {
  return {
    read(key: string): string | null {
      try {
        return storage().getItem(key)
      } catch {
        return null
      }
    },
    write(key: string, value: string | null): boolean {
      try {
        if (value === null) storage().removeItem(key)
        else storage().setItem(key, value)
        return true
      } catch {
        return false
      }
    },
    wipe(): void {
      try {
        for (const key of Object.keys(storage()))
          if (!keptPrefixes.some((prefix) => key.startsWith(prefix))) storage().removeItem(key)
      } catch {
        // Blocked storage is empty.
      }
    },
  }
}

/** Shared by the tabs of an origin. */
export const browserItems = itemsOf(() => localStorage)
export const tabItems = itemsOf(() => sessionStorage)

/** Null if the item is absent or damaged. */
export function readJson<T>(items: Pick<Items, 'read'>, key: string): T | null {
  try {
    return JSON.parse(items.read(key) ?? 'null')
  } catch {
    return null
  }
}

/** An expression that reads a browser item in an inline script. It throws if the storage is blocked. */
export const readItemScript = (key: string): string => `localStorage.getItem('${key}')`
