'use client'
import { t } from '@lingui/core/macro'
import { useMemo } from 'react'
import type { Author } from './author.tsx'
import { requestName, useDirectory } from './use-directory.ts'

/** Looks up who wrote an entry. The same id gives the same object until the names are loaded again. */
export function useAuthorOf(): (id: string) => Author {
  const { byId, isLoaded } = useDirectory({ forLabels: true })
  return useMemo(() => {
    const strangers = new Map<string, Author>()
    return (id: string) => {
      const known = byId.get(id) ?? strangers.get(id)
      if (known !== undefined) return known
      if (isLoaded && id !== '') requestName(id)
      const stranger = { id, name: id, displayName: isLoaded ? t`Unknown user` : '…' }
      strangers.set(id, stranger)
      return stranger
    }
  }, [byId, isLoaded])
}
