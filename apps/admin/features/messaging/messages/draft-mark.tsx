'use client'
import { t } from '@lingui/core/macro'
import { PencilAltIcon } from '@patternfly/react-icons/dist/esm/icons/pencil-alt-icon'
import { Tag } from '../../../components/chat/tag.tsx'
import { hasContent } from '../../../live/outbox/draft.ts'
import { useOutbox } from '../../../live/outbox/use-outbox.ts'

/** The key of a thread's draft and attachments. */
export const threadPlace = (channel: string, root: { from: string; id: string }): string =>
  `${channel} ${root.from} ${root.id}`

/** Whether a composer at `place` has text or attachments. A channel includes its threads, whose places begin with its ID. */
export const useHasDraft = (place: string): boolean =>
  useOutbox(({ drafts }) =>
    Object.entries(drafts).some(([key, draft]) => `${key} `.startsWith(`${place} `) && hasContent(draft)),
  )

export const DraftMark = ({ place }: { place: string }) =>
  useHasDraft(place) && (
    <Tag>
      <PencilAltIcon />
      {t`Draft`}
    </Tag>
  )
