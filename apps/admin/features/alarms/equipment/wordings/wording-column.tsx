import { t } from '@lingui/core/macro'
import type { Column } from '../../../../components/tables/data-table.tsx'
import css from '../source/source.module.css'

export const wordingColumn: Column<{ text: string }> = {
  key: 'text',
  title: t`Wording`,
  modifier: 'breakWord',
  cell: ({ text }) => (
    <div className={css.text} dir="auto">
      {text}
    </div>
  ),
}
