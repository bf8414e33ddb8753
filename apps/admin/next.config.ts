import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { NextConfig } from 'next'
import { signedInEntries } from './lib/loaders/browser-only.ts'
import { styleFiles } from './lib/loaders/lean-styles.ts'
import { directImports } from './lib/loaders/patternfly-imports.ts'
import { iconFiles } from './lib/loaders/single-icon.ts'
import { labelledFiles } from './locales/patternfly.ts'

/** A static export: the daemon serves the files, so that there is no second process and no server-side rendering. */
const config: NextConfig = {
  output: 'export',
  adapterPath: resolve('lib/loaders/export-adapter.ts'),
  generateBuildId: () => process.env.HOLDFAST_BUILD_ID ?? 'development',
  reactStrictMode: true,
  poweredByHeader: false,
  // npm run typecheck does it, with the compiler of the other parts.
  typescript: { ignoreBuildErrors: true },
  images: { unoptimized: true },
  turbopack: {
    rules: {
      '*.{ts,tsx}': [
        {
          condition: { all: [{ not: 'browser' }, { path: signedInEntries('.') }] },
          loaders: [{ loader: './lib/loaders/browser-only.ts', options: { isEntry: true } }],
        },
        {
          // The 404 page is the only one that prerenders a lazy component.
          condition: {
            all: [
              { not: 'browser' },
              { not: 'foreign' },
              { not: { path: 'not-found.tsx' } },
              { content: /\bimport\(/ },
            ],
          },
          loaders: ['./lib/loaders/browser-only.ts'],
        },
        {
          condition: { all: [{ not: 'foreign' }, { content: /@lingui\/(core|react)\/macro/ }] },
          loaders: ['./lib/loaders/compile-messages.ts'],
        },
      ],
      '*.js': [
        { condition: { path: labelledFiles }, loaders: ['./locales/patternfly.ts'] },
        { condition: { path: iconFiles }, loaders: ['./lib/loaders/single-icon.ts'] },
      ],
      '*.css': {
        condition: { path: styleFiles },
        loaders: [{ loader: './lib/loaders/lean-styles.ts', options: { uiFolder: resolve('.') } }],
      },
    },
  },
  transpilePackages: ['@holdfast/api'],
  modularizeImports: { '@patternfly/react-core': directImports('../..', '@patternfly/react-core') },
  // The server bundle runs once, to prerender the pages.
  enablePrerenderSourceMaps: false,
  experimental: {
    turbopackMinify: { server: false, client: true },
    turbopackSourceMaps: false,
    turbopackInputSourceMaps: false,
    // Writing the cache pays off only in a checkout that builds repeatedly.
    turbopackFileSystemCacheForBuild: existsSync('out'),
  },
}

export default config
