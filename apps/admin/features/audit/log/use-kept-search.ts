'use client'

import { useEffect } from 'react'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useKeepSearch, useSearchWords } from '../../../session/use-search-words.ts'
import { type AuditFilters, noFilters } from './audit-filters.tsx'

export interface AuditSearch {
  filters: AuditFilters
  offset: number
  limit: number
}

export const noSearch: AuditSearch = { filters: noFilters, offset: 0, limit: 50 }

const parameter = 'search'

/** The search of this history entry; null while it is being read. */
export function useStoredSearch(): AuditSearch | null {
  const stored = useSearchWords(parameter)
  if (stored === null) return null
  try {
    const search: AuditSearch = JSON.parse(stored)
    return { ...noSearch, ...search, filters: { ...noFilters, ...search.filters } }
  } catch {
    return noSearch
  }
}

/** Stores the search with the current history entry, so that Back and a reload return to it. */
export function useKeptSearch(search: AuditSearch): void {
  const keep = useKeepSearch()
  const wanted = useSettled(JSON.stringify(search))
  const stored = useSearchWords(parameter) || JSON.stringify(noSearch)
  useEffect(() => {
    if (wanted === stored) return
    let isCurrent = true
    void keep(wanted).then((key) => {
      const address = new URL(window.location.href)
      if (!isCurrent || address.pathname !== paths.audit()) return
      address.searchParams.set(parameter, key)
      changeQuery(address, { replace: true })
    })
    return () => {
      isCurrent = false
    }
  }, [wanted, stored, keep])
}
