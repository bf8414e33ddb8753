/**
 * Re-authentication runs in a pop-up window, so that the page keeps its input and its waiting call.
 * Cross-Origin-Opener-Policy severs `window.opener` at the provider, so the result travels by BroadcastChannel.
 */
import { oidcCallbackPath } from '@holdfast/api/contract/oidc'

const channelName = 'holdfast.reauthenticated'

/** `renew` is a complete sign-in, which replaces the session. */
export type PopupPurpose = 'reauthenticate' | 'renew'
export const isPopupPurpose = (purpose: string | null): purpose is PopupPurpose =>
  purpose === 'reauthenticate' || purpose === 'renew'
export const popupQuery = (purpose: PopupPurpose): string => `?start=${purpose}`

/** @returns false if the browser blocked the window */
export function openReauthentication(purpose: PopupPurpose): boolean {
  return window.open(oidcCallbackPath + popupQuery(purpose), '_blank', 'popup,width=560,height=720') !== null
}

export function reportReauthenticated(): void {
  const channel = new BroadcastChannel(channelName)
  channel.postMessage(true)
  channel.close()
}

/** Returns the function that stops listening. */
export function onReauthenticated(listener: () => void): () => void {
  const channel = new BroadcastChannel(channelName)
  channel.addEventListener('message', listener)
  return () => channel.close()
}
