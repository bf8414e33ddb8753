import { expect, test } from 'vitest'
import { parseVersion } from './clamd.ts'

test('the age of the signatures is that of the official ones', () => {
  expect(parseVersion('ClamAV 1.4.3/27700/Mon Jul 14 08:35:20 2025')).toEqual({
    version: 'ClamAV 1.4.3',
    signaturesAt: new Date(2025, 6, 14, 8, 35, 20).getTime(),
  })
  expect(parseVersion('ClamAV 1.4.3')).toEqual({ version: 'ClamAV 1.4.3', signaturesAt: null })
})
