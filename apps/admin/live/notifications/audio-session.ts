/**
 * An iPhone in silent mode mutes Web Audio unless the session type is `playback` (W3C Audio Session). That type also
 * blocks the microphone, so it is set only while an alarm sounds and nothing records.
 */
let recordings = 0
let reset: ReturnType<typeof setTimeout> | undefined

function setType(type: 'auto' | 'playback'): void {
  const { audioSession } = navigator as { audioSession?: { type: string } }
  if (audioSession) audioSession.type = type
}

export function overrideSilentMode(durationMs: number): void {
  if (recordings > 0) return
  setType('playback')
  clearTimeout(reset)
  reset = setTimeout(setType, durationMs, 'auto')
}

/** Call before asking for the microphone. Returns the function to call once when the recording has ended. */
export function reserveMicrophone(): () => void {
  recordings += 1
  setType('auto')
  return () => {
    recordings -= 1
  }
}
