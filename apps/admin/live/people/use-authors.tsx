'use client'
import { t } from '@lingui/core/macro'
import { useMemo } from 'react'
import { useStore } from 'zustand'
import type { Author } from './author.tsx'
import { people } from './people.ts'

/** Looks up who wrote an entry. The same id gives the same object until that person changes. */
export function useAuthorOf(): (id: string) => Author {
  const version = useStore(people.known)
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new function makes its callers look again
  return useMemo(() => {
    const strangers = new Map<string, Author>()
    return (id: string) => {
      const person = people.get(id)
      if (person) return person
      // The node returns the name of everyone who is not erased.
      const displayName = person === undefined ? '…' : id === '' ? t`Unknown user` : t`Erased person`
      const stranger = strangers.get(id) ?? { id, name: id, displayName }
      strangers.set(id, stranger)
      return stranger
    }
  }, [version])
}
