'use client'
import { t } from '@lingui/core/macro'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { type KeyboardEvent, type ReactNode, useEffect, useLayoutEffect, useRef } from 'react'
import { useIsPhone } from '../hooks/use-media.ts'
import { IconButton } from './icon-button.tsx'
import { closePanel } from './panel-address.ts'
import css from './ui.module.css'

interface SidePanelProps {
  title: string
  /** Buttons before the close button. */
  actions?: ReactNode
  /** Takes the conversation's place, unless there is room for both. */
  isWide?: boolean
  onKeyDown?: (event: KeyboardEvent<HTMLElement>) => void
  children: ReactNode
}

/** The frame of a panel beside the conversation; on a phone it fills the screen. Escape closes it. */
export function SidePanel({ title, actions, isWide = false, onKeyDown, children }: SidePanelProps) {
  const panel = useRef<HTMLElement>(null)
  const isPhone = useIsPhone()
  // Firefox 115 has no :has(), with which the layout could find this out by itself.
  useLayoutEffect(() => {
    const layout = panel.current?.parentElement
    layout?.toggleAttribute('data-wide-panel', isWide)
    return () => layout?.removeAttribute('data-wide-panel')
  }, [isWide])
  useEffect(() => {
    if (!panel.current?.contains(document.activeElement)) panel.current?.focus()
  }, [])
  return (
    <section
      ref={panel}
      className={css.panel}
      aria-label={title}
      tabIndex={-1}
      data-focus-layer
      data-region="textarea"
      onKeyDown={(event) => {
        onKeyDown?.(event)
        const { key, defaultPrevented, currentTarget, target } = event
        // Key events of a dialog reach this handler through React's portal.
        if (key === 'Escape' && !defaultPrevented && currentTarget.contains(target as Node)) closePanel()
      }}
    >
      <header className={css.panelTop}>
        {isPhone && (
          <IconButton
            data-back
            label={t`Close panel`}
            icon={<ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />}
            onClick={closePanel}
          />
        )}
        <h2 dir="auto">{title}</h2>
        {actions}
        {!isPhone && <IconButton label={t`Close panel`} icon={<TimesIcon />} onClick={closePanel} />}
      </header>
      <div className={css.panelBody}>{children}</div>
    </section>
  )
}
