import { expect, test } from 'vitest'
import { defaultPolicy } from './facility-settings.ts'
import { admitComing } from './file-rules.ts'

const gb = 1024 ** 3

test('regression: unfinished uploads count for the quota of their person, but one of them hinders no second try', () => {
  const admit = (personFilesGb: number, storedGb: number, comingGb: number) => () =>
    admitComing(
      { ...defaultPolicy, personFilesGb },
      { comingBytes: comingGb * gb, personNo: 1 },
      () => storedGb * gb,
    )
  expect(admit(10, 0, 20)).not.toThrow()
  expect(admit(10, 1, 20)).toThrow('finish or cancel one')
  expect(admit(0, 100, 100)).not.toThrow()
})
