'use client'

import type { LdapDraft } from '@holdfast/api/contract/ldap'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useId, useState } from 'react'
import { SuggestInput } from '../../../components/forms/suggest-input.tsx'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import type { ExternalInputProps } from './mapping-field.tsx'

interface GroupSearchProps extends ExternalInputProps {
  /** The form's current settings; undefined while they are incomplete. */
  connection: () => LdapDraft | undefined
}

/** A group's DN: typed, or found by part of the group's name. */
export function GroupSearch({ connection, ...input }: GroupSearchProps) {
  const id = useId()
  const [isOpen, setIsOpen] = useState(false)
  const [closings, setClosings] = useState(0)
  // A failure stops the search until the list closes: a wrong bind password, tried at each key, would lock the service account.
  const [failure, setFailure] = useState<string | null>(null)
  const typed = input.value.includes('=') ? '' : input.value.trim()
  const text = useSettled(typed)
  const draft = isOpen ? connection() : undefined
  const { data } = useQuery({
    queryKey: ['directory-groups', id, closings, text],
    queryFn: () =>
      api.ldap.groups.mutate({ ...draft, text }).catch((error: unknown) => {
        setFailure(failureOf(error).text)
        throw error
      }),
    enabled: draft !== undefined && failure === null,
    retry: false,
    gcTime: 0,
  })
  const found = text === typed ? data : undefined
  const notice =
    draft === undefined
      ? t`Complete the server and search settings first.`
      : (failure ?? (found === undefined ? t`Searching…` : t`No group has this name.`))
  const onOpenChange = (open: boolean) => {
    setIsOpen(open)
    if (open) return
    setFailure(null)
    setClosings(closings + 1)
  }
  const suggestions = (found?.groups ?? []).map(({ dn, name }) => ({
    key: dn,
    title: name,
    description: dn,
    choose: () => {
      input.onChange(dn)
      onOpenChange(false)
    },
  }))
  return (
    <SuggestInput
      {...input}
      {...{ isOpen, onOpenChange, suggestions, notice }}
      placeholder={t`Search by name`}
      footer={found?.hasMore ? t`More groups match. Type more of the name.` : undefined}
    />
  )
}
