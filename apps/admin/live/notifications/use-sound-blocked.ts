'use client'
import { useEffect, useState } from 'react'
import { enableSound, onSoundChange } from './alarm-sound.ts'

/** Whether the browser's autoplay policy blocks sound. Opening the audio device is slow, so it is first tried after `delayMs`. */
export function useIsSoundBlocked(delayMs: number): boolean {
  const [isBlocked, setIsBlocked] = useState(false)
  useEffect(() => {
    let stopListening = () => {}
    const timer = setTimeout(() => {
      stopListening = onSoundChange((isEnabled) => setIsBlocked(!isEnabled))
      void enableSound().then((isEnabled) => setIsBlocked(!isEnabled))
    }, delayMs)
    return () => {
      clearTimeout(timer)
      stopListening()
    }
  }, [delayMs])
  return isBlocked
}
