/**
 * The device key of a browser: kept in IndexedDB as a key that cannot be exported, so that no script, not even ours, can
 * carry it away.
 */
import { withStore } from './browser-store.ts'
import type { DeviceKey } from './device-key.ts'

/** Loaded only where there is a key, which spares other browsers the JOSE library. */
const deviceKeys = () => import('./device-key.ts')

const keys = { database: 'holdfast', store: 'keys' }
const keyName = 'device'

/** The key of this browser, or null before the first `createBrowserKey`. */
export async function loadBrowserKey(): Promise<DeviceKey | null> {
  const pair = await withKeys(
    'readonly',
    (store) => store.get(keyName) as IDBRequest<CryptoKeyPair | undefined>,
  )
  return pair ? (await deviceKeys()).deviceKeyOf(pair) : null
}

/** Makes a key for this browser in the place of any former one. */
export async function createBrowserKey(): Promise<DeviceKey> {
  const { key, store } = await proposeBrowserKey()
  await store()
  return key
}

/** A new key, which replaces the browser's only when `store` is called. */
export async function proposeBrowserKey(): Promise<{ key: DeviceKey; store: () => Promise<unknown> }> {
  const { deviceKeyOf, generateKeyPair } = await deviceKeys()
  const pair = await generateKeyPair({ extractable: false })
  return {
    key: await deviceKeyOf(pair),
    store: () => withKeys('readwrite', (store) => store.put(pair, keyName)),
  }
}

export async function removeBrowserKey(): Promise<void> {
  await withKeys('readwrite', (store) => store.delete(keyName))
}

async function withKeys<T>(
  mode: IDBTransactionMode,
  use: (store: IDBObjectStore) => IDBRequest<T>,
): Promise<T> {
  try {
    return await withStore(keys, mode, use)
  } catch (error) {
    throw failure(error)
  }
}

function failure(cause: unknown): Error {
  return new Error(
    'This browser cannot store the device key: site storage is blocked or full. This is common in private windows.',
    { cause },
  )
}
