import { t } from '@lingui/core/macro'

/** The chat's empty frame. It is in the prerendered HTML, so it appears before any script runs. */
export function ChatSkeleton() {
  return (
    <div className="hf-skeleton">
      <span className="hf-spinner" role="progressbar" aria-label={t`Loading`} />
    </div>
  )
}
