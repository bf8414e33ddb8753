'use client'

import type { IdentityProvider } from '@holdfast/api/contract/identities'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { formatList } from '../../../lib/format.ts'
import { useAllowed } from '../../../session/use-session.ts'

export const providerTitles: Record<IdentityProvider, string> = {
  ldap: t`Directory`,
  oidc: t`Single sign-on`,
}

export const sourceText = (providers: readonly IdentityProvider[]): string =>
  providers.length === 0 ? t`Local` : formatList(providers.map((provider) => providerTitles[provider]))

/** The configured providers; none for a role that may not link accounts. */
export function useLinkableProviders(): IdentityProvider[] {
  const enabled = useAllowed()('identities.link')
  const ldap = useQuery(trpc.ldap.get.queryOptions(undefined, { enabled })).data?.config
  const oidc = useQuery(trpc.oidc.get.queryOptions(undefined, { enabled })).data?.config
  return enabled ? [...(ldap ? (['ldap'] as const) : []), ...(oidc ? (['oidc'] as const) : [])] : []
}

/** The providers of the signed-in user's account. */
export const useOwnProviders = (): IdentityProvider[] =>
  useQuery(trpc.auth.me.queryOptions()).data?.providers ?? []
