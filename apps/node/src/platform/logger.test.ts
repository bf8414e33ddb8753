import { expect, test } from 'vitest'
import { createLogger } from './logger.ts'

function capture(readable: boolean) {
  const lines: string[] = []
  const logger = createLogger({
    level: 'info',
    readable,
    destination: { write: (line: string) => void lines.push(line) },
  })
  return { lines, logger }
}

test('secrets do not reach the log at any of three levels', () => {
  for (const readable of [true, false]) {
    const { lines, logger } = capture(readable)
    const secrets = { token: 'S3CRET', password: 'S3CRET', proof: 'S3CRET' }
    logger.info(
      { ...secrets, input: secrets, req: { headers: { authorization: 'S3CRET', cookie: 'S3CRET' } } },
      'a request',
    )
    expect(lines).toHaveLength(1)
    expect(lines[0]).not.toContain('S3CRET')
    expect(lines[0]).toContain('[redacted]')
  }
})

test('what others wrote cannot drive the terminal of those who read the log', () => {
  const foreign = 'a\u001b[2J\u009b2J\u202eb'
  for (const readable of [true, false]) {
    const { lines, logger } = capture(readable)
    logger.warn({ name: foreign, err: new Error(foreign) }, foreign)
    expect(lines.join('')).not.toMatch(/[^\P{Cc}\n]|\p{Bidi_Control}/u)
  }
})

test('JSON lines carry level, time and fields', () => {
  const { lines, logger } = capture(false)
  logger.child({ part: 'http' }).warn({ port: 7443 }, 'listening')
  expect(JSON.parse(lines[0]!)).toMatchObject({ level: 'warn', part: 'http', port: 7443, msg: 'listening' })
})

test('a readable line is one line, with fields behind the message and a stack below', () => {
  const { lines, logger } = capture(true)
  logger.info({ port: 7443 }, 'listening')
  expect(lines[0]).toMatch(/^\d\d:\d\d:\d\d\.\d{3} INFO {2}listening port=7443\n$/)
  logger.error({ err: new Error('broken') }, 'failed')
  expect(lines[1]).toMatch(/ERROR failed\n {2}Error: broken\n/)
  // Regression: what others wrote could begin a line.
  logger.warn({ name: 'a\nb', err: new Error('c\nd') }, 'e\nf')
  expect(lines[2]).not.toMatch(/\n\S/)
})

test('lines below the level are not written', () => {
  const { lines, logger } = capture(false)
  logger.debug('quiet')
  expect(lines).toEqual([])
})
