import { Title } from '@patternfly/react-core'
import type { ReactNode } from 'react'

interface DetailPartProps {
  title: string
  /** What to say when there is nothing; null: there is something. */
  isEmpty?: string | null
  children: ReactNode
}

/** A part of a detail under a heading of its own. */
export function DetailPart({ title, isEmpty = null, children }: DetailPartProps) {
  return (
    <section>
      <Title headingLevel="h3" size="md">
        {title}
      </Title>
      {isEmpty === null ? children : <span className="hf-subtle">{isEmpty}</span>}
    </section>
  )
}
