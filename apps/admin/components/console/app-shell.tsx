'use client'

import { t } from '@lingui/core/macro'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import { BarsIcon } from '@patternfly/react-icons/dist/esm/icons/bars-icon'
import { InboxIcon } from '@patternfly/react-icons/dist/esm/icons/inbox-icon'
import {
  type ComponentType,
  type CSSProperties,
  type MouseEvent,
  type ReactNode,
  useEffect,
  useRef,
  useState,
} from 'react'
import { paths } from '../../lib/paths.ts'
import { useOverlay } from '../dialogs/overlays.ts'
import css from './app-shell.module.css'
import './content.css'

interface AppShellProps {
  /** Null for a member, who gets only a link back to the chat. */
  groups: { title: string | null; entries: { path: string; title: string; icon: ComponentType }[] }[] | null
  /** The path of the open page. */
  page: string
  facility: string | null | undefined
  node: string | undefined
  userMenu: ReactNode
  inbox: { label: string; count: number; isSevere: boolean; isOpen: boolean; toggle: () => void }
  inboxDrawer: ReactNode
  /** The count of unread messages. */
  unread: ReactNode
  /** Shows that count while the navigation is collapsed. */
  unreadButton: ReactNode
  /** Follows a link without reloading the application. */
  onNavigate: (path: string) => void
  banner: ReactNode
  /** A phone's bottom tabs. */
  tabs: ReactNode
  children: ReactNode
}

const mainId = 'main-content'
/** As in the style sheet. */
const sidebarQuery = '(min-width: 75rem)'

/** The console's frame: a sidebar in a wide window, otherwise a top bar whose navigation covers the page. */
export function AppShell(props: AppShellProps) {
  const { groups, page, facility, node, inbox, unread } = props
  const [isOpen, setIsOpen] = useState(false)
  const toggle = useRef<HTMLButtonElement>(null)
  useOverlay(isOpen, () => setIsOpen(false))
  useEffect(() => {
    if (!isOpen) return
    const listening = new AbortController()
    const { signal } = listening
    const close = () => {
      setIsOpen(false)
      toggle.current?.focus()
    }
    const sidebar = matchMedia(sidebarQuery)
    sidebar.addEventListener('change', close, { signal })
    window.addEventListener('keydown', ({ key }) => key === 'Escape' && close(), { signal })
    return () => listening.abort()
  }, [isOpen])
  const follow = (event: MouseEvent<HTMLAnchorElement>) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    setIsOpen(false)
    if (inbox.isOpen) inbox.toggle()
    props.onNavigate(event.currentTarget.pathname)
  }
  return (
    <div className={css.shell} data-staff={groups !== null}>
      <a className={css.skip} href={`#${mainId}`}>{t`Skip to content`}</a>
      <header className={css.bar} data-region="[aria-current=page]">
        {groups === null ? (
          <a href={paths.messages()} className={css.button} onClick={follow}>
            <ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />
            {t`Messages`}
            {unread}
          </a>
        ) : (
          <button
            ref={toggle}
            type="button"
            className={`${css.button} ${css.collapsed}`}
            aria-label={t`Navigation`}
            aria-expanded={isOpen}
            onClick={() => setIsOpen(!isOpen)}
          >
            <BarsIcon />
          </button>
        )}
        <div className={css.place} title={[facility, node].filter(Boolean).join(' · ')}>
          <strong>{facility}</strong> <span>{node}</span>
        </div>
        {groups !== null && (
          <>
            <nav
              className={css.nav}
              aria-label={t`Pages`}
              data-open={isOpen}
              style={{ '--links': groups.flatMap(({ entries }) => entries).length } as CSSProperties}
            >
              {groups.map(({ title, entries }) => (
                <div key={title}>
                  {title !== null && <p aria-hidden="true">{title}</p>}
                  <ul aria-label={title ?? undefined}>
                    {entries.map((entry) => (
                      <li key={entry.path}>
                        <a
                          href={entry.path}
                          aria-current={entry.path === page ? 'page' : undefined}
                          onClick={follow}
                        >
                          <entry.icon />
                          <span className={css.label}>{entry.title}</span>
                          {entry.path === paths.messages() && unread}
                        </a>
                      </li>
                    ))}
                  </ul>
                </div>
              ))}
            </nav>
            <div className={css.collapsed}>{props.unreadButton}</div>
          </>
        )}
        <div className={css.foot}>
          {props.userMenu}
          <button
            type="button"
            className={css.button}
            aria-label={inbox.label}
            aria-expanded={inbox.isOpen}
            onClick={inbox.toggle}
          >
            <InboxIcon />
            {inbox.count > 0 && (
              <span className={css.count} data-severe={inbox.isSevere}>
                {inbox.count}
              </span>
            )}
          </button>
        </div>
      </header>
      {isOpen && <div className={css.backdrop} aria-hidden="true" onClick={() => setIsOpen(false)} />}
      {inbox.isOpen && (
        <aside data-region="" className={css.inbox} aria-label={t`Inbox`}>
          {props.inboxDrawer}
        </aside>
      )}
      <main data-region="" id={mainId} tabIndex={-1} className={`hf-page ${css.main}`}>
        {props.banner}
        {props.children}
      </main>
      {props.tabs}
    </div>
  )
}
