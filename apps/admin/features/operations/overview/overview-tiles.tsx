'use client'

import { Link } from '../../../components/link.tsx'
import { useAllowed } from '../../../session/use-session.ts'
import type { Tile } from './board.ts'
import css from './overview.module.css'

/** One tile per subject. A tile shows a reading and never warns, because the list of problems does. */
export function OverviewTiles({ tiles }: { tiles: Tile[] }) {
  const may = useAllowed()
  return (
    <div className={css.tiles}>
      {tiles.map(({ key, title, value, detail, path, action }) => (
        <section key={key} aria-label={title}>
          <h2>{may(action) ? <Link href={path}>{title}</Link> : title}</h2>
          <p className={css.value}>{value}</p>
          <p className="hf-subtle">{detail}</p>
        </section>
      ))}
    </div>
  )
}
