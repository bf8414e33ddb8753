'use client'
import { useEffect, useState } from 'react'
import { enableSound, onSoundEnabled, playAlarm } from './alarm-sound.ts'

/** Under 30 s: Chrome throttles the timers of a hidden tab that has been silent for that long. */
const repeatMs = 15_000
/** Other tabs stay silent for this long after one has sounded. It must end before that tab's next repetition. */
const claimMs = 13_000
const gestures = ['click', 'keydown', 'touchend'] as const

/**
 * Sounds the alarm for each new `key`, and repeats it until that is null. Of the tabs that can play sound, one does.
 * @returns whether the browser blocks the sound
 */
export function useAlarm(key: string | null): boolean {
  const [isBlocked, setIsBlocked] = useState(false)
  // Safari allows sound only if the audio context was started during a gesture, which must precede the message.
  useEffect(() => {
    const listening = new AbortController()
    const options = { capture: true, passive: true, signal: listening.signal }
    for (const gesture of gestures) window.addEventListener(gesture, () => void enableSound(), options)
    return () => listening.abort()
  }, [])
  useEffect(() => {
    if (key === null) return
    const play = () => void playAlarm(key, claimMs).then((hasPlayed) => setIsBlocked(!hasPlayed))
    play()
    const timer = setInterval(play, repeatMs)
    const stopListening = onSoundEnabled(play)
    return () => {
      clearInterval(timer)
      stopListening()
    }
  }, [key])
  return key !== null && isBlocked
}
