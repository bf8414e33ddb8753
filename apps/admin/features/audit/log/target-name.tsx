'use client'

import type { AuditView } from '@holdfast/api/contract/audit'
import { limits } from '@holdfast/api/contract/limits'
import { useQuery } from '@tanstack/react-query'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { trpc } from '../../../lib/api.ts'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** What an event is about: its name where the event or a list has it, the id otherwise. */
export function TargetName({ event }: { event: AuditView }) {
  const may = useAllowed()
  const { byId } = useDirectory()
  const channels = useQuery({
    ...trpc.channels.listAll.queryOptions({ limit: limits.listRows }),
    enabled: may('channels.listAll') && event.target.startsWith('c_'),
  })
  const name = event.action.startsWith('backup.')
    ? (event.detail.file ?? event.detail.name)
    : event.detail.name
  const known =
    byId.get(event.target)?.displayName ?? channels.data?.rows.find(({ id }) => id === event.target)?.title
  const text = known ?? (typeof name === 'string' && name !== '' ? name : event.target)
  return <Ellipsis text={text} isShort />
}
