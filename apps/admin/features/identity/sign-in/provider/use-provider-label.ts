'use client'

import { oidcDefaults } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../../lib/api.ts'

/** The provider's name. Null if single sign-on is off or unavailable, as on an edge node during an outage; undefined while loading. */
export function useProviderLabel(): string | null | undefined {
  const { data, isPending } = useQuery(trpc.oidc.offer.queryOptions())
  if (isPending) return undefined
  return data?.label === oidcDefaults.label ? t`single sign-on` : (data?.label ?? null)
}
