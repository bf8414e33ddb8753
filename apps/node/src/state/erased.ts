/** Placeholders for the names of erased people and their files. They are stored, so they never change. */

export { erasedPersonName } from '@holdfast/api/contract/node-text'
export const erasedFileName = 'Erased file'
