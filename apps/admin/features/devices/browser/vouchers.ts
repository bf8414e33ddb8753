/** Carries a browser's approval to the facility's other origins. See "Keys at other origins" in the device registry's DESIGN.md. */
import { loadBrowserKey, proposeBrowserKey } from '@holdfast/api/client/browser-key-store'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import {
  addKeyPath,
  storedVoucherNonce,
  voucherCookiePath,
  voucherPagePath,
} from '@holdfast/api/contract/device-voucher'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { browserKeyOptions, deviceWithKey } from '../../../lib/auth/call-proof.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { allowNodes } from '../../../lib/failover/policy-frame.ts'
import { realmFor } from '../../../lib/failover/realms.ts'
import { browserItems, readJson } from '../../../lib/storage/items.ts'

const originsKey = 'holdfast-origins'
const timeoutMs = 10_000

const proofFor = (
  key: DeviceKey,
  path: string,
  claims: { atMs?: number; nonce?: string } = {},
): Promise<string> =>
  key.proof({ htm: 'POST', htu: window.location.origin + path, atMs: nodeNow(), ...claims })

/** Leaves a voucher in the cookies of this host and of the other members, while this origin can still sign one. */
export async function storeVouchers(key: DeviceKey, members: readonly string[]): Promise<void> {
  const body = await proofFor(key, voucherCookiePath, { nonce: storedVoucherNonce })
  const storeAt = async (url: string) => {
    const signal = AbortSignal.timeout(timeoutMs)
    await realmFor(url).fetch(url + voucherCookiePath, {
      method: 'POST',
      credentials: 'include',
      body,
      signal,
    })
  }
  await Promise.allSettled([
    storeAt(window.location.origin),
    allowNodes(members).then(() => Promise.allSettled(members.map(storeAt))),
    rememberOrigins(),
  ])
}

/** They are needed when this origin's node no longer answers. */
async function rememberOrigins(): Promise<void> {
  const origins = await api.devices.origins.query(undefined, { signal: AbortSignal.timeout(timeoutMs) })
  browserItems.write(originsKey, JSON.stringify(origins))
}

/** A single-use voucher for `origin`. Null: this origin has no key, or `origin` is not the facility's and must not see one. */
export async function voucherFor(origin: string, atMs: number): Promise<string | null> {
  const key = await loadBrowserKey()
  if (key === null) return null
  const isKnown = () => readJson<string[]>(browserItems, originsKey)?.includes(origin) === true
  if (!isKnown()) await rememberOrigins().catch(() => {})
  return isKnown() ? proofFor(key, voucherPagePath, { atMs }) : null
}

/**
 * Makes this origin's key one of the approved device that vouches for it.
 * @param voucher by default, the one in the cookie
 * @returns whether the browser is approved here now
 */
export async function redeemVoucher(voucher?: string): Promise<boolean> {
  // Two tabs would each add a key, and one would overwrite the other's.
  const isApproved = await navigator.locks.request('holdfast-device-key', () => addKey(voucher))
  if (!isApproved) return false
  await queryClient.invalidateQueries(trpc.devices.mine.queryFilter())
  await queryClient.invalidateQueries({ queryKey: browserKeyOptions.queryKey })
  return true
}

async function addKey(voucher: string | undefined): Promise<boolean> {
  const stored = await loadBrowserKey()
  const device = deviceWithKey(await api.devices.mine.query(), stored)
  if (device?.status === 'approved') return true
  // An unknown key may be that of another user of this browser, so it is offered, but never replaced.
  const { key, store } =
    stored && !device ? { key: stored, store: async () => {} } : await proposeBrowserKey()
  // The API client could batch the call, under a path to which the cookie is not sent.
  const response = await fetch(addKeyPath, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ proof: await proofFor(key, addKeyPath), voucher }),
    signal: AbortSignal.timeout(timeoutMs),
  })
  if (!response.ok) throw new Error(`${addKeyPath} answered with the status ${response.status}.`)
  const { result } = (await response.json()) as { result: { data: boolean } }
  if (result.data) await store()
  return result.data
}
