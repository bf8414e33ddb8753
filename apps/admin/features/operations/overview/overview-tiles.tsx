'use client'

import { t } from '@lingui/core/macro'
import { Icon } from '@patternfly/react-core'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { Link } from '../../../components/link.tsx'
import { useAllowed } from '../../../session/use-session.ts'
import type { Tile } from './board.ts'
import css from './overview.module.css'

/** One tile per subject. Only trouble has a colour, and an icon for people who do not see it. */
export function OverviewTiles({ tiles }: { tiles: Tile[] }) {
  const may = useAllowed()
  return (
    <div className={css.tiles}>
      {tiles.map(({ key, title, value, detail, condition, path, action }) => (
        <section key={key} aria-label={title}>
          <h2>{may(action) ? <Link href={path}>{title}</Link> : title}</h2>
          <p className={css.value}>
            {(condition === 'warning' || condition === 'danger') && (
              <Icon status={condition} role="img" aria-label={t`Needs attention`}>
                {condition === 'danger' ? <ExclamationCircleIcon /> : <ExclamationTriangleIcon />}
              </Icon>
            )}
            {value}
          </p>
          <p className="hf-subtle">{detail}</p>
        </section>
      ))}
    </div>
  )
}
