import { OutlinedQuestionCircleIcon } from '@patternfly/react-icons/dist/esm/icons/outlined-question-circle-icon'
import type { ReactNode } from 'react'
import { paths } from '../../lib/paths.ts'

/** Opens a section of the node's manual in a new tab, so that a form keeps its input. */
export function HelpLink({ section, children }: { section: string; children: ReactNode }) {
  return (
    <a href={paths.manual(section)} target="_blank" rel="noreferrer" style={{ whiteSpace: 'nowrap' }}>
      <OutlinedQuestionCircleIcon /> {children}
    </a>
  )
}
