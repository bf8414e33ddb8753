'use client'

import type { CardSettings, NetworkView } from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import { Card, CardBody, CardHeader, CardTitle } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { clientIdLabels, routeText } from './card-dialog.tsx'

type CardView = NetworkView['cards'][number]

const modes: Record<CardSettings['mode'], string> = { dhcp: 'DHCP', static: t`Static`, off: t`Disabled` }

const lines = (values: readonly string[] = []) =>
  values.length > 0 && values.map((each) => <div key={each}>{each}</div>)
const warning = (text: string) => <StatusLabel status="warning">{text}</StatusLabel>

function linkState({ hasLink, isMissing, speed, settings }: CardView, isMember: boolean): ReactNode {
  if (hasLink) return speed === null ? t`Up` : t`Up, ${speed} Mbit/s`
  if (isMissing) return warning(t`Card not detected`)
  return isMember || settings?.mode === 'static' ? warning(t`No link`) : t`No link`
}

function bondState({ bond, hasLink }: CardView, isMember: boolean): ReactNode {
  if (bond === undefined) return isMember && warning(t`Not joined`)
  const { name } = bond
  if (!hasLink) return name
  return bond.isActive ? t`${name}, active` : t`${name}, standby`
}

/** A backup card has no action, because its primary card holds the bond's settings. */
export function CardFacts({ card, view, action }: { card: CardView; view: NetworkView; action: ReactNode }) {
  const { name, mac, addresses, settings } = card
  const primary = view.cards.find((other) => other.settings?.backups?.includes(mac))
  const backups = view.cards.filter((other) => settings?.backups?.includes(other.mac))
  const isMember = primary !== undefined || backups.length > 0
  const clientId = settings?.mode === 'dhcp' && (settings.clientId ?? view.defaultClientId)
  const own = [
    { term: t`Backup cards`, value: lines(backups.map((each) => each.name)) },
    { term: t`Mode`, value: settings && modes[settings.mode] },
    { term: t`Client identifier`, value: clientId && clientIdLabels[clientId] },
    { term: t`IP addresses`, value: lines(addresses) || lines(settings?.addresses) || t`None` },
    { term: t`Gateway`, value: settings?.gateway },
    { term: t`DNS servers`, value: lines(settings?.dns) },
    { term: t`Search domains`, value: lines(settings?.searchDomains) },
    { term: t`VLAN ID`, value: settings?.vlan },
    { term: t`Static routes`, value: lines(settings?.routes.map(routeText)) },
  ]
  return (
    <Card component="section" aria-label={name}>
      <CardHeader actions={{ actions: primary === undefined && action, hasNoOffset: true }}>
        <CardTitle component="h2">{name}</CardTitle>
      </CardHeader>
      <CardBody>
        <Facts
          label={name}
          facts={[
            { term: t`Link`, value: linkState(card, isMember) },
            { term: t`MAC address`, value: mac },
            { term: t`Bond`, value: bondState(card, isMember) },
            ...(primary === undefined ? own : [{ term: t`Backup for`, value: primary.name }]),
          ]}
        />
      </CardBody>
    </Card>
  )
}
