'use client'

import { t } from '@lingui/core/macro'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import {
  createContext,
  type ReactNode,
  useCallback,
  useContext,
  useEffect,
  useMemo,
  useRef,
  useState,
} from 'react'
import { createPortal } from 'react-dom'
import type { Failure } from '../../lib/errors.ts'
import { ChunkAdvice } from '../failures/chunk-advice.tsx'
import { type Toast, withToast } from './shown-toasts.ts'

interface Toasts {
  success(title: string, text?: string): void
  info(title: string, text?: string): void
  failure(failure: Failure): void
}

/** Good news leaves by itself; a failure stays until it is closed, because it has to be read. */
const successMs = 6_000

const ToastContext = createContext<Toasts | null>(null)

export function ToastProvider({ children }: { children: ReactNode }) {
  const [toasts, setToasts] = useState<Toast[]>([])
  const nextId = useRef(1)
  const [host, setHost] = useState<HTMLElement | null>(null)
  useEffect(() => setHost(document.body), [])

  const add = useCallback((toast: Omit<Toast, 'id'>) => {
    const id = nextId.current
    nextId.current += 1
    setToasts((shown) => withToast(shown, { ...toast, id }))
  }, [])
  const close = useCallback(
    (id: number) => setToasts((shown) => shown.filter((toast) => toast.id !== id)),
    [],
  )

  const value = useMemo<Toasts>(
    () => ({
      success: (title, text) => add({ variant: 'success', title, ...(text === undefined ? {} : { text }) }),
      info: (title, text) => add({ variant: 'info', title, ...(text === undefined ? {} : { text }) }),
      failure: (failure) => add({ variant: 'danger', ...failure }),
    }),
    [add],
  )

  return (
    <ToastContext value={value}>
      {children}
      {host &&
        createPortal(
          <ul className="hf-toasts" aria-live="polite" aria-label={t`Notices`}>
            {toasts.map((toast) => (
              <ToastItem key={toast.id} toast={toast} onClose={close} />
            ))}
          </ul>,
          host,
        )}
    </ToastContext>
  )
}

function ToastItem({ toast, onClose }: { toast: Toast; onClose: (id: number) => void }) {
  const { id, variant } = toast
  const [isHeld, setHeld] = useState(false)
  useEffect(() => {
    if (variant === 'danger' || isHeld) return
    const timer = setTimeout(onClose, successMs, id)
    return () => clearTimeout(timer)
  }, [id, variant, isHeld, onClose])
  const [hold, release] = [() => setHeld(true), () => setHeld(false)]
  return (
    <li
      className="hf-callout"
      data-variant={variant}
      onPointerEnter={hold}
      onPointerLeave={release}
      onFocus={hold}
      onBlur={release}
    >
      <h4>{toast.title}</h4>
      <div>{toast.isChunkError ? <ChunkAdvice /> : toast.text}</div>
      <button
        type="button"
        className="hf-toast-close"
        aria-label={`${t`Close`}: ${toast.title}`}
        onClick={() => onClose(id)}
      >
        <TimesIcon />
      </button>
    </li>
  )
}

/** Short notices in the corner, read out by screen readers. */
export function useToasts(): Toasts {
  const toasts = useContext(ToastContext)
  if (toasts === null) throw new Error('useToasts is used outside of ToastProvider.')
  return toasts
}
