/** The flow that this tab started, stored while the tab is at the provider. The steps are in contract/oidc.ts. */

import type { OidcFinished, OidcRedirect } from '@holdfast/api/contract/oidc'
import { tabItems } from '../../../../lib/storage/items.ts'
import { isPopupPurpose, type PopupPurpose } from './reauthentication-window.ts'

const storageKey = 'holdfast.sso'

export interface FlowIntent {
  purpose: OidcFinished['purpose'] | PopupPurpose
  /** The page to open after signing in. */
  next?: string
}

export interface PendingFlow extends FlowIntent {
  flow: string
}

export function goToProvider({ url, flow }: OidcRedirect, intent: FlowIntent): void {
  tabItems.write(storageKey, JSON.stringify({ ...intent, flow }))
  // The pop-up's first page starts the flow, so Back must not return to it.
  if (isPopupPurpose(intent.purpose)) window.location.replace(url)
  else window.location.assign(url)
}

/** Returns the flow only once, so that a reload or Back cannot submit the authorization code again. */
export function takePendingFlow(): PendingFlow | null {
  const stored = tabItems.read(storageKey)
  tabItems.write(storageKey, null)
  return stored === null ? null : (JSON.parse(stored) as PendingFlow)
}
