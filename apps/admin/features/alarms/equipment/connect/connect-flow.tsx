'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { useState } from 'react'
import type { Created } from './create-equipment.ts'
import { DetailsStep } from './details-step.tsx'
import { ProtocolStep } from './protocol-step.tsx'
import type { Route } from './route.ts'
import { TestStep } from './test-step.tsx'

interface ConnectFlowProps {
  /** Skips the protocol step. */
  route?: Route
  address?: string
  /** Existing equipment, which is only tested. */
  program?: ProgramView
  onClose: () => void
}

/** 1. Protocol and site · 2. name, address, channel and alarm rule · 3. the equipment's settings, and its first alarm. */
export function ConnectFlow({ route: given, address = '', program, onClose }: ConnectFlowProps) {
  const [route, setRoute] = useState<Route>(given ?? { protocol: 'syslogPort', site: '' })
  const [hasRoute, setHasRoute] = useState(given !== undefined)
  const [created, setCreated] = useState<Created | null>(null)
  const tested = program ?? created?.program
  const choose = (chosen: Route) => {
    setRoute(chosen)
    setHasRoute(true)
  }
  if (!hasRoute) return <ProtocolStep route={route} program={program} onChoose={choose} onClose={onClose} />
  if (tested) return <TestStep route={route} program={tested} created={created} onClose={onClose} />
  return (
    <DetailsStep
      route={route}
      address={address}
      onCreated={setCreated}
      onBack={() => setHasRoute(false)}
      onClose={onClose}
    />
  )
}
