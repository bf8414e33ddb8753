/** Passkeys as the browser keeps them. The person chooses and confirms in the browser's own dialog. */
import type { NewPasskey, PasskeyResponse } from '@holdfast/api/contract/passkeys'
import { startAuthentication, startRegistration } from '@simplewebauthn/browser'
import { api } from '../api.ts'

const page = () => ({ host: window.location.hostname })

/** Lets the person show a passkey; null when they closed the dialog or have none here. */
export const showPasskey = (): Promise<PasskeyResponse | null> =>
  unlessClosed(async () => {
    const optionsJSON = await api.factors.passkeyRequest.mutate(page())
    const { id, rawId, type, response } = await startAuthentication({ optionsJSON })
    return { id, rawId, type, response }
  })

/** Makes a passkey for the signed-in person; null when they closed the dialog. */
export const makePasskey = (): Promise<NewPasskey | null> =>
  unlessClosed(async () => {
    const optionsJSON = await api.factors.newPasskey.mutate(page())
    const { id, rawId, type, response } = await startRegistration({ optionsJSON })
    return { id, rawId, type, response }
  })

/** Browsers do not tell a closed dialog from one in which there was nothing to choose (WebAuthn, section 14.5.1). */
async function unlessClosed<Answer>(ask: () => Promise<Answer>): Promise<Answer | null> {
  try {
    return await ask()
  } catch (error) {
    const names = [error, (error as Error).cause].map((each) => (each instanceof Error ? each.name : ''))
    if (names.includes('NotAllowedError') || names.includes('AbortError')) return null
    throw error
  }
}
