import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import * as z from 'zod'
import { idInput } from './calls.ts'
import { clientFrames } from './frames.ts'
import { personAdd } from './people.ts'
import './issue-text.ts'

const textOf = (schema: z.ZodType, value: unknown) => schema.safeParse(value).error?.issues[0]?.message

test('what is wrong is said without the words of schemas', () => {
  const cases: [z.ZodType, unknown, string][] = [
    [z.string().min(1), '', 'must not be empty'],
    [z.string().min(3), 'ab', 'must have at least 3 characters'],
    [z.string().max(1), 'ab', 'must have at most 1 character'],
    [z.array(z.string()).max(2), ['a', 'b', 'c'], 'must have at most 2 entries'],
    [z.int().min(5), 4, 'must be at least 5'],
    [z.number().lt(5), 5, 'must be less than 5'],
    [z.int(), 1.5, 'must be a whole number'],
    [z.string(), undefined, 'is missing'],
    [z.string(), 7, 'must be text'],
    [z.enum(['a', 'b']), 'c', 'must be one of a, b'],
    [z.string().regex(/^a$/), 'b', 'has the wrong format'],
    [z.strictObject({}), { more: 1 }, 'has unknown fields: more'],
    [z.union([z.string(), z.int()]), true, 'does not match any allowed format'],
  ]
  for (const [schema, value, text] of cases) expect(textOf(schema, value)).toBe(text)
})

test('a schema’s own message counts', () => {
  expect(textOf(z.string().min(1, 'say something'), '')).toBe('say something')
  expect(textOf(personAdd.shape.name, 'a/b')).toMatch(/^use letters, digits/)
  expect(textOf(clientFrames.send.shape.id, 'a b')).toMatch(/without spaces/)
  expect(textOf(idInput.shape.id, 'nobody')).toMatch(/is not a valid ID/)
})

test('no procedure and no frame answers in the words of schemas', async () => {
  const files = readdirSync(import.meta.dirname).filter((file) => /(?<!\.test)\.ts$/.test(file))
  const contract: Record<string, unknown>[] = await Promise.all(
    files.map((file) => import(join(import.meta.dirname, file))),
  )
  const schemas = [...contract, clientFrames]
    .flatMap((each) => Object.values<unknown>(each))
    .filter((each) => each instanceof z.ZodObject)
  expect(schemas.length).toBeGreaterThan(30)
  for (const schema of schemas)
    for (const wrong of ['', 'a b\u0000', -1, true, [], null, 'x'.repeat(100_000)])
      for (const key of Object.keys(schema.shape)) {
        const issues = schema.safeParse({ [key]: wrong }).error?.issues ?? []
        for (const { message } of issues)
          expect(message).not.toMatch(/Invalid|expected|received|Too (small|big)|pattern/)
      }
})
