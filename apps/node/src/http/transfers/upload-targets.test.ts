import { expect, test } from 'vitest'
import { uploadPathOf } from './upload-targets.ts'

test.each([
  ['/files/uploads', { purpose: null, id: null }],
  ['/files/uploads/f_1', { purpose: null, id: 'f_1' }],
  ['/files/uploads/updates', { purpose: 'updates', id: null }],
  ['/files/uploads/imports/n_1.i_2', { purpose: 'imports', id: 'n_1.i_2' }],
  ['/files/uploads/backups', { purpose: null, id: 'backups' }],
  ['/files/uploads/constructor/x', { purpose: null, id: 'constructor/x' }],
  ['/files/uploadsrestore', null],
  ['/files/f_1', null],
])('only a listed purpose is recognised: %s', (path, expected) => {
  expect(uploadPathOf(path)).toEqual(expected)
})
