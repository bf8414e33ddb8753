'use client'

import { Card, CardBody, CardTitle } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import css from './source.module.css'

export const Section = ({ title, children }: { title: string; children: ReactNode }) => (
  <Card>
    <CardTitle component="h2">{title}</CardTitle>
    <CardBody className={css.section ?? ''}>{children}</CardBody>
  </Card>
)
