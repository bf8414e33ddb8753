/** The callback page's work: steps 4 and 5 of contract/oidc.ts. */
import { oidcCallbackPath } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import { api } from '../../../../lib/api.ts'
import { failureOf } from '../../../../lib/errors.ts'
import type { FactorNeeded } from '../login-factor.tsx'
import { signInWithTicket } from '../sign-in.ts'
import { type FlowIntent, goToProvider, takePendingFlow } from './pending-flow.ts'
import { isPopupPurpose } from './reauthentication-window.ts'

type Step =
  | { step: 'redirecting' }
  | { step: 'done'; name: string }
  | { step: 'factor'; name: string; ticket: string; needed: FactorNeeded }
  | { step: 'failed'; error: unknown }

export type FlowResult = FlowIntent & Step

/** Never rejects: a failure is a result, with the purpose that decides where the user can go next. */
export async function completeFlow(): Promise<FlowResult> {
  const query = window.location.search
  let intent: FlowIntent = { purpose: 'sign-in' }
  try {
    const start = new URLSearchParams(query).get('start')
    if (isPopupPurpose(start)) {
      intent = { purpose: start }
      goToProvider(await api.oidc.begin.mutate({ purpose: start === 'renew' ? 'sign-in' : start }), intent)
      return { ...intent, step: 'redirecting' }
    }
    const pending = takePendingFlow()
    // After the router's own effects, so that it notices the change.
    setTimeout(() => window.history.replaceState(null, '', oidcCallbackPath))
    if (pending === null)
      throw new Error(t`No sign-in is in progress in this tab. Start again from the sign-in page.`)
    intent = { purpose: pending.purpose, next: pending.next }
    const finished = await api.oidc.finish.mutate({ flow: pending.flow, query })
    if (finished.purpose !== 'sign-in') return { ...intent, step: 'done', name: finished.name }
    return { ...intent, ...(await signIn(finished)) }
  } catch (error) {
    return { ...intent, step: 'failed', error }
  }
}

async function signIn({ name, ticket }: { name: string; ticket: string }): Promise<Step> {
  try {
    await signInWithTicket(ticket)
    return { step: 'done', name }
  } catch (error) {
    const { code } = failureOf(error)
    if (code !== 'code-needed' && code !== 'passkey-needed') throw error
    return { step: 'factor', name, ticket, needed: code }
  }
}
