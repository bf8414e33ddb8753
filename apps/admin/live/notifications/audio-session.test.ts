import { expect, onTestFinished, test, vi } from 'vitest'
import { overrideSilentMode, reserveMicrophone } from './audio-session.ts'

test('an alarm overrides silent mode while it sounds, except during a recording', () => {
  const audioSession = { type: 'auto' }
  vi.useFakeTimers().stubGlobal('navigator', { audioSession })
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals())
  overrideSilentMode(1_000)
  const release = reserveMicrophone()
  overrideSilentMode(1_000)
  expect(audioSession.type).toBe('auto')
  release()
  overrideSilentMode(1_000)
  expect(audioSession.type).toBe('playback')
  vi.runAllTimers()
  expect(audioSession.type).toBe('auto')
})
