import { describe, expect, test } from 'vitest'
import { snippetParts } from './text-parts.ts'

describe('snippets', () => {
  test('mark their hits', () => {
    expect(snippetParts('the \u2068pump\u2069 room \u2068key\u2069')).toEqual([
      { kind: 'text', text: 'the ' },
      { kind: 'hit', text: 'pump' },
      { kind: 'text', text: ' room ' },
      { kind: 'hit', text: 'key' },
    ])
  })
  test('with a mark that was cut off are plain text', () => {
    expect(snippetParts('half \u2068open')).toEqual([{ kind: 'text', text: 'half open' }])
  })
})
