'use client'
import { activeFaultStates, type FaultState, sumOfCounts } from '@holdfast/api/contract/fault-list'
import { limits } from '@holdfast/api/contract/limits'
import type { Priority } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import { useEffect, useEffectEvent, useState } from 'react'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { formatNumber } from '../../../lib/format.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useLive } from '../../../live/use-messaging.tsx'
import { useKeepSearch } from '../../../session/use-search-words.ts'
import { priorityNames, stateNames } from '../card/state-label.tsx'
import css from './list.module.css'
import { changeList, isFiltered, type ListAddress, noFilters } from './list-address.ts'
import type { Faults } from './use-faults.ts'

export function listName(state: FaultState | undefined): string {
  if (state === undefined) return t({ message: 'Active', context: 'list of faults' })
  return state === 'ended' ? t({ message: 'History', context: 'list of faults' }) : stateNames[state]
}

export function StateTabs({ address, counts }: { address: ListAddress } & Pick<Faults, 'counts'>) {
  return (
    <nav className={css.tabs} aria-label={t`Alarm states`}>
      {[undefined, ...activeFaultStates, 'ended' as const].map((state) => {
        const count = state === 'ended' ? undefined : state ? counts[state] : sumOfCounts(counts)
        return (
          <button
            key={state ?? ''}
            type="button"
            aria-current={state === address.state}
            onClick={() => changeList({ state })}
          >
            {listName(state)}{' '}
            {count !== undefined && (
              <span data-state={count > 0 ? state : undefined}>{formatNumber(count)}</span>
            )}
          </button>
        )
      })}
    </nav>
  )
}

export function ListFilters({ address, sources = [] }: { address: ListAddress; sources: Faults['sources'] }) {
  const { priority, conversation, source } = address
  const [isExpanded, setExpanded] = useState(Boolean(priority ?? conversation ?? source))
  const channels = [...useLive((state) => state.channels).values()]
    .map((channel): Option => [channel.id, channelTitle(channel)])
    .sort((a, b) => a[1].localeCompare(b[1]))
  return (
    // biome-ignore lint/a11y/useSemanticElements: Safari 16 lacks the element
    <div role="search" className={css.filters} data-expanded={isExpanded} aria-label={t`Filters`}>
      <SearchField text={address.text ?? ''} />
      <TextButton
        aria-expanded={isExpanded}
        onClick={() => setExpanded(!isExpanded)}
      >{t`Filters`}</TextButton>
      <Choice
        label={t`Priority`}
        all={t`All priorities`}
        value={priority}
        options={Object.entries(priorityNames)}
        onChange={(value) => changeList({ priority: value as Priority })}
      />
      <Choice
        label={t`Channel`}
        all={t`All your conversations`}
        value={conversation}
        options={channels}
        onChange={(value) => changeList({ conversation: value })}
      />
      <Choice
        label={t`Source`}
        all={t`All sources`}
        value={source}
        options={sources.map(({ id, displayName }) => [id, displayName])}
        onChange={(value) => changeList({ source: value })}
      />
      {isFiltered(address) && (
        <TextButton
          onClick={({ currentTarget }) => {
            // The button is about to disappear.
            currentTarget.parentElement?.querySelector('select')?.focus()
            changeList(noFilters)
          }}
        >{t`Clear filters`}</TextButton>
      )}
    </div>
  )
}

function SearchField({ text }: { text: string }) {
  // Null unless the person is typing. Only typing changes the address; otherwise the field follows it.
  const [draft, setDraft] = useState<string | null>(null)
  const settled = useSettled(draft)
  const keepSearch = useKeepSearch()
  const apply = useEffectEvent(async () => {
    const words = settled?.trim()
    if (words === undefined || words === text) return
    changeList({ text: undefined, search: words && (await keepSearch(words)) }, { replace: true })
  })
  const follow = useEffectEvent(() => text !== settled?.trim() && setDraft(null))
  // biome-ignore lint/correctness/useExhaustiveDependencies: after each pause in typing
  useEffect(() => void apply(), [settled])
  // biome-ignore lint/correctness/useExhaustiveDependencies: after Back or "Clear filters"
  useEffect(() => void follow(), [text])
  return (
    <input
      type="search"
      autoComplete="off"
      dir="auto"
      aria-label={t`Search alarms`}
      placeholder={t`Search alarms`}
      maxLength={limits.searchLength}
      value={draft ?? text}
      onChange={({ target }) => setDraft(target.value)}
    />
  )
}

type Option = [value: string, label: string]

interface ChoiceProps {
  label: string
  /** The label of the empty choice. */
  all: string
  value: string | undefined
  options: Option[]
  onChange(value: string): void
}

function Choice({ label, all, value = '', options, onChange }: ChoiceProps) {
  // A value from the address must not look like no filter.
  const isUnknown = value !== '' && !options.some(([each]) => each === value)
  return (
    <select aria-label={label} value={value} onChange={({ target }) => onChange(target.value)}>
      <option value="">{all}</option>
      {isUnknown && <option>{value}</option>}
      {options.map(([each, name]) => (
        <option key={each} value={each}>
          {name}
        </option>
      ))}
    </select>
  )
}
