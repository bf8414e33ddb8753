import { Tooltip } from '@patternfly/react-core'

/** A module for `lazy`: a dynamic import of the package itself would load all of PatternFly. */
export default Tooltip
