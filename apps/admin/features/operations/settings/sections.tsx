import { t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import type { SettingsTab } from '../../../lib/paths.ts'
import { DirectoryPage } from '../../identity/directory/directory-page.tsx'
import { GrantsTab } from '../../identity/grants/grants-tab.tsx'
import { SingleSignOnPage } from '../../identity/single-sign-on/single-sign-on-page.tsx'
import { ImportPage } from '../../messaging/import/import-page.tsx'
import { CertificatesTab } from '../../network/ca/certificates-tab.tsx'
import {
  ClientFields,
  DeviceFields,
  FactorFields,
  FileFields,
  GeneralFields,
  ProgramFields,
  RetentionPeriodFields,
  SignInFields,
} from './policy-fields.tsx'
import { PolicyForm } from './policy-form.tsx'

export const sectionGroups = { facility: t`Facility`, access: t`Access`, connections: t`Connections` }

interface Section {
  title: string
  group: keyof typeof sectionGroups
  content: ReactNode
  /** The content has a header with a status or with actions. */
  hasOwnHeader?: true
}

/** The sections of Settings. `settingsTabs` gives their order, and `settingsActions` the roles that see them. */
export const sections: Record<SettingsTab, Section> = {
  facility: {
    title: t`General`,
    group: 'facility',
    content: <PolicyForm section="facility" Fields={GeneralFields} />,
  },
  retention: {
    title: t`Retention`,
    group: 'facility',
    content: <PolicyForm section="retention" Fields={RetentionPeriodFields} />,
  },
  files: {
    title: t`File limits`,
    group: 'facility',
    content: <PolicyForm section="files" Fields={FileFields} />,
  },
  clients: {
    title: t`Browsers & pagers`,
    group: 'facility',
    content: <PolicyForm section="clients" Fields={ClientFields} />,
  },
  import: { title: t`Import`, group: 'facility', content: <ImportPage />, hasOwnHeader: true },
  'sign-in': {
    title: t`Sign-in`,
    group: 'access',
    content: <PolicyForm section="sign-in" Fields={SignInFields} />,
  },
  'second-factor': {
    title: t`Second factor`,
    group: 'access',
    content: <PolicyForm section="second-factor" Fields={FactorFields} />,
  },
  devices: {
    title: t`Device approval`,
    group: 'access',
    content: <PolicyForm section="devices" Fields={DeviceFields} />,
  },
  directory: { title: t`Directory`, group: 'access', content: <DirectoryPage />, hasOwnHeader: true },
  'single-sign-on': {
    title: t`Single sign-on`,
    group: 'access',
    content: <SingleSignOnPage />,
    hasOwnHeader: true,
  },
  certificates: { title: t`Certificates`, group: 'connections', content: <CertificatesTab /> },
  programs: {
    title: t`Programs`,
    group: 'connections',
    content: <PolicyForm section="programs" Fields={ProgramFields} />,
  },
  grants: { title: t`Script approvals`, group: 'connections', content: <GrantsTab /> },
}
