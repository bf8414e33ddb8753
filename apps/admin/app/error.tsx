'use client'

import { PageFailure } from '../components/failures/page-failure.tsx'

/** Any page that throws while it draws: says so and offers to draw it again; it has no shell around it. */
export default function ErrorPage({ error, reset }: { error: Error; reset: () => void }) {
  return (
    <main className="hf-entry">
      <PageFailure error={error} onRetry={reset} />
    </main>
  )
}
