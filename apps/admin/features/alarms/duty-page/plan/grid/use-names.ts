'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { limits } from '@holdfast/api/contract/limits'
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { trpc } from '../../../../../lib/api.ts'

export interface CellName {
  /** As it is written in a cell. */
  name: string
  label: string
}

/** The groups with members in the role's channel, and then its members. They are suggestions: the node resolves what is typed. */
export function useNames(role: DutyRoleView): CellName[] {
  const members = useQuery(trpc.channels.get.queryOptions({ id: role.channel?.id ?? '' })).data?.members
  const groups = useQuery(trpc.groups.list.queryOptions({ limit: limits.listRows })).data?.rows
  return useMemo(() => {
    const people = (members ?? []).filter(({ isProgram, isSuspended }) => !isProgram && !isSuspended)
    const ids = new Set(people.map(({ id }) => id))
    const crews = (groups ?? []).filter((group) => group.members.some(({ id }) => ids.has(id)))
    return [
      ...crews.map(({ name }) => ({ name, label: name })),
      ...people.map(({ name, displayName }) => ({ name, label: displayName })),
    ]
  }, [members, groups])
}
