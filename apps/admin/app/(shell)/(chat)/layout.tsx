import type { Viewport } from 'next'
import type { ReactNode } from 'react'
import { ChatFrame } from '../../../shell/chat/chat-frame.tsx'

/** The on-screen keyboard shrinks the page, and the frame keeps clear of a phone's notch itself. */
export const viewport: Viewport = { interactiveWidget: 'resizes-content', viewportFit: 'cover' }

export default function ChatLayout({ children }: { children: ReactNode }) {
  return <ChatFrame>{children}</ChatFrame>
}
