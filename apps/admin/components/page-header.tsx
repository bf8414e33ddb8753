'use client'

import { Trans } from '@lingui/react/macro'
import { Flex, FlexItem, PageSection, Title } from '@patternfly/react-core'
import { usePathname } from 'next/navigation'
import type { ReactNode } from 'react'
import { pageHelp } from '../lib/help.ts'
import { HelpLink } from './help-link.tsx'

interface PageHeaderProps {
  title: string
  /** One sentence on what the page is for. */
  description?: ReactNode
  /** Labels or ages beside the title. */
  status?: ReactNode
  actions?: ReactNode
  /** A section of the manual; by default the one for the page's path. */
  help?: string
}

/** Title, purpose and main actions of a page: the same place on every page. */
export function PageHeader({ title, description, status, actions, help }: PageHeaderProps) {
  const pathname = usePathname()
  const section = help ?? pageHelp[pathname]
  return (
    <PageSection hasBodyWrapper={false} className="hf-page-header">
      <Flex
        justifyContent={{ default: 'justifyContentSpaceBetween' }}
        alignItems={{ default: 'alignItemsFlexStart' }}
        rowGap={{ default: 'rowGapSm' }}
      >
        <FlexItem className="hf-shrink">
          <Flex
            alignItems={{ default: 'alignItemsBaseline' }}
            columnGap={{ default: 'columnGapMd' }}
            rowGap={{ default: 'rowGapXs' }}
          >
            <Title headingLevel="h1" size="xl">
              {title}
            </Title>
            {status}
            {section !== undefined && (
              <HelpLink section={section}>
                <Trans>Help</Trans>
              </HelpLink>
            )}
            {description !== undefined && <p className="hf-subtle">{description}</p>}
          </Flex>
        </FlexItem>
        {actions !== undefined && <FlexItem>{actions}</FlexItem>}
      </Flex>
    </PageSection>
  )
}
