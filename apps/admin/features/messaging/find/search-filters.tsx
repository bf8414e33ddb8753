'use client'
/** Help with the filters of a query: buttons that add one, and completions of its value. */
import type { ChannelState } from '@holdfast/api/contract/frames'
import { filterText, type QueryToken, queryTokens } from '@holdfast/api/contract/search-query'
import { t } from '@lingui/core/macro'
import { useMemo } from 'react'
import type { Option } from '../../../components/headless/option.ts'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { DestinationRow } from './destination-row.tsx'
import { type Destination, findDestinations } from './destinations.ts'
import find from './find.module.css'
import css from './search.module.css'

const maxCompletions = 6

/** The filter at the end of the text, unless a space has completed it. */
export function typedFilter(text: string): QueryToken | undefined {
  const last = queryTokens(text).at(-1)
  return last?.filter && last.end === text.length ? last : undefined
}

/** The value of `from:` or `in:`. The `person` of a group conversation has the name `anna,@ben`. */
const referenceOf = ({ id, name, person }: Pick<Destination, 'id' | 'name' | 'person'>): string =>
  person ? `@${person.name}` : name === null ? id : `#${name}`

function localDay(): string {
  const now = new Date()
  return new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().slice(0, 10)
}

export function useCompletions(
  text: string,
  destinations: readonly Destination[],
  onChange: (text: string) => void,
): Option[] {
  const { people } = useDirectory()
  const senders = useMemo(
    () =>
      people.map(
        (person): Destination => ({
          ...{
            type: 'person',
            id: person.id,
            kind: 'direct',
            title: person.displayName,
            name: person.name,
            person,
          },
          ...{ unread: 0, isArchived: false, lastAt: 0 },
        }),
      ),
    [people],
  )
  const token = typedFilter(text)
  if (!token?.filter) return []
  const { filter, value, start } = token
  const option = (key: string, content: Option['content']): Option => ({
    key,
    content,
    choose: () => onChange(`${text.slice(0, start)}${filterText(filter, key)} `),
  })
  const keywords = { from: ['me'], in: [], has: ['file'] }[filter as string] ?? [
    'today',
    'yesterday',
    localDay(),
  ]
  const named =
    filter === 'from'
      ? senders
      : filter === 'in'
        ? destinations.filter(({ type }) => type === 'conversation')
        : []
  const options = [
    ...keywords
      .filter((word) => word.startsWith(value.toLowerCase()))
      .map((word) => option(word, <span className={find.name}>{filterText(filter, word)}</span>)),
    ...findDestinations(named, value)
      .slice(0, maxCompletions)
      .map((each) => option(referenceOf(each), <DestinationRow destination={each} hasNote={false} />)),
  ]
  // The value is complete, and Enter starts the search.
  return options.some(({ key }) => key === value.toLowerCase()) ? [] : options
}

interface FilterHintsProps {
  text: string
  channel: ChannelState | undefined
  /** Without the descriptions, to leave room for results. */
  isCompact: boolean
  onChange: (text: string) => void
}

export function FilterHints({ text, channel, isCompact, onChange }: FilterHintsProps) {
  const here = channel && referenceOf({ ...channel, ...(channel.peer && { person: channel.peer }) })
  const hints = [
    ...(here === undefined || isCompact ? [] : [[`${filterText('in', here)} `, t`In this conversation`]]),
    ['from:', t`Sent by a person`],
    ['in:', t`In a channel or direct conversation`],
    ['has:file ', t`With an attached file`],
    ['before:', t`Before a date`],
    ['after:', t`After a date`],
    ['on:', t`On a date`],
    ...(isCompact
      ? []
      : [
          ['"', t`Words in this order: "pump 3"`],
          ['-', t`Without a word: pump -test`],
        ]),
  ]
  return (
    <ul className={css.hints} data-compact={isCompact} aria-label={t`Search filters`}>
      {hints.map(([filter, description]) => (
        <li key={filter}>
          <button
            type="button"
            title={description}
            onClick={() => onChange(`${text.trimEnd()} ${filter}`.trimStart())}
          >
            <code dir="ltr">{filter}</code> {!isCompact && <span>{description}</span>}
          </button>
        </li>
      ))}
    </ul>
  )
}
