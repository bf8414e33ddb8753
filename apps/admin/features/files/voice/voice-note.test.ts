import { mediaTypeOf, voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import { expect, test } from 'vitest'
import { minutesAndSeconds, voiceNoteFile } from './voice-note.ts'

test.each([
  ['audio/webm;codecs=opus', 'Voice note (65 s).webm', 'audio/webm'],
  ['audio/mp4', 'Voice note (65 s).m4a', 'audio/mp4'],
])('a recording of type %s stays audio and keeps its duration', (recorded, name, type) => {
  const file = voiceNoteFile(new Blob(['x'], { type: recorded }), 65_400)
  expect([file.name, mediaTypeOf(file.name, file.type)]).toEqual([name, type])
  expect(minutesAndSeconds(voiceNoteSeconds(file) ?? 0)).toBe('1:05')
})

test('other files are not voice notes', () => {
  expect(voiceNoteSeconds({ name: 'Voice note (5 s).exe', type: 'application/octet-stream' })).toBeNull()
  expect(voiceNoteSeconds({ name: 'song.mp3', type: 'audio/mpeg' })).toBeNull()
})
