'use client'
import { lazy, type ReactNode, Suspense } from 'react'
import { useAllowed, useSession } from '../../session/use-session.ts'
import { ChatNotices } from './chat-notices.tsx'
import css from './frame.module.css'
import { useVisualViewport } from './use-visual-viewport.ts'

const ConsoleFrame = lazy(async () => ({
  default: (await import('../../session/console-frame.tsx')).ConsoleFrame,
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
