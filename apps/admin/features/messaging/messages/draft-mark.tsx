'use client'
import { t } from '@lingui/core/macro'
import { PencilAltIcon } from '@patternfly/react-icons/dist/esm/icons/pencil-alt-icon'
import { useSyncExternalStore } from 'react'
import { Tag } from '../../../components/chat/tag.tsx'
import { useMessaging } from '../../../live/use-messaging.tsx'

/** The key of a thread's draft and attachments. */
export const threadPlace = (channel: string, root: { from: string; id: string }): string =>
  `${channel} ${root.from} ${root.id}`

/** Whether a composer at `place` has text or attachments. A channel includes its threads, whose places begin with its ID. */
export function useHasDraft(place: string): boolean {
  const { unsent, uploads } = useMessaging()
  const isHere = (key: string) => `${key} `.startsWith(`${place} `)
  const hasText = useSyncExternalStore(unsent.subscribe, () => unsent.draftKeys.some(isHere))
  const hasFiles = useSyncExternalStore(uploads.subscribe, () => uploads.destinations.some(isHere))
  return hasText || hasFiles
}

export const DraftMark = ({ place }: { place: string }) =>
  useHasDraft(place) && (
    <Tag>
      <PencilAltIcon />
      {t`Draft`}
    </Tag>
  )
