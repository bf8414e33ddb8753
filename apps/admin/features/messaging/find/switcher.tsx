'use client'
import { limits } from '@holdfast/api/contract/limits'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { SearchIcon } from '@patternfly/react-icons/dist/esm/icons/search-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useLayoutEffect, useRef, useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { useOverlay } from '../../../components/dialogs/overlays.ts'
import { failureOf } from '../../../lib/errors.ts'
import { DestinationRow } from './destination-row.tsx'
import { findDestinations } from './destinations.ts'
import css from './find.module.css'
import { useCombobox } from './use-combobox.tsx'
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
  const found = findDestinations(useDestinations(), text, visited).slice(0, maxRows)
  const { field, list } = useCombobox(t`Results`, text, [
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
        openPanel('search', query === '' ? {} : { q: query })
      },
    },
  ])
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
          {...field}
          dir="auto"
          aria-label={t`Find a channel, person or message`}
          placeholder={t`Find a channel, person or message`}
          maxLength={limits.searchLength}
          value={text}
          onChange={({ target }) => setText(target.value)}
        />
        <IconButton label={t`Close`} icon={<TimesIcon />} onClick={close} />
      </div>
      {error !== null && (
        <p className={css.problem} role="alert">
          {failureOf(error).text}
        </p>
      )}
      {list}
      <p className={css.keys}>
        <Trans>↑ ↓ to select, Enter to open, Esc to close. Start with @ for people or # for channels.</Trans>
      </p>
    </dialog>
  )
}
