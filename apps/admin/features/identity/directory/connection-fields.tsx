'use client'

import { type LdapKind, type LdapSet, ldapPresets, maxLdapUrls } from '@holdfast/api/contract/ldap'
import { t } from '@lingui/core/macro'
import { ExpandableSection, FormSection, Grid } from '@patternfly/react-core'
import { useState } from 'react'
import { CertificateField } from '../../../components/forms/certificate-field.tsx'
import { ChoicesField } from '../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import { PasswordInput } from '../../../components/forms/password-field.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import type { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import type { DirectoryValues } from './directory-values.ts'

type Form = ReturnType<typeof useSchemaForm<DirectoryValues, LdapSet>>
type PresetName = keyof (typeof ldapPresets)[LdapKind]

const kinds: Record<LdapKind, { title: string; bindDn: string }> = {
  'active-directory': { title: 'Active Directory', bindDn: 'holdfast@example.org' },
  openldap: { title: t`OpenLDAP or another LDAP server`, bindDn: 'cn=holdfast,dc=example,dc=org' },
}

const presetLabels: Record<PresetName, { label: string; help: string }> = {
  userFilter: { label: t`User filter`, help: t`Only matching users can sign in.` },
  groupFilter: { label: t`Group filter`, help: t`Only matching groups can be mapped.` },
  nameAttribute: { label: t`Login name attribute`, help: t`Users enter its value to sign in.` },
  displayNameAttribute: { label: t`Display name attribute`, help: t`Shown in conversations.` },
  idAttribute: {
    label: t`ID attribute`,
    help: t`Identifies a user after a rename. Existing links depend on it.`,
  },
  memberAttribute: { label: t`Member attribute`, help: t`Lists the members of a group.` },
}
const presetNames = Object.keys(presetLabels) as PresetName[]

/** Switches the presets to another kind of directory, and keeps customised values. */
function applyPresets(form: Form, from: LdapKind, to: LdapKind): void {
  for (const name of presetNames)
    if (form.getValues(name) === ldapPresets[from][name])
      form.setValue(name, ldapPresets[to][name], { shouldDirty: true })
}

export function ServerFields({ form, hasPassword }: { form: Form; hasPassword: boolean }) {
  return (
    <FormSection title={t`Server`} titleElement="h2">
      <ChoicesField
        field={form.field('kind')}
        label={t`Directory type`}
        choices={({ value, onChange }) =>
          (Object.keys(kinds) as LdapKind[]).map((kind) => ({
            key: kind,
            label: kinds[kind].title,
            isChosen: value === kind,
            onChoose: () => {
              applyPresets(form, value, kind)
              onChange(kind)
            },
          }))
        }
      />
      <TextField
        field={form.field('urls')}
        label={t`Server URLs`}
        placeholder="ldaps://dc1.example.org ldaps://dc2.example.org"
        help={t`Up to ${{ count: maxLdapUrls }}, separated by spaces and tried in order. ldaps:// uses LDAPS and ldap:// uses StartTLS.`}
        isRequired
      />
      <CertificateField
        field={form.field('ca')}
        label={t`CA certificate`}
        help={t`Needed if the server’s certificate is from a private CA.`}
      />
      <TextField
        field={form.field('bindDn')}
        label={t`Bind DN`}
        placeholder={kinds[form.watch('kind')].bindDn}
        help={t`A service account that can read users and groups.`}
        isRequired
      />
      {!form.isReadOnly && (
        <CustomField
          field={form.field('bindPassword')}
          label={t`Bind password`}
          isRequired={!hasPassword}
          help={
            hasPassword
              ? t`A password is stored. Leave this empty to keep it.`
              : t`The password is stored encrypted and is never shown again.`
          }
        >
          {(input) => <PasswordInput {...input} label={t`Bind password`} autoComplete="new-password" />}
        </CustomField>
      )}
    </FormSection>
  )
}

export function SearchFields({ form }: { form: Form }) {
  const [isOpen, setIsOpen] = useState(false)
  const hasError = presetNames.some((name) => form.formState.errors[name] !== undefined)
  // An error opens the section, which then stays open while the error is corrected.
  if (hasError && !isOpen) setIsOpen(true)
  return (
    <FormSection title={t`Search`} titleElement="h2">
      <TextField
        field={form.field('userBase')}
        label={t`User base DN`}
        placeholder="ou=people,dc=example,dc=org"
        help={t`Every user below this entry who matches the user filter can sign in.`}
        isRequired
      />
      <TextField
        field={form.field('groupBase')}
        label={t`Group base DN`}
        placeholder="ou=groups,dc=example,dc=org"
        help={t`If empty, groups are searched below the user base DN.`}
      />
      <ExpandableSection
        toggleText={t`Filters and attributes`}
        isExpanded={isOpen}
        onToggle={(_event, open) => setIsOpen(open)}
      >
        <Grid hasGutter md={6}>
          {presetNames.map((name) => (
            <TextField key={name} field={form.field(name)} {...presetLabels[name]} isRequired />
          ))}
        </Grid>
      </ExpandableSection>
    </FormSection>
  )
}
