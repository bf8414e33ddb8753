'use client'

import { Component, type ReactNode, Suspense } from 'react'
import { failureOf } from '../../lib/errors.ts'
import { useToasts } from '../notice/toasts.tsx'

interface BoundaryProps {
  children: ReactNode
  onError: (error: unknown) => void
}

class Boundary extends Component<BoundaryProps, { hasFailed: boolean }> {
  override state = { hasFailed: false }

  static getDerivedStateFromError() {
    return { hasFailed: true }
  }

  override componentDidCatch(error: unknown) {
    this.props.onError(error)
  }

  override render() {
    return this.state.hasFailed ? null : this.props.children
  }
}

/** Wraps `lazy` components. If their code cannot be loaded, it shows a toast and the rest of the page stays. */
export function OnDemand({ children, onFailure }: { children: ReactNode; onFailure?: () => void }) {
  const toasts = useToasts()
  const onError = (error: unknown) => {
    toasts.failure(failureOf(error))
    onFailure?.()
  }
  return (
    <Boundary onError={onError}>
      <Suspense>{children}</Suspense>
    </Boundary>
  )
}
