'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Masthead,
  MastheadBrand,
  MastheadContent,
  MastheadLogo,
  MastheadMain,
  MastheadToggle,
  Nav,
  NavGroup,
  NavItem,
  Page,
  PageContext,
  PageSidebar,
  PageSidebarBody,
  PageToggleButton,
  SkipToContent,
} from '@patternfly/react-core'
import { type ComponentType, type ReactNode, useContext } from 'react'
import css from './app-shell.module.css'
import { BrandName } from './brand.tsx'
import { useOverlay } from './overlays.ts'
import { ThemeToggle } from './theme-toggle.tsx'

interface NavEntry {
  path: string
  title: string
  icon: ComponentType
  isActive: boolean
  /** Behind the title: how much waits there. */
  badge: ReactNode
}

interface AppShellProps {
  groups: { title: string; entries: NavEntry[] }[]
  homePath: string
  /** Facility and node, so that nobody mistakes one installation for another. */
  place: ReactNode
  userMenu: ReactNode
  /** The badge of the notices, and their drawer while it is open. */
  notices: { badge: ReactNode; drawer: ReactNode }
  /** What waits on another page, for screens on which the navigation is folded away. */
  news: ReactNode
  /** Follows a link without reloading the application. */
  onNavigate: (path: string) => void
  banner?: ReactNode
  children: ReactNode
}

const mainId = 'main-content'

/** On a narrow screen the open navigation covers the page. */
function SidebarOverlay() {
  const { isMobile, isSidebarOpen, onSidebarToggle } = useContext(PageContext)
  useOverlay(isMobile === true && isSidebarOpen, onSidebarToggle)
  return null
}

/** Masthead, navigation and the place for a page. */
export function AppShell(props: AppShellProps) {
  const { groups, homePath, place, userMenu, notices, news, onNavigate, banner, children } = props
  const masthead = (
    <Masthead display={{ default: 'inline' }}>
      <MastheadMain>
        <MastheadToggle>
          <PageToggleButton isHamburgerButton aria-label={t`Navigation`} />
        </MastheadToggle>
        <MastheadBrand>
          <MastheadLogo
            component="a"
            href={homePath}
            // On a phone the name is not shown.
            aria-label="Holdfast"
            onClick={(event) => {
              event.preventDefault()
              onNavigate(homePath)
            }}
          >
            <BrandName />
          </MastheadLogo>
        </MastheadBrand>
      </MastheadMain>
      <MastheadContent>
        <div className="hf-masthead">
          <div className={css.place}>{place}</div>
          <div className="hf-masthead-theme">
            <ThemeToggle />
          </div>
          {notices.badge}
          {news}
          {userMenu}
        </div>
      </MastheadContent>
    </Masthead>
  )
  const sidebar = (
    <PageSidebar>
      <PageSidebarBody>
        <Nav aria-label={t`Pages`}>
          {groups.map((group) => (
            <NavGroup key={group.title} title={group.title}>
              {group.entries.map((entry) => (
                <NavItem
                  key={entry.path}
                  itemId={entry.path}
                  isActive={entry.isActive}
                  to={entry.path}
                  preventDefault
                  icon={<entry.icon />}
                  onClick={() => onNavigate(entry.path)}
                >
                  <span>{entry.title}</span>
                  {entry.badge}
                </NavItem>
              ))}
            </NavGroup>
          ))}
        </Nav>
      </PageSidebarBody>
    </PageSidebar>
  )
  return (
    <Page
      masthead={
        <>
          {masthead}
          {notices.drawer !== null && (
            <aside className={css.notices} aria-label={t`Account notices`}>
              {notices.drawer}
            </aside>
          )}
          <SidebarOverlay />
        </>
      }
      sidebar={sidebar}
      isManagedSidebar
      isContentFilled
      mainContainerId={mainId}
      mainTabIndex={-1}
      skipToContent={
        <SkipToContent href={`#${mainId}`}>
          <Trans>Skip to content</Trans>
        </SkipToContent>
      }
      banner={banner}
    >
      {children}
    </Page>
  )
}
