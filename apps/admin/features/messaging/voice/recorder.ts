import { t } from '@lingui/core/macro'
import { reserveMicrophone } from '../../../live/notifications/audio-session.ts'
import { voiceNoteFile, voiceNoteMaxSeconds } from '../../files/voice/voice-note.ts'

/** Safari before 18.4 records only MP4. */
const formats = ['audio/webm;codecs=opus', 'audio/mp4', 'audio/ogg;codecs=opus']
/** 240 kB per minute, so that a note also crosses a slow link. */
const audioBitsPerSecond = 32_000

export interface Recording {
  /** By `performance.now()`. */
  startedAt: number
  /** Resolves after `stop`, at the time limit, or when the microphone is unplugged. Null: nothing was recorded. */
  result: Promise<File | null>
  stop(): void
}

/** Asks for the microphone and starts to record. Pass a rejection to `microphoneFailure`. */
export async function record(): Promise<Recording> {
  const mimeType = formats.find((format) => globalThis.MediaRecorder?.isTypeSupported(format))
  if (mimeType === undefined || navigator.mediaDevices === undefined)
    throw new DOMException('', 'NotSupportedError')
  const endReservation = reserveMicrophone()
  const stream = await navigator.mediaDevices.getUserMedia({ audio: true }).catch((error) => {
    endReservation()
    throw error
  })
  const release = () => {
    endReservation()
    for (const track of stream.getTracks()) track.stop()
  }
  try {
    const recorder = new MediaRecorder(stream, { mimeType, audioBitsPerSecond })
    const chunks: Blob[] = []
    recorder.ondataavailable = ({ data }) => chunks.push(data)
    recorder.start()
    const startedAt = performance.now()
    const stop = () => {
      if (recorder.state !== 'inactive') recorder.stop()
    }
    const limit = setTimeout(stop, voiceNoteMaxSeconds * 1000)
    const result = new Promise<File | null>((resolve) => {
      recorder.onstop = () => {
        clearTimeout(limit)
        release()
        const content = new Blob(chunks, { type: mimeType })
        resolve(content.size === 0 ? null : voiceNoteFile(content, performance.now() - startedAt))
      }
    })
    return { startedAt, result, stop }
  } catch (error) {
    release()
    throw error
  }
}

export function microphoneFailure(error: unknown): { title: string; text: string } {
  const name = error instanceof DOMException ? error.name : ''
  if (name === 'NotAllowedError' || name === 'SecurityError')
    return {
      title: t`The microphone is blocked`,
      text: t`Allow the microphone for this site in the browser's settings, then try again.`,
    }
  if (name === 'NotFoundError')
    return { title: t`No microphone was found`, text: t`Connect a microphone, then try again.` }
  if (name === 'NotSupportedError')
    return { title: t`This browser cannot record audio`, text: t`Attach an audio file instead.` }
  return {
    title: t`The microphone could not be started`,
    text: t`Close other programs that use it, then try again.`,
  }
}
