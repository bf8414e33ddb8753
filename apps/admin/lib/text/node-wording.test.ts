import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { nodeTexts } from '../../locales/node-texts.ts'
import { renderNodeText } from './node-text.ts'
import { nodeWording } from './node-wording.ts'

test('a posted alert is shown without its code', () => {
  const heading = msg`Warning: ${'alarm-unanswered:pumps:3c35af0b'} on ${'pier'}`
  expect(renderNodeText(joinTexts([heading, 'An alarm is overdue.'], '\n'))).toBe(
    'Warning on pier\nAn alarm is overdue.',
  )
})

test('the node still writes each reworded text', () =>
  expect(nodeTexts().map(({ id }) => id)).toEqual(expect.arrayContaining([...nodeWording.keys()])))
