import '@patternfly/react-core/dist/styles/base.css'
import './theme.css'
import './globals.css'
import './languages.css'
import './plain.css'
import './patternfly.css'
import { readFileSync } from 'node:fs'
import { t } from '@lingui/core/macro'
import type { Metadata, Viewport } from 'next'
import type { ReactNode } from 'react'
import { browserScript } from '../browsers/feature-test.ts'
import { languageScript } from '../lib/text/languages.ts'
import { themeScript } from '../lib/theme.ts'
import { startPageScript } from '../live/offline/stored-session.ts'
import { reloadScript } from '../service-worker/routing.ts'
import { Providers } from './providers.tsx'

export const metadata: Metadata = {
  title: { default: 'Holdfast', template: '%s · Holdfast' },
  description: t`Secure messaging for places with no internet`,
  robots: { index: false, follow: false },
  manifest: '/manifest.webmanifest',
  icons: { icon: '/icon.svg', apple: '/icons/apple-touch-icon.png' },
  appleWebApp: { title: 'Holdfast', statusBarStyle: 'default' },
  // The service worker and the page compare their builds by this.
  other: { 'holdfast-build': process.env.HOLDFAST_BUILD_ID ?? 'development' },
}

export const viewport: Viewport = { width: 'device-width', initialScale: 1, colorScheme: 'light dark' }

/** Written by locales/compile.ts, the first step of the build. */
const catalogues = JSON.parse(readFileSync('generated/catalogues.json', 'utf8'))

/** The first use of each `Intl` class loads its locale data, which can happen while the scripts download. */
const localeDataScript =
  'setTimeout(function(){new Intl.Collator;new Intl.PluralRules;new Intl.NumberFormat;new Intl.DateTimeFormat})'

const startScript = [themeScript, startPageScript, reloadScript, localeDataScript].join(';')

export default function RootLayout({ children }: { children: ReactNode }) {
  return (
    <html lang="en" suppressHydrationWarning>
      <head>
        {/* biome-ignore lint/security/noDangerouslySetInnerHtml: a constant of this program, allowed by its hash */}
        <script dangerouslySetInnerHTML={{ __html: browserScript }} />
        {/* biome-ignore lint/security/noDangerouslySetInnerHtml: a constant of this program, allowed by its hash */}
        <script dangerouslySetInnerHTML={{ __html: startScript }} />
        {/* biome-ignore lint/security/noDangerouslySetInnerHtml: a constant of this build, allowed by its hash */}
        <script dangerouslySetInnerHTML={{ __html: languageScript(catalogues) }} />
      </head>
      <body>
        <Providers>{children}</Providers>
      </body>
    </html>
  )
}
