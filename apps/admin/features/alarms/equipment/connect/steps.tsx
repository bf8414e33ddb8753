import { t } from '@lingui/core/macro'
import css from './connect.module.css'

const titles = [t`Protocol`, t`Details`, t`First alarm`]

export function Steps({ current }: { current: 1 | 2 | 3 }) {
  return (
    <ol className={css.steps}>
      {titles.map((title, index) => (
        <li key={title} aria-current={index + 1 === current && 'step'} data-reached={index < current}>
          {title}
        </li>
      ))}
    </ol>
  )
}
