'use client'
import { limits } from '@holdfast/api/contract/limits'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { BullhornIcon } from '@patternfly/react-icons/dist/esm/icons/bullhorn-icon'
import { UserClockIcon } from '@patternfly/react-icons/dist/esm/icons/user-clock-icon'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { useQuery } from '@tanstack/react-query'
import { type RefObject, useLayoutEffect, useMemo, useState } from 'react'
import { OptionList } from '../../../components/headless/option-list.tsx'
import { trpc } from '../../../lib/api.ts'
import { isPaged } from '../../../live/channels/member-pages.ts'
import { useMembers } from '../../../live/channels/use-members.ts'
import { holderNames } from '../../../live/duty/duty-text.ts'
import { servesChannel } from '../../../live/duty/roles.ts'
import { useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import { AuthorDisc } from '../../../live/people/author.tsx'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import css from '../mentions/mentions.module.css'
import { type Audience, type Candidate, candidatesFor, type Unreached, unreachedBy } from './candidates.ts'
import { applyEdit, completionEdit, mentionAt } from './editing.ts'
import { shortcutAt } from './shortcuts.ts'
import { type Suggestion, useShortcuts } from './use-shortcuts.tsx'

type FieldRef = RefObject<HTMLTextAreaElement | null>

/** The list of a large channel changes with every receipt. */
const membersDelayMs = 60_000
const shownWarnings = 3

/** Null until the members are known. Those of a large channel are loaded only for a draft with a mention. */
function useAudience(channel: string, hasMention: boolean): Audience | null {
  const me = useLive((state) => state.me?.id)
  const { detail } = useMembers(channel)
  const isLarge = detail !== undefined && isPaged(detail)
  const whole = useQuery(
    trpc.channels.get.queryOptions(
      { id: channel },
      { enabled: isLarge && hasMention, meta: { delayMs: membersDelayMs } },
    ),
  )
  const { people } = useDirectory({ enabled: hasMention })
  // Until the list arrives everyone is suggested, so that Enter completes a name instead of sending half of it.
  const members = isLarge ? (whole.data?.members ?? people) : detail?.members
  const query = trpc.groups.list.queryOptions({ limit: limits.listRows }, { enabled: hasMention })
  const groups = useQuery(query).data?.rows
  const duty = useDutyRoles().roles
  const roles = useMemo(
    () => duty.map((role) => ({ ...role, fallsBack: servesChannel(role, channel) })),
    [duty, channel],
  )
  return useMemo(
    () => (members === undefined ? null : { me, members, people, groups: groups ?? [], roles }),
    [me, members, people, groups, roles],
  )
}

/** The caret's offset in the field; null: the field has no focus, or text is selected. */
function useCaret(inputRef: FieldRef, text: string): number | null {
  const [caret, setCaret] = useState<number | null>(null)
  // biome-ignore lint/correctness/useExhaustiveDependencies: the caret moves with the text
  useLayoutEffect(() => {
    const field = inputRef.current
    if (field === null) return
    const read = () => {
      const { selectionStart: start, selectionEnd: end } = field
      setCaret(document.activeElement === field && start === end ? start : null)
    }
    read()
    const events = ['selectionchange', 'keyup', 'click', 'focus', 'blur']
    for (const name of events) field.addEventListener(name, read)
    return () => {
      for (const name of events) field.removeEventListener(name, read)
    }
  }, [inputRef, text])
  return caret
}

/**
 * Suggests people after `@`, channels after `#` and emoji after `:`, and warns of mentioned people who are not in the channel.
 * It follows the ARIA combobox pattern, except for the role, which a multi-line field may not have.
 */
export function Completion({
  channel,
  text,
  inputRef,
}: {
  channel: string
  text: string
  inputRef: FieldRef
}) {
  const audience = useAudience(channel, /[@＠]/.test(text))
  const caret = useCaret(inputRef, text)
  const mention = caret === null ? null : mentionAt(text, caret)
  const shortcut = caret === null ? null : shortcutAt(text, caret)
  const { suggestions, leftover } = useShortcuts(text, shortcut)
  const typed = mention ?? shortcut
  const query = mention?.query
  const place = typed && `${typed.start} ${typed.query}`
  /** Escape closes the list until the typed name changes. */
  const [closedAt, setClosedAt] = useState<string | null>(null)
  if (closedAt !== null && closedAt !== place) setClosedAt(null)
  const found = useMemo(
    () => (audience === null || query === undefined ? [] : candidatesFor(query, audience)),
    [audience, query],
  )
  const unreached = useMemo(() => (audience === null ? [] : unreachedBy(text, audience)), [audience, text])
  const people = found.map((each) => ({
    key: `${each.kind} ${each.name}`,
    text: `@${each.name}`,
    content: <Option candidate={each} />,
  }))
  const candidates = closedAt === null ? [...people, ...suggestions] : []

  const accept = (suggestion: Suggestion) => {
    if (inputRef.current === null || typed === null) return
    applyEdit(inputRef.current, completionEdit(text, typed, suggestion.text))
  }

  return (
    <>
      {candidates.length > 0 && (
        <OptionList
          field={inputRef}
          label={mention ? t`People and groups to mention` : t`Suggestions`}
          text={place ?? ''}
          options={candidates.map((each) => ({ ...each, choose: () => accept(each) }))}
          choosesOnTab
          onEscape={() => setClosedAt(place)}
          className={css.options}
        />
      )}
      <div aria-live="polite" className={css.warnings}>
        {candidates.length === 0 && leftover && (
          <p>
            <button
              type="button"
              onClick={() =>
                inputRef.current && applyEdit(inputRef.current, { ...leftover, text: leftover.emoji })
              }
            >{t`Replace ${{ code: leftover.code }} with ${{ emoji: leftover.emoji }}`}</button>
          </p>
        )}
        {candidates.length === 0 &&
          unreached.slice(0, shownWarnings).map((each) => <Warning key={each.name} unreached={each} />)}
      </div>
    </>
  )
}

function Option({ candidate }: { candidate: Candidate }) {
  const name = <bdi dir="ltr">@{candidate.name}</bdi>
  if (candidate.kind === 'role')
    return (
      <>
        <span className={css.icon}>
          <UserClockIcon />
        </span>
        <strong>{name}</strong> <span>{holderNames(candidate.role.holders)}</span>{' '}
        <small>{t`Duty role`}</small>
      </>
    )
  if ('person' in candidate)
    return (
      <>
        <AuthorDisc author={candidate.person} small />
        <strong dir="auto">{candidate.person.displayName}</strong> <span>{name}</span>{' '}
        {candidate.kind === 'outsider' && <small>{t`Not in this channel`}</small>}
      </>
    )
  return (
    <>
      <span className={css.icon}>{candidate.kind === 'group' ? <UsersIcon /> : <BullhornIcon />}</span>
      <strong>{name}</strong>{' '}
      <span>
        {candidate.kind === 'group'
          ? plural(candidate.size, { one: 'Group of # person', other: 'Group of # people' })
          : t`Everyone in this channel`}
      </span>
    </>
  )
}

function Warning({ unreached }: { unreached: Unreached }) {
  const { name } = unreached
  if (unreached.kind === 'role') {
    const texts = {
      fallback: t`Nobody here is on duty as ${name}, so the mention notifies the whole channel.`,
      vacant: t`Nobody is on duty as ${name}, so the mention reaches nobody.`,
      outside: t`No holder of ${name} is in this channel, so the mention reaches nobody.`,
    }
    return <p>{texts[unreached.cause]}</p>
  }
  return (
    <p>
      {unreached.kind === 'person' ? (
        <Trans>
          <bdi>{name}</bdi> is not in this channel and will not see the message.
        </Trans>
      ) : (
        plural(unreached.outsiders, {
          one: `# person in the group ${name} is not in this channel and will not see the message.`,
          other: `# people in the group ${name} are not in this channel and will not see the message.`,
        })
      )}
    </p>
  )
}
