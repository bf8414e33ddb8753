'use client'
import { limits } from '@holdfast/api/contract/limits'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { SearchIcon } from '@patternfly/react-icons/dist/esm/icons/search-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { type KeyboardEvent, useLayoutEffect, useRef, useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { isInputMethodKey } from '../../../components/chat/input-method.ts'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { useOverlay } from '../../../components/dialogs/overlays.ts'
import { useHeadless } from '../../../components/headless/load.ts'
import { comboboxProps, type Option } from '../../../components/headless/option.ts'
import { failureOf } from '../../../lib/errors.ts'
import { useKeepSearch } from '../../../session/use-search-words.ts'
import { DestinationRow } from './destination-row.tsx'
import { findDestinations } from './destinations.ts'
import css from './find.module.css'
import { useDestinations, useGoTo } from './use-destinations.ts'

const maxRows = 8

interface SwitcherProps {
  visited: readonly string[]
  onOpen: (channel: string) => void
  onClose: () => void
}

/** The quick switcher. It loads with the chat, so that no key typed right after the shortcut is lost. */
export function Switcher({ visited, onOpen, onClose }: SwitcherProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const field = useRef<HTMLInputElement>(null)
  const headless = useHeadless()
  const [text, setText] = useState('')
  useLayoutEffect(() => dialog.current?.showModal(), [])
  // Closing the element returns the focus. That has to precede a destination's own autofocus.
  const close = () => {
    dialog.current?.close()
    onClose()
  }
  useOverlay(true, close)
  const { goTo, error } = useGoTo((channel) => {
    close()
    onOpen(channel)
  })
  const query = text.trim()
  const keepSearch = useKeepSearch()
  const found = findDestinations(useDestinations(), text, visited).slice(0, maxRows)
  const options: Option[] = [
    ...found.map((each) => ({
      key: each.id,
      content: <DestinationRow destination={each} />,
      choose: () => goTo(each),
    })),
    {
      key: 'search',
      content: (
        <>
          <span className={css.icon}>
            <SearchIcon />
          </span>
          <span className={css.name}>
            {query === '' ? (
              <Trans>Search messages</Trans>
            ) : (
              <Trans>
                Search messages for “<bdi>{ph({ text: query })}</bdi>”
              </Trans>
            )}
          </span>
        </>
      ),
      choose: () => {
        close()
        void keepSearch(query).then((key) => openPanel('search', { query: key }))
      },
    },
  ]
  // Until the list's code arrives, the field handles the list's keys, and the rows are ordinary buttons.
  const [steps, setSteps] = useState(0)
  const selected = options.at(steps % options.length)
  const onEarlyKey = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key]
    if (step === undefined || isInputMethodKey(event.nativeEvent)) return
    event.preventDefault()
    if (step === 0) selected?.choose()
    else setSteps(steps + step)
  }
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: a click on the backdrop; Escape closes the element by itself
    <dialog
      ref={dialog}
      className={css.switcher}
      aria-label={t`Quick switcher`}
      onCancel={close}
      onClick={({ target }) => target === dialog.current && close()}
    >
      <div className={css.switcherField}>
        <SearchIcon />
        <input
          {...comboboxProps(Boolean(headless))}
          ref={field}
          dir="auto"
          aria-label={t`Find a channel, person or message`}
          placeholder={t`Find a channel, person or message`}
          maxLength={limits.searchLength}
          value={text}
          onChange={({ target }) => {
            setText(target.value)
            setSteps(0)
          }}
          onKeyDown={headless ? undefined : onEarlyKey}
        />
        <IconButton label={t`Close`} icon={<TimesIcon />} onClick={close} />
      </div>
      {error !== null && (
        <p className={css.problem} role="alert">
          {failureOf(error).text}
        </p>
      )}
      {headless ? (
        <headless.OptionList
          {...{ field, text, options }}
          label={t`Results`}
          initial={steps === 0 ? undefined : selected?.key}
          className={css.options}
          optionClassName={css.row}
        />
      ) : (
        <div className={css.options}>
          {options.map((each) => (
            // It acts on the press, because the list may replace it before the release.
            <button
              key={each.key}
              type="button"
              tabIndex={-1}
              className={css.row}
              aria-current={each === selected}
              onMouseDown={(event) => {
                event.preventDefault()
                if (event.button === 0) each.choose()
              }}
            >
              {each.content}
            </button>
          ))}
        </div>
      )}
      <p className={css.keys}>
        <Trans>↑ ↓ to select, Enter to open, Esc to close. Start with @ for people or # for channels.</Trans>
      </p>
    </dialog>
  )
}
