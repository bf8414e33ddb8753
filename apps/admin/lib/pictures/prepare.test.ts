import { expect, test } from 'vitest'
import { cleanBlob, prepareFile } from './prepare.ts'

const gif = 'GIF89a\0\0\0\0\0\0\0;'

test('regression: the content decides what is cleaned, not the name or the declared type', async () => {
  const renamed = await prepareFile(new File([gif, '58N 8E'], 'notes.txt', { type: 'text/plain' }))
  expect(renamed.kind === 'cleaned' && (await renamed.content.text())).toBe(gif)
  const asPhoto = (content: string) => prepareFile(new File([content], 'pump.jpg', { type: 'image/jpeg' }))
  expect(await asPhoto('II*\0 58N 8E')).toEqual({ kind: 'uncleanable' })
  expect(await asPhoto('a text')).toEqual({ kind: 'unchanged' })
})

test('a file that cannot be checked never counts as clean', async () => {
  const file = new File([gif], 'pump.gif')
  file.slice = () => {
    throw new DOMException('The file was removed.', 'NotReadableError')
  }
  expect(await prepareFile(file)).toEqual({ kind: 'uncleanable' })
  await expect(cleanBlob(file)).rejects.toThrow('The file was removed.')
})
