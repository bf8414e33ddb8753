import manifest from '../package.json' with { type: 'json' }

/** Each browser's name in browserslist, with its names for people, in MDN's data and in esbuild. */
const names: Record<string, { title: string; mdn: string; esbuild: string }> = {
  chrome: { title: 'Chrome', mdn: 'chrome', esbuild: 'chrome' },
  edge: { title: 'Edge', mdn: 'edge', esbuild: 'edge' },
  firefox: { title: 'Firefox', mdn: 'firefox', esbuild: 'firefox' },
  safari: { title: 'Safari', mdn: 'safari', esbuild: 'safari' },
  ios_saf: { title: 'iOS', mdn: 'safari_ios', esbuild: 'ios' },
}

/** The oldest supported version of each browser. Next.js compiles for the same list. */
export const supportedBrowsers = manifest.browserslist.map((entry) => {
  const [, name = '', version = ''] = /^(\w+) ([\d.]+)$/.exec(entry) ?? []
  if (names[name] === undefined)
    throw new Error(`browserslist: "${entry}" is not a known browser with a version.`)
  return { ...names[name], version }
})
