'use client'
import { lazy, type ReactNode, Suspense } from 'react'
import css from '../../features/messaging/panes/frame.module.css'
import { useAllowed, useSession } from '../../session/use-session.ts'
import { ChatNotices } from '../banners/chat-notices.tsx'
import { useVisualViewport } from './use-visual-viewport.ts'

const ConsoleFrame = lazy(async () => ({
  default: (await import('../console/console-frame.tsx')).ConsoleFrame,
}))

/** Fills the window with the chat, below the banners. */
export function ChatFrame({ children }: { children: ReactNode }) {
  const { deviceMissing, factorDue } = useSession()
  const may = useAllowed()
  // The console's frame has the device gate, the second-factor gate and the refusal, each with sign-out.
  if (deviceMissing || factorDue?.isOver || !may('frame.send'))
    return (
      <Suspense>
        <ConsoleFrame />
      </Suspense>
    )
  return <Frame>{children}</Frame>
}

function Frame({ children }: { children: ReactNode }) {
  return (
    <main ref={useVisualViewport()} className={css.frame}>
      <ChatNotices />
      {children}
    </main>
  )
}
