import { expect, test } from 'vitest'
import { exampleSchema } from './example-form.ts'

test('typed lines become the fields of an example', () => {
  const parsed = (fields: string) => exampleSchema.safeParse({ text: 'OK', fields }).data
  expect(parsed('topic: oxy/a:b\n\ntrap=linkDown')?.fields).toEqual({ topic: 'oxy/a:b', trap: 'linkDown' })
  expect(parsed(' ')).toEqual({ text: 'OK' })
  expect(parsed('oxy/events')).toBeUndefined()
})
