'use client'
/** Page-wide notices. They load no further code, so they work offline. Alarms and urgent messages have their own banners. */
import { plural, t } from '@lingui/core/macro'
import { AngleDownIcon } from '@patternfly/react-icons/dist/esm/icons/angle-down-icon'
import {
  createContext,
  type MouseEvent,
  type ReactNode,
  useCallback,
  useContext,
  useId,
  useLayoutEffect,
  useState,
} from 'react'
import { useRouter } from '../../lib/failover/use-router.ts'
import { formatNumber } from '../../lib/format.ts'
import { useIsPhone } from '../hooks/use-media.ts'
import css from './notice.module.css'

/** The tone of each kind of notice, most important first. */
const tones = {
  disconnected: 'danger',
  reconnecting: 'warning',
  connecting: 'info',
  silent: 'danger',
  readOnly: 'danger',
  expiring: 'warning',
  outage: 'warning',
  undelivered: 'warning',
  storage: 'warning',
  deadline: 'warning',
  muted: 'info',
  status: 'info',
  advice: 'info',
} as const

type Kind = keyof typeof tones

const rankOf = (kind: Kind) => Object.keys(tones).indexOf(kind)

interface Listed {
  id: string
  kind: Kind
}

const Register = createContext<((notice: Listed) => () => void) | null>(null)
/** The ID of the only notice that a collapsed bar shows; null: all are shown. */
const Only = createContext<string | null>(null)

/** On a phone, collapses the notices inside it to a single line: the most important one and a count of the others. */
export function NoticeBar({ children }: { children: ReactNode }) {
  const [notices, setNotices] = useState<Listed[]>([])
  const [isExpanded, setIsExpanded] = useState(false)
  const register = useCallback((notice: Listed) => {
    setNotices((all) => [...all, notice].sort((a, b) => rankOf(a.kind) - rankOf(b.kind)))
    return () => setNotices((all) => all.filter((each) => each !== notice))
  }, [])
  const [first] = notices
  if (first === undefined && isExpanded) setIsExpanded(false)
  const isCollapsible = useIsPhone() && first !== undefined
  return (
    <div className={css.bar}>
      {isCollapsible && (
        <button
          type="button"
          className={css.toggle}
          aria-expanded={isExpanded}
          aria-label={
            isExpanded
              ? t`Collapse notices`
              : plural(notices.length, { one: 'Show # notice', other: 'Show # notices' })
          }
          onClick={() => setIsExpanded(!isExpanded)}
        >
          {!isExpanded && notices.length > 1 && <span>+{formatNumber(notices.length - 1)}</span>}
          <AngleDownIcon />
        </button>
      )}
      <div className={css.list} aria-live="polite">
        <Register value={register}>
          <Only value={isCollapsible && !isExpanded ? first.id : null}>{children}</Only>
        </Register>
      </div>
    </div>
  )
}

interface NoticeProps {
  kind: Kind
  title?: ReactNode
  /** The single line of a collapsed notice, if the title is missing or too long. */
  summary?: string
  /** `NoticeButton` and `NoticeLink` elements. */
  actions?: ReactNode
  /** Shown below the line. */
  details?: ReactNode
  children?: ReactNode
}

export function Notice({ kind, title, summary, actions, details, children }: NoticeProps) {
  const id = useId()
  const register = useContext(Register)
  const only = useContext(Only)
  useLayoutEffect(() => register?.({ id, kind }), [register, id, kind])
  if (only !== null && only !== id) return null
  return (
    <div
      className={css.notice}
      data-tone={tones[kind]}
      style={register ? { order: rankOf(kind) } : undefined}
    >
      {only === id ? (
        <p className={css.line}>{summary ?? title ?? children}</p>
      ) : (
        <>
          <p>
            {title && <strong className={css.title}>{title}</strong>} <span>{children}</span>
          </p>
          <div className={css.actions}>{actions}</div>
          {details}
        </>
      )}
    </div>
  )
}

export const NoticeButton = (props: { children: ReactNode; onClick: () => void }) => (
  <button type="button" {...props} />
)

export function NoticeLink({ href, children }: { href: string; children: ReactNode }) {
  const router = useRouter()
  const onClick = (event: MouseEvent) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    router.push(href)
  }
  return (
    <a href={href} onClick={onClick}>
      {children}
    </a>
  )
}
