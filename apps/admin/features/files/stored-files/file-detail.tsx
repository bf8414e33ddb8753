'use client'

import type { StoredFileDetail } from '@holdfast/api/contract/stored-files'
import { plural, t } from '@lingui/core/macro'
import { List, ListItem } from '@patternfly/react-core'
import { DetailPart } from '../../../components/details/detail-part.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { Link } from '../../../components/link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { formatBytes } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'

type Use = StoredFileDetail['uses'][number]

/** Everything about one file but its content. */
export function FileDetail({ file }: { file: StoredFileDetail }) {
  const { uses, messages, copies, fetched } = file
  return (
    <>
      <Facts
        label={t`File`}
        facts={[
          {
            term: t`Name`,
            value: file.name === null && t`Visible only to people who can read a message with this file`,
          },
          { term: t`Quarantine reason`, value: file.held },
          { term: t`Type`, value: file.type },
          { term: t`Size`, value: formatBytes(file.size) },
          {
            term: t`Sent by`,
            value: (
              <Link href={paths.people(file.personId)} dir="auto">
                {file.personName}
              </Link>
            ),
          },
          { term: t`Uploaded`, value: <RelativeTime at={file.at} /> },
        ]}
      />
      <DetailPart title={t`Replicas`}>
        <List isPlain isBordered>
          {copies.map(({ node, isHere }) => (
            <ListItem key={node}>
              {node} <Copy isHere={isHere} />
            </ListItem>
          ))}
        </List>
      </DetailPart>
      <DetailPart
        title={t`Messages`}
        isEmpty={messages === 0 ? t`Not sent yet. Unsent files are deleted after 1 day.` : null}
      >
        <List isPlain isBordered>
          {uses.map((use, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: most messages are not named
            <ListItem key={at}>
              <UseText use={use} />
              <div className="hf-subtle">
                <RelativeTime at={use.at} />
              </div>
            </ListItem>
          ))}
        </List>
        {messages > uses.length && (
          <span className="hf-subtle">
            {plural(
              { count: messages - uses.length },
              { one: 'and # older message', other: 'and # older messages' },
            )}
          </span>
        )}
      </DetailPart>
      <DetailPart title={t`Downloaded by`} isEmpty={fetched.length === 0 ? t`No downloads yet.` : null}>
        <List isPlain isBordered>
          {fetched.map(({ personId, personName, at }) => (
            <ListItem key={personId}>
              <span dir="auto">{personName}</span>
              <div className="hf-subtle">
                <RelativeTime at={at} />
              </div>
            </ListItem>
          ))}
        </List>
      </DetailPart>
    </>
  )
}

function Copy({ isHere }: { isHere: boolean | null }) {
  if (isHere === null) return <StatusLabel status="unreachable" />
  return isHere ? <StatusLabel status="ok" /> : <StatusLabel status="warning">{t`Missing`}</StatusLabel>
}

function UseText({ use: { channelId, channelTitle, seq } }: { use: Use }) {
  const title = channelTitle ?? t`Direct message`
  if (channelId === null) return title
  return (
    <Link href={seq === null ? paths.channels(channelId) : paths.message(channelId, seq)} dir="auto">
      {title}
    </Link>
  )
}
