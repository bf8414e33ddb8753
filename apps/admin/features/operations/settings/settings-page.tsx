'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import { type MouseEvent, useEffect, useRef } from 'react'
import { useIsPhone } from '../../../components/hooks/use-media.ts'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { settingsHelp } from '../../../lib/help.ts'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths, type SettingsTab, settingsTabs } from '../../../lib/paths.ts'
import { settingsActions } from '../../../session/navigation.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { sectionGroups, sections } from './sections.tsx'
import css from './settings-page.module.css'

/** `LeaveDialog` has already intercepted the click if there is unsaved input. */
function follow(event: MouseEvent<HTMLAnchorElement>): void {
  if (event.ctrlKey || event.metaKey || event.shiftKey) return
  event.preventDefault()
  if (event.currentTarget.search !== window.location.search) changeQuery(event.currentTarget.href)
}

/** The list of sections beside the open one. A narrow window shows either the list or a section. */
export function SettingsPage() {
  const may = useAllowed()
  const wanted = usePageQuery().get('tab')
  const isWide = !useIsPhone()
  const shown = settingsTabs.filter((tab) => may(settingsActions[tab]))
  const active = shown.find((tab) => tab === wanted) ?? (isWide || shown.length === 1 ? shown[0] : undefined)
  // With the section in the address, narrowing the window does not close it and discard its input.
  useEffect(() => {
    if (active !== undefined && active !== wanted)
      changeQuery(paths.settings(active) + window.location.hash, { replace: true })
  }, [active, wanted])
  const showsList = isWide || active === undefined
  const leadsBack = !showsList && shown.length > 1
  const heading = useRef<HTMLHeadingElement>(null)
  const previous = useRef(active)
  useEffect(() => {
    if (previous.current === active) return
    previous.current = active
    heading.current?.scrollIntoView({ block: 'nearest' })
    // The link that had the focus is gone in a narrow window.
    if (document.activeElement === document.body) heading.current?.focus()
  }, [active])
  return (
    <div className={css.page}>
      <div className={css.side} data-back={leadsBack || undefined}>
        <h1 ref={heading} tabIndex={-1}>
          {leadsBack ? (
            <a href={paths.settings()} onClick={follow}>
              <ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />
              {t`Settings`}
            </a>
          ) : (
            t`Settings`
          )}
        </h1>
        {showsList && <SectionList shown={shown} active={active} />}
      </div>
      {active !== undefined && <Section key={active} tab={active} />}
    </div>
  )
}

function SectionList({ shown, active }: { shown: SettingsTab[]; active: SettingsTab | undefined }) {
  return (
    <nav aria-label={t`Settings`}>
      {Object.entries(sectionGroups).map(([group, title]) => {
        const tabs = shown.filter((tab) => sections[tab].group === group)
        return (
          tabs.length > 0 && (
            <div key={group}>
              <p aria-hidden="true">{title}</p>
              <ul aria-label={title}>
                {tabs.map((tab) => (
                  <li key={tab}>
                    <a
                      href={paths.settings(tab)}
                      aria-current={tab === active ? 'page' : undefined}
                      onClick={follow}
                    >
                      {sections[tab].title}
                    </a>
                  </li>
                ))}
              </ul>
            </div>
          )
        )
      })}
    </nav>
  )
}

function Section({ tab }: { tab: SettingsTab }) {
  const { title, content, hasOwnHeader } = sections[tab]
  return (
    <div className={css.section}>
      {hasOwnHeader ? (
        content
      ) : (
        <>
          <PageHeader isSection title={title} help={settingsHelp[tab]} />
          <PageSection hasBodyWrapper={false}>{content}</PageSection>
        </>
      )}
    </div>
  )
}
