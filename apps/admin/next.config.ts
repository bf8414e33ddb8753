import type { NextConfig } from 'next'
import { styleFiles } from './lib/loaders/lean-styles.ts'
import { iconFiles } from './lib/loaders/single-icon.ts'
import { labelledFiles } from './locales/patternfly.ts'

/** A static export: the daemon serves the files, so that there is no second process and no server-side rendering. */
const config: NextConfig = {
  output: 'export',
  generateBuildId: () => process.env.HOLDFAST_BUILD_ID ?? 'development',
  reactStrictMode: true,
  poweredByHeader: false,
  // npm run typecheck does it, with the compiler of the other parts.
  typescript: { ignoreBuildErrors: true },
  images: { unoptimized: true },
  turbopack: {
    rules: {
      '*.{ts,tsx}': {
        condition: { all: [{ not: 'foreign' }, { content: /@lingui\/(core|react)\/macro/ }] },
        // Loaders run from last to first.
        loaders: ['./lib/loaders/compile-messages.ts', './locales/macros.ts'],
      },
      '*.js': [
        { condition: { path: labelledFiles }, loaders: ['./locales/patternfly.ts'] },
        { condition: { path: iconFiles }, loaders: ['./lib/loaders/single-icon.ts'] },
      ],
      '*.css': { condition: { path: styleFiles }, loaders: ['./lib/loaders/lean-styles.ts'] },
    },
  },
  transpilePackages: [
    '@holdfast/api',
    '@patternfly/react-core',
    '@patternfly/react-icons',
    '@patternfly/react-styles',
    '@patternfly/react-table',
  ],
}

export default config
