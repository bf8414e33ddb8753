import { Card, CardBody, type CardProps, CardTitle } from '@patternfly/react-core'
import type { ReactNode } from 'react'

interface TitledCardProps extends Omit<CardProps, 'title' | 'ref'> {
  title: ReactNode
  /** A sentence below the title. */
  description?: ReactNode
}

/** A section of a console page, under a heading of its own. */
export function TitledCard({ title, description, children, ...card }: TitledCardProps) {
  return (
    <Card {...card}>
      <CardTitle component="h2">
        {title}
        {description && <p className="hf-subtle hf-lead">{description}</p>}
      </CardTitle>
      <CardBody>{children}</CardBody>
    </Card>
  )
}
