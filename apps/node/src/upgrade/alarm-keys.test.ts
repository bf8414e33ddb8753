import { expect, test } from 'vitest'
import { formerKeyOfAlert, formerKeys, formerNameOfMessage, formerNameOfTrap } from './alarm-keys.ts'

const ups = '1.3.6.1.2.1.33'

test('the hashes are those of the stored alarms', () => {
  expect(formerKeys(['mqtt', '10.0.1.7', ''], 'hot', formerNameOfMessage('pump', undefined))).toEqual({
    key: 'Yir1aFWTCdY7drTubRMsoH3EDyd7Vtikn1UKQ61FMaM',
    alarmKey: 'Yir1aFWTCdY7drTubRMsoH3EDyd7Vtikn1UKQ61FMaM\n_SCwmb4idLuk_YyYwLSKVp',
  })
  expect(formerKeyOfAlert({ node: 'hall', code: 'disk' })).toBe('alert-8e2932080dd610c858a8fb7f279e81c5')
})

test.each([
  ['1.3.6.1.6.3.1.1.5.3', '7', [], 'link 7', false],
  ['1.3.6.1.6.3.1.1.5.4', '', [], 'link ', true],
  [`${ups}.2.1`, '', ['5'], `ups ${ups}.1.6.3.2`, false],
  [`${ups}.2.3`, '', ['1', `${ups}.1.6.3.24`], `ups ${ups}.1.6.3.24`, false],
  [`${ups}.2.4`, '', ['1', `${ups}.1.6.3.25`], `ups 1,${ups}.1.6.3.25`, false],
  ['1.3.6.1.4.1.9', '7', ['x'], '1.3.6.1.4.1.9', true],
])('the name of the trap %s', (trap, index, values, name, isGroup) => {
  expect(formerNameOfTrap(trap, index, values)).toEqual({ name, isGroup })
})
