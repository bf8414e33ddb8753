'use client'
import { datesOf } from '@holdfast/api/contract/date-text'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { parseSearchQuery, type QueryProblem, unknownFilterIn } from '@holdfast/api/contract/search-query'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { type KeyboardEvent, useEffect, useRef, useState } from 'react'
import { isInputMethodKey } from '../../../components/chat/input-method.ts'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { SidePanel } from '../../../components/chat/side-panel.tsx'
import { comboboxProps } from '../../../components/headless/option.ts'
import { OptionList } from '../../../components/headless/option-list.tsx'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { failureOf } from '../../../lib/errors.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { useKeepSearch, useSearchWords } from '../../../session/use-search-words.ts'
import { DestinationRow } from './destination-row.tsx'
import { type Destination, findDestinations } from './destinations.ts'
import find from './find.module.css'
import css from './search.module.css'
import { FilterHints, typedFilter, useCompletions } from './search-filters.tsx'
import { SearchResults } from './search-results.tsx'
import { useDestinations, useGoTo } from './use-destinations.ts'

const maxNameMatches = 4

/** The query's key is in the address, so that Back returns to the results after a phone has opened one. */
function putInAddress(key: string): void {
  const address = new URL(window.location.href)
  if (address.searchParams.get('panel') !== 'search') return
  address.searchParams.set('query', key)
  changeQuery(address, { replace: true })
}

/** The arrow keys lead from the field through the results, unless the field's suggestions use them. */
function moveThroughResults(event: KeyboardEvent<HTMLElement>): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
  if (step === undefined || event.defaultPrevented || isInputMethodKey(event.nativeEvent)) return
  const stops = [
    ...event.currentTarget.querySelectorAll<HTMLElement>('[role=combobox], li > button:not(search *)'),
  ]
  const next = stops[stops.indexOf(event.target as HTMLElement) + step]
  if (next === undefined) return
  event.preventDefault()
  next.focus()
}

export function SearchPanel({ channel }: { channel: ChannelState | undefined }) {
  const query = useSearchWords('query')
  return query !== null && <Search channel={channel} query={query.slice(0, limits.searchLength).trim()} />
}

function Search({ channel, query }: { channel: ChannelState | undefined; query: string }) {
  const keepSearch = useKeepSearch()
  const [text, setText] = useState(query)
  const input = useRef<HTMLInputElement>(null)
  const submitted = useRef<string>(null)
  useEffect(() => {
    // Otherwise the quick switcher or the browser's history has changed the address.
    if (query === submitted.current) return
    submitted.current = query
    setText(query)
    input.current?.focus()
  }, [query])
  const submit = useRef((next: string) => {
    if (submitted.current === next.trim()) return
    submitted.current = next.trim()
    void keepSearch(next.trim()).then(putInAddress)
  }).current
  const settled = useSettled(text)
  // A half-typed filter would only produce errors.
  useEffect(() => void (typedFilter(settled) === undefined && submit(settled)), [settled, submit])

  const change = (next: string) => {
    setText(next.slice(0, limits.searchLength))
    input.current?.focus()
  }
  const destinations = useDestinations()
  const options = useCompletions(text, destinations, change)
  const { words, problem } = parseSearchQuery(query)
  const unknown = unknownFilterIn(query)
  return (
    <SidePanel title={t`Search`} onKeyDown={moveThroughResults}>
      <search className={css.top}>
        <form
          onSubmit={(event) => {
            event.preventDefault()
            submit(text)
          }}
        >
          <input
            {...comboboxProps(options.length > 0)}
            ref={input}
            dir="auto"
            enterKeyHint="search"
            aria-label={t`Search messages, files and people`}
            placeholder={t`Search messages, files and people`}
            maxLength={limits.searchLength}
            value={text}
            onChange={({ target }) => setText(target.value)}
          />
        </form>
        {options.length > 0 ? (
          <OptionList
            field={input}
            label={t`Suggestions`}
            text={text}
            options={options}
            className={find.options}
            optionClassName={find.row}
          />
        ) : (
          <FilterHints text={text} channel={channel} isCompact={query !== ''} onChange={change} />
        )}
      </search>
      {problem !== null ? (
        <p className={find.problem} role="alert">
          {problemText(problem)}
        </p>
      ) : (
        query !== '' && (
          <>
            {unknown !== undefined && (
              <p className={css.note} role="status">
                {t`“${{ name: unknown }}:” is not a filter, so it is searched for as text. The filters are listed above.`}
              </p>
            )}
            {words === query && <NameMatches found={findDestinations(destinations, words)} />}
            <SearchResults query={query} />
          </>
        )
      )}
    </SidePanel>
  )
}

function problemText({ filter, value }: QueryProblem): string {
  if (filter === '-') return t`A minus sign excludes only words and phrases, not filters.`
  const [first, second] = datesOf(value) ?? []
  if (filter !== 'has' && first !== undefined && second !== undefined)
    return t`“${value}” is ambiguous. Write ${first} or ${second}.`
  return filter === 'has'
    ? t`“has:${value}” is not a filter. Use has:file, or put the text in quotes to search for it.`
    : t`“${value}” is not a valid date. Use YYYY-MM-DD, “today” or “yesterday”, or put the text in quotes to search for it.`
}

function NameMatches({ found }: { found: Destination[] }) {
  const { goTo, error } = useGoTo((channel) => showMessage(channel, null))
  if (found.length === 0) return null
  return (
    <>
      <h3 className={css.heading}>
        <Trans>People and channels</Trans>
      </h3>
      {error !== null && (
        <p className={find.problem} role="alert">
          {failureOf(error).text}
        </p>
      )}
      <ul className={find.options} aria-label={t`People and channels`}>
        {found.slice(0, maxNameMatches).map((each) => (
          <li key={each.id}>
            <button type="button" className={find.row} onClick={() => goTo(each)}>
              <DestinationRow destination={each} />
            </button>
          </li>
        ))}
      </ul>
    </>
  )
}
