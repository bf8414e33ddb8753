'use client'

import { t } from '@lingui/core/macro'
import { Button, PageSection, Stack, Tab, TabContent, Tabs, TabTitleText } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { DetailDrawer } from '../../../components/details/detail-drawer.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { trpc } from '../../../lib/api.ts'
import { useSelectedId } from '../../../lib/navigation/use-selected-id.ts'
import { GroupDetail, useGroup } from '../groups/group-detail.tsx'
import { GroupsTable } from '../groups/groups-table.tsx'
import { AddPeopleButtons } from './add-people-buttons.tsx'
import { PeopleTable } from './people-table.tsx'
import { PersonDetailView } from './person-detail.tsx'
import { usePersonActions } from './use-person-actions.tsx'

const personPrefix = 'p_'
const tabs = { people: t`People`, groups: t`Groups` }
type TabKey = keyof typeof tabs

/** People and groups, each with its detail at the side. An id in the address says by its prefix which it is. */
export function PeoplePage() {
  const [selectedId, select] = useSelectedId()
  const isPerson = selectedId?.startsWith(personPrefix) ?? false
  const isGroup = selectedId !== null && !isPerson
  const [tab, setTab] = useState<TabKey>(isGroup ? 'groups' : 'people')
  const { actionsOf, dialog, showPassword } = usePersonActions()
  const detail = useQuery(
    trpc.people.get.queryOptions({ id: selectedId ?? '' }, { enabled: selectedId !== null && isPerson }),
  )
  const group = useGroup(isGroup ? selectedId : null)
  const person = isPerson ? detail.data : undefined

  return (
    <DetailDrawer
      isOpen={selectedId !== null}
      title={person?.displayName ?? group.data?.name ?? (isGroup ? t`Group` : t`Person`)}
      status={
        person && (
          <>
            <StatusLabel status={person.lockedUntil === null ? person.status : 'locked'} />{' '}
            {person.status !== 'erased' && !person.isProgram && <StatusLabel status={person.presence} />}
          </>
        )
      }
      actions={
        person &&
        actionsOf(person).map((action) => (
          <Button
            key={action.key}
            size="sm"
            variant="secondary"
            isDanger={action.isDanger}
            onClick={action.onClick}
          >
            {action.title}
          </Button>
        ))
      }
      onClose={() => select(null)}
      detail={
        <Stack hasGutter>
          {isPerson && <QueryState query={detail} loading={t`Loading the person`} />}
          {person && <PersonDetailView person={person} />}
          {isGroup && <GroupDetail group={group} onRemoved={() => select(null)} />}
        </Stack>
      }
    >
      <PageHeader
        title={t`People & groups`}
        description={t`Accounts, roles and groups.`}
        actions={<AddPeopleButtons onPassword={showPassword} />}
      />
      <PageSection hasBodyWrapper={false} type="tabs">
        <Tabs
          activeKey={tab}
          aria-label={t`People or groups`}
          onSelect={(_event, key) => {
            setTab(key as TabKey)
            select(null)
          }}
        >
          {Object.entries(tabs).map(([key, title]) => (
            <Tab
              key={key}
              eventKey={key}
              tabContentId={`panel-${key}`}
              title={<TabTitleText>{title}</TabTitleText>}
            />
          ))}
        </Tabs>
      </PageSection>
      <PageSection hasBodyWrapper={false}>
        <TabContent id={`panel-${tab}`} eventKey={tab} activeKey={tab} aria-label={tabs[tab]}>
          {tab === 'people' ? (
            <PeopleTable selectedId={selectedId} onSelect={select} actionsOf={actionsOf} />
          ) : (
            <GroupsTable selectedId={selectedId} onSelect={select} />
          )}
        </TabContent>
      </PageSection>
      {dialog}
    </DetailDrawer>
  )
}
