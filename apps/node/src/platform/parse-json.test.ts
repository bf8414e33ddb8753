import { limits } from '@holdfast/api/contract/limits'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { flattenDeepJson, parseJson } from './parse-json.ts'

const nested = (levels: number, inner = '') => '['.repeat(levels) + inner + ']'.repeat(levels)

test('JSON is parsed up to the nesting limit', () => {
  expect(parseJson(nested(limits.jsonDepth))).toBeInstanceOf(Array)
  expect(parseJson(nested(limits.jsonDepth + 1))).toBeUndefined()
  expect(parseJson(nested(500_000))).toBeUndefined()
})

test('flattening keeps what is too deep as its shortened source text, and changes nothing else', async () => {
  const values = fc.array(fc.oneof(fc.jsonValue({ maxDepth: 4 }), fc.constantFrom('[{', '\\', '"]')))
  await fc.assert(
    fc.property(values, (value) => {
      const text = JSON.stringify(value)
      const kept = JSON.stringify(text.length > 1000 ? `${text.slice(0, 1000)}…` : text)
      expect(flattenDeepJson(text)).toBe(text)
      expect(flattenDeepJson(nested(limits.jsonDepth, `${text},${text}`))).toBe(
        nested(limits.jsonDepth, `${kept},${kept}`),
      )
    }),
  )
})
