'use client'

import type { SessionView } from '@holdfast/api/contract/auth'
import type { PersonDetail } from '@holdfast/api/contract/people'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Label, LabelGroup, List, ListItem } from '@patternfly/react-core'
import { TargetHistory } from '../../../components/audit/target-history.tsx'
import { DetailPart } from '../../../components/details/detail-part.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { Link } from '../../../components/link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { paths } from '../../../lib/paths.ts'
import { platformOf } from '../../../lib/text/platform-of.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { describeUserAgent } from '../../../lib/user-agent.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { factorTitles } from '../factors/factor-titles.ts'
import { sourceText } from '../identities/providers.ts'
import { ClosedHistory } from './closed-history.tsx'
import { PersonIdentities } from './identities/person-identities.tsx'
import { PersonProfile } from './person-profile.tsx'

function Session({ session }: { session: SessionView }) {
  return (
    <ListItem>
      <span dir="auto" title={session.userAgent}>
        {session.deviceName ?? describeUserAgent(session.userAgent)}
      </span>
      {session.current && (
        <Label isCompact>
          <Trans>Current</Trans>
        </Label>
      )}
      <div className="hf-subtle">
        <Trans>
          From {ph({ address: session.remote })}, started <RelativeTime at={session.createdAt} />, expires{' '}
          <RelativeTime at={session.expiresAt} />
        </Trans>
      </div>
    </ListItem>
  )
}

/** Everything about one person. */
export function PersonDetailView({ person }: { person: PersonDetail }) {
  const may = useAllowed()
  const isLinked = person.providers.length > 0
  const channels = person.channels.filter((channel) => channel.kind !== 'direct')
  return (
    <>
      <Facts
        label={t`Person`}
        facts={[
          { term: t`Login name`, value: person.name },
          { term: t`Role`, value: roleTitles[person.role] },
          { term: t`Source`, value: isLinked && sourceText(person.providers) },
          {
            term: t`Kind`,
            value: person.isProgram ? (
              <Link href={paths.equipment(person.id)}>{t`Source or program`}</Link>
            ) : (
              person.kind === 'service' && t`Service account`
            ),
          },
          {
            term: t`Lockout ends`,
            value: person.lockedUntil !== null && <RelativeTime at={person.lockedUntil} />,
          },
          { term: t`Password`, value: person.mustChange && t`Must be changed at next sign-in` },
          { term: t`Second factor`, value: person.factors.map((kind) => factorTitles[kind]).join(', ') },
          {
            term: t`Older messages`,
            value: person.pastClosedAt !== null && <ClosedHistory person={person} />,
          },
          { term: t`Last seen`, value: <RelativeTime at={person.lastSeenAt} /> },
          { term: t`Added`, value: <RelativeTime at={person.createdAt} /> },
          {
            term: t`Conversation`,
            value: may('channels.direct') && person.status === 'active' && (
              <Link href={paths.direct(person.id)}>
                <Trans>Send a message</Trans>
              </Link>
            ),
          },
        ]}
      />
      <PersonProfile person={person} />
      {isLinked && may('identities.list') && <PersonIdentities personId={person.id} />}
      <DetailPart title={t`Groups`} isEmpty={person.groups.length === 0 ? t`No groups.` : null}>
        <LabelGroup aria-label={t`Groups`} numLabels={12}>
          {person.groups.map((group) => (
            <Label key={group.id} color="blue" textMaxWidth="14rem">
              {group.name}
            </Label>
          ))}
        </LabelGroup>
      </DetailPart>
      <DetailPart title={t`Channels`} isEmpty={channels.length === 0 ? t`No channels.` : null}>
        <LabelGroup aria-label={t`Channels`} numLabels={12}>
          {channels.map((channel) => (
            <Label key={channel.id} variant="outline" textMaxWidth="14rem">
              {channel.name}
            </Label>
          ))}
        </LabelGroup>
      </DetailPart>
      <DetailPart title={t`Devices`} isEmpty={person.devices.length === 0 ? t`No devices.` : null}>
        <List isPlain isBordered>
          {person.devices.map((device) => (
            <ListItem key={device.id}>
              <Link href={paths.devices(device.id)}>{device.name}</Link>{' '}
              <StatusLabel status={device.status} />
              <div className="hf-subtle">
                {device.platform !== '' && `${platformOf(device)} · `}
                <Trans>
                  Last seen <RelativeTime at={device.lastSeenAt} />
                </Trans>
              </div>
            </ListItem>
          ))}
        </List>
      </DetailPart>
      <DetailPart title={t`Sessions`} isEmpty={person.sessions.length === 0 ? t`No active sessions.` : null}>
        <List isPlain isBordered>
          {person.sessions.map((session) => (
            <Session key={session.id} session={session} />
          ))}
        </List>
      </DetailPart>
      {may('audit.search') && <TargetHistory target={person.id} />}
    </>
  )
}
