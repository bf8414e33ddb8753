import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import type { ReactNode } from 'react'
import css from './urgent.module.css'

/** A red badge with a warning sign, so that it does not rely on colour. */
export function UrgentMark({ children }: { children: ReactNode }) {
  return (
    <span className={css.mark}>
      <ExclamationTriangleIcon />
      {children}
    </span>
  )
}
