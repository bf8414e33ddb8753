'use client'

import { lazy, type ReactNode, useState } from 'react'
import { OnDemand } from '../failures/on-demand.tsx'

const LanguageDialog = lazy(() => import('./language-dialog.tsx'))

/** Render `dialog` outside the menu that opens it. */
export function useLanguageDialog(): { open: () => void; dialog: ReactNode } {
  const [isOpen, setOpen] = useState(false)
  return {
    open: () => setOpen(true),
    dialog: isOpen && (
      <OnDemand onFailure={() => setOpen(false)}>
        <LanguageDialog onClose={() => setOpen(false)} />
      </OnDemand>
    ),
  }
}
