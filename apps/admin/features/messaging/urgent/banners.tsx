'use client'
import { t } from '@lingui/core/macro'
import { type ReactNode, useCallback, useLayoutEffect, useState } from 'react'
import { useOnTop } from '../../../components/dialogs/use-on-top.ts'
import { joinDialogTabOrder } from './dialog-tab-order.ts'
import css from './urgent.module.css'

export const SoundBlocked = () => (
  <p className={css.detail}>{t`The browser is blocking sound. Click or tap the page to allow it.`}</p>
)

interface BannersProps {
  isFullScreen: boolean
  /** Changes with each alarm that must come to the front; empty without one. */
  alarmKey: string
  children: ReactNode
}

/** The stack of banners, in the browser's top layer, above dialogs and menus. */
export function Banners({ isFullScreen, alarmKey, children }: BannersProps) {
  const stack = useOnTop()
  useLayoutEffect(() => {
    const element = stack.current
    if (element === null) return
    // Without popovers (before Safari 17 and Firefox 125), the z-index keeps the stack in front.
    if (typeof element.showPopover === 'function' && !element.matches(':popover-open')) element.showPopover()
    if (alarmKey === '') return
    // A native modal dialog or a full-screen video would make the banner inert. The wall view's root element contains it.
    if (document.fullscreenElement?.contains(element) === false)
      void document.exitFullscreen().catch(() => {})
    for (const dialog of document.querySelectorAll('dialog:modal')) {
      dialog.dispatchEvent(new Event('cancel'))
      element.focus()
    }
  }, [stack, alarmKey])
  useLayoutEffect(() => {
    if (stack.current !== null) return isFullScreen ? coverPage(stack.current) : movePageDown(stack.current)
  }, [stack, isFullScreen])
  useLayoutEffect(() => (stack.current ? joinDialogTabOrder(stack.current) : undefined), [stack])
  const [hasMore, setHasMore] = useState(false)
  const watchEnd = useCallback((end: HTMLElement) => {
    // The margin allows for fractional heights.
    const observer = new IntersectionObserver((changes) => setHasMore(!changes.at(-1)?.isIntersecting), {
      root: end.parentElement,
      rootMargin: '2px',
    })
    observer.observe(end)
    return () => observer.disconnect()
  }, [])
  return (
    <div
      ref={stack}
      popover="manual"
      data-focus-layer="interruption"
      data-region="[role=alert][tabindex]"
      tabIndex={-1}
      className={css.banners}
      data-full-screen={isFullScreen}
    >
      {children}
      <span ref={watchEnd} />
      {hasMore && (
        <p className={css.scrollHint}>
          <button type="button" onClick={() => stack.current?.scrollBy(0, 0.8 * stack.current.clientHeight)}>
            {t`Show more`} ↓
          </button>
        </p>
      )}
    </div>
  )
}

/** The page, dialogs and toasts move down by the stack's height, so that it covers nothing. */
function movePageDown(stack: HTMLElement): () => void {
  const { style } = document.documentElement
  const observer = new ResizeObserver(() =>
    style.setProperty('--hf-urgent-height', `${stack.offsetHeight}px`),
  )
  observer.observe(stack)
  return () => {
    observer.disconnect()
    style.removeProperty('--hf-urgent-height')
  }
}

/** Taking the focus closes the on-screen keyboard, which would hide the answers. */
function coverPage(stack: HTMLElement): () => void {
  const covered = [...document.querySelectorAll<HTMLElement>('body > :not([inert])')].filter(
    (each) => !each.contains(stack),
  )
  for (const each of covered) each.inert = true
  stack.focus()
  return () => {
    for (const each of covered) each.inert = false
  }
}
