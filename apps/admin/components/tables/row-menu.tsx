'use client'

import { t } from '@lingui/core/macro'
import { EllipsisHIcon } from '@patternfly/react-icons/dist/esm/icons/ellipsis-h-icon'
import { ActionsColumn, type IAction } from '@patternfly/react-table'
import css from './table.module.css'

/** The actions of a table row. PatternFly's own toggle would compute hundreds of custom properties per row. */
export function RowMenu({ items }: { items: IAction[] }) {
  if (items.length === 0) return null
  return (
    <ActionsColumn
      items={items}
      actionsToggle={({ toggleRef, isOpen, onToggle }) => (
        <button
          ref={toggleRef}
          type="button"
          className={css.iconButton}
          aria-label={t`Actions`}
          aria-expanded={isOpen}
          onClick={onToggle}
        >
          <EllipsisHIcon />
        </button>
      )}
    />
  )
}
