import { join } from 'node:path'

/** The arguments of `holdfast` for `npm start -- WORDS`. A flag wins over a variable, so none is given where one is set. */
export function startArguments(words, { root, variables }) {
  if (words[0] === '--demo') return ['demo', ...words.slice(1)]
  const data = variables.HOLDFAST_DATA ? [] : ['--data', join(root, '.holdfast')]
  return ['serve', ...data, ...words]
}
