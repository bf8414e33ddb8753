/** The alarm for urgent messages and the chime for others. The tones are synthesized, so nothing has to be downloaded. */

import { overrideSilentMode } from './audio-session.ts'
import { claim } from './tabs.ts'

const alarm = { tonesHz: [880, 660, 880, 660], toneSeconds: 0.22, volume: 0.3 }
const chime = { tonesHz: [784, 1047], toneSeconds: 0.1, volume: 0.12 }
const vibrationMs = [300, 100, 300, 100, 300]
/** An audio context that has not started within this time is blocked by the browser's autoplay policy. */
const startMs = 500
/** Covers the start of the audio context and the tones. */
const playbackMs = 3_000

let context: AudioContext | null = null

function audio(): AudioContext | null {
  if (typeof AudioContext !== 'undefined') context ??= new AudioContext()
  return context
}

export const isSoundEnabled = (): boolean => context?.state === 'running'

/** Resolves to whether sound can be played. Browsers allow it only after a click or key press in the page. */
export async function enableSound(): Promise<boolean> {
  const output = audio()
  if (output === null) return false
  if (output.state !== 'running')
    await Promise.race([output.resume().catch(() => {}), new Promise((done) => setTimeout(done, startMs))])
  return output.state === 'running'
}

/** Calls `listener` whenever the browser allows or suspends sound; returns the function that ends this. */
export function onSoundChange(listener: (isEnabled: boolean) => void): () => void {
  const output = audio()
  const onChange = () => listener(output?.state === 'running')
  output?.addEventListener('statechange', onChange)
  return () => output?.removeEventListener('statechange', onChange)
}

/** Calls `listener` whenever sound becomes possible; returns the function that ends this. */
export const onSoundEnabled = (listener: () => void): (() => void) =>
  onSoundChange((isEnabled) => isEnabled && listener())

function vibrate(): void {
  if (navigator.userActivation?.hasBeenActive !== false) navigator.vibrate?.(vibrationMs)
}

let playsUntil = 0
let chimesUntil = 0

/**
 * Plays the alarm for a message once, unless a tab has done so within `silentMs`.
 * @returns false if the browser blocks sound in this tab
 */
export async function playAlarm(key: string, silentMs: number): Promise<boolean> {
  vibrate()
  overrideSilentMode(playbackMs)
  if (!(await enableSound()) || context === null) return false
  // Alarms in quick succession would add up to a louder noise.
  if ((await claim(`alarm ${key}`, silentMs)) && context.currentTime >= playsUntil)
    playsUntil = play(context, alarm)
  return true
}

/** `playAlarm` for an alarm below urgent. It has its own claim, so that it never suppresses the louder sound. */
export async function playAlarmChime(key: string, silentMs: number): Promise<boolean> {
  vibrate()
  overrideSilentMode(playbackMs)
  if (!(await enableSound())) return false
  if (await claim(`alarm chime ${key}`, silentMs)) playChime()
  return true
}

/** Call `enableSound` first. */
export function playChime(): void {
  if (context !== null && context.currentTime >= Math.max(playsUntil, chimesUntil))
    chimesUntil = play(context, chime)
}

/** @returns when it ends, in the context's time */
function play(output: AudioContext, { tonesHz, toneSeconds, volume }: typeof alarm): number {
  let start = output.currentTime
  for (const frequency of tonesHz) {
    const tone = new OscillatorNode(output, { type: 'triangle', frequency })
    const gain = new GainNode(output, { gain: 0 })
    // The ramps avoid a click at each end of the tone.
    gain.gain.setValueAtTime(0, start)
    gain.gain.linearRampToValueAtTime(volume, start + 0.02)
    gain.gain.setValueAtTime(volume, start + toneSeconds - 0.04)
    gain.gain.linearRampToValueAtTime(0, start + toneSeconds)
    tone.connect(gain).connect(output.destination)
    tone.start(start)
    start += toneSeconds
    tone.stop(start)
  }
  return start
}
