import { createHash } from 'node:crypto'
import { generatePassword } from '@holdfast/api/client/made-password'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { checkPassword } from './password-rules.ts'

const rules = { minLength: 10, notEqualTo: ['ada.lovelace', 'Ada Lovelace', 'Northgate Hospital', ''] }

function verdict(password: string, minLength = rules.minLength): string {
  try {
    checkPassword(password, { ...rules, minLength })
    return 'taken'
  } catch (error) {
    if (!(error instanceof HoldfastError) || error.code !== 'weak-password') throw error
    return error.message
  }
}

describe('checkPassword', () => {
  it.each([
    'correct horse battery staple',
    'kV9#mq2$Lx',
    'Ada likes northern hospitals',
    'mein Fahrrad ist blau',
    'пароль из четырёх слов',
    'administrative duty roster 7',
    'a long sentence about the tide, the fog and a ferry that is late again',
  ])('takes %s', (password) => {
    expect(verdict(password)).toBe('taken')
  })

  it.each([
    ['short', 'has 5 characters; the minimum is 10'],
    ['🦄🦄🦄🦄🦄', 'has 5 characters; the minimum is 10'],
    ['Ada.Lovelace', 'your name'],
    ['ada lovelace', 'your name'],
    ['AdaLovelace2026!', 'your name'],
    ['northgate-hospital', 'the facility name'],
    ['Password123!', 'too common'],
    ['P@ssw0rd2026', 'too common'],
    ['12345holdfast', 'too common'],
    ['Administrator1', 'too common'],
    ['aaaaaaaaaaaa', 'simple pattern'],
    ['abababababab', 'simple pattern'],
    ['1234567890', 'simple pattern'],
    ['0987654321', 'simple pattern'],
    ['qwertyuiopqwerty', 'simple pattern'],
    ['abcdefghijkl', 'simple pattern'],
    ['1q2w3e4r5t6y', 'simple pattern'],
  ])('refuses %s: %s', (password, why) => {
    expect(verdict(password)).toContain(why)
  })

  it.each([
    '1qaz2wsx3edc',
    'liverpool1',
    'q1w2e3r4t5',
    'Liverpool1!?',
    'metallica1',
    'slipknot666',
    'Chelsea123',
    'zaq12wsxcde3',
    'marlboro2024',
  ])('regression: refuses the leaked password %s', (password) => {
    expect(verdict(password, 8)).toMatch(/leaked|too common|simple pattern/)
  })

  it('takes next to every password that nobody has leaked', () => {
    const random = Array.from({ length: 2000 }, (_, i) =>
      createHash('sha256').update(`${i}`).digest('base64url').slice(0, 12),
    )
    // One in a thousand is taken for a leaked one.
    expect(random.filter((password) => verdict(password).includes('leaked')).length).toBeLessThan(12)
  })

  it('follows the length that the facility sets', () => {
    expect(verdict('kV9#mq2$Lx', 11)).toContain('the minimum is 11')
    expect(verdict('kV9#mq2$', 8)).toBe('taken')
    expect(verdict('ab12'.repeat(100))).toContain('is too long')
  })

  it('answers for any text without another error', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 300 }), (text) => {
        expect(verdict(text)).not.toBe('')
      }),
    )
  })
})

it('regression: a password that was made for somebody is never taken for a leaked one', () => {
  const refused = Array.from({ length: 10_000 }, () => generatePassword()).filter(
    (password) => verdict(password, 8) !== 'taken',
  )
  expect(refused).toEqual([])
})
